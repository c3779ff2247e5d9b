/**
 * Reads Lustre's ldev.conf. Like Lustre's `ldev`, it requires unique labels and hosts in pairs. It
 * also refuses lines that would let two nodes use one pool or device.
 */
import { type Issue, type Result, err, ok } from "@quorate/core";
import { HASH_COMMENTS } from "../config-lines.ts";
import { lineIssue } from "../imported-cluster-model.ts";
import {
  type LustreTarget,
  arraysOf,
  hostsOf,
  isOnArray,
  poolOf,
  readLdevLine,
} from "./ldev-line.ts";

export interface LdevConf {
  /** In the file's order. A management target may share its device with one metadata target. */
  readonly targets: readonly LustreTarget[];
  readonly warnings: readonly Issue[];
}

export const DEFAULT_RAIDTAB = "/etc/mdadm.conf";
/** Paths that name the same disk on every host. */
const GLOBAL_PATH = /^\/dev\/(?:disk\/by-(?:id|uuid|partuuid)\/|mapper\/3[\da-f]{16})/;
/** Paths that may lead to a device of the device mapper, under another name than its mount's. */
const MAYBE_MAPPED = /^\/dev\/(?:dm-\d+$|(?!mapper\/|disk\/by-path\/)[^/]+\/)/;

/** Returns the targets, or an error for each bad line. */
export function readLdevConf(text: string): Result<LdevConf, readonly Issue[]> {
  const targets: LustreTarget[] = [];
  const errors: Issue[] = [];
  const warnings: Issue[] = [];
  const index = new Map<string, LustreTarget>();
  for (const line of HASH_COMMENTS.valuesOf(text)) {
    const read = readLdevLine(line);
    if (!read.ok) {
      errors.push(lineIssue(line.line, "", read.error));
      continue;
    }
    const target = read.value;
    const keys: string[] = [];
    const claim: Claim = (key) => {
      keys.push(key);
      return index.get(key);
    };
    const conflict =
      labelConflict(target, claim) ??
      hostConflict(target, claim, targets) ??
      poolConflict(target, claim) ??
      deviceConflict(target, claim);
    // A bad line claims nothing, so that it causes no errors in the good lines after it
    if (conflict !== null) {
      errors.push(lineIssue(line.line, "", conflict));
      continue;
    }
    for (const message of warningsOf(target, claim))
      warnings.push({ ...lineIssue(line.line, "", message), severity: "warning" });
    for (const key of keys) if (!index.has(key)) index.set(key, target);
    targets.push(target);
  }
  if (errors.length > 0) return err(errors);
  if (targets.length > 0) return ok({ targets, warnings });
  return err([lineIssue(1, "", "lists no target: every line is empty or a comment")]);
}

/** Claims a key for the current line. Returns the first of the earlier lines that claimed it. */
type Claim = (key: string) => LustreTarget | undefined;

function labelConflict({ label, role, fileSystem }: LustreTarget, claim: Claim): string | null {
  const same = claim(`label ${label.slice(0, -4)}${label.slice(-4).toLowerCase()}`);
  if (same !== undefined) return `the label ${label} is already used in line ${same.line}`;
  const other = role === "MGS" && fileSystem !== null ? claim(`MGS ${fileSystem}`) : undefined;
  return other ? `${fileSystem} already has a management target in line ${other.line}` : null;
}

function hostConflict(
  target: LustreTarget,
  claim: Claim,
  earlier: readonly LustreTarget[],
): string | null {
  for (const host of hostsOf(target)) {
    const first = claim(`host ${host.toLowerCase()}`) ?? target;
    const spelling = hostsOf(first).find((one) => one.toLowerCase() === host.toLowerCase());
    if (spelling !== host) return `${host} is spelled ${spelling} in line ${first.line}`;
  }
  const { home, partner } = target;
  const mismatch = (other: LustreTarget): string =>
    `${pairText(target)}, but in line ${other.line} ${pairText(other)}: hosts must form pairs`;
  const sibling = claim(`home ${home}`);
  if (sibling !== undefined) return sibling.partner === partner ? null : mismatch(sibling);
  // A spare, which is no target's home, may be the partner of several hosts
  const other = earlier.find((one) => (one.home === partner) !== (one.partner === home));
  return other === undefined ? null : mismatch(other);
}

function pairText({ home, partner }: LustreTarget): string {
  return partner === null ? `${home} has no partner` : `${home} fails over to ${partner}`;
}

function poolConflict(target: LustreTarget, claim: Claim): string | null {
  const pool = poolOf(target);
  if (pool === null) return null;
  for (const host of hostsOf(target)) {
    const { home, line } = claim(`pool ${pool} ${host}`) ?? target;
    if (home !== target.home)
      return `the pool ${pool} has the home ${home} in line ${line}: only one host can import it`;
  }
  return null;
}

function deviceConflict(target: LustreTarget, claim: Claim): string | null {
  const { device, journal, role } = target;
  if (device === journal) return `${device} is both the device and its journal`;
  for (const path of journal === null ? [device] : [device, journal]) {
    for (const host of GLOBAL_PATH.test(path) ? [""] : hostsOf(target)) {
      const users = [claim(`path ${path} ${host}`), claim(`${role} path ${path} ${host}`)];
      const other = users.find((one) => one !== undefined && !isCombined(one, target));
      if (other !== undefined)
        return `${path} is already used by ${other.label} in line ${other.line}`;
    }
  }
  return null;
}

/** True if the two lines describe one device, which is both the MGS and an MDT. */
export function isCombined(a: LustreTarget, b: LustreTarget): boolean {
  const isSameDevice = a.home === b.home && a.storage === b.storage && a.device === b.device;
  return isSameDevice && ["MDT MGS", "MGS MDT"].includes(`${a.role} ${b.role}`);
}

function* warningsOf(target: LustreTarget, claim: Claim): Generator<string> {
  const { home, partner, device, journal, raidtab, label, role } = target;
  if (role === null)
    yield `the label ${label} names no role: if this is the management target, label it MGS, so that it starts first`;
  if (partner === null && claim(`single ${home}`) === undefined)
    yield `${home} has no partner, so its targets do not fail over`;
  const pool = poolOf(target);
  const namesake = pool === null ? undefined : claim(`pool ${pool}`);
  if (namesake !== undefined && namesake.home !== home)
    yield `${namesake.home} also has a pool ${pool} (line ${namesake.line}): make sure that neither host sees the other's disks`;
  if (pool !== null && raidtab !== null && claim(`cache ${raidtab}`) === undefined)
    yield `the cache file ${raidtab} is not used, because an export removes the pool from it`;
  const arrays = arraysOf(target);
  if (arrays.length > 0 && raidtab === null) yield `no raidtab is given: using ${DEFAULT_RAIDTAB}`;
  for (const path of journal === null ? [device] : [device, journal]) {
    if (path === device && MAYBE_MAPPED.test(path) && !isOnArray(path))
      yield `if ${path} is a multipath or LVM device, Lustre's agent never unmounts it: use /dev/mapper/NAME`;
    else if (partner !== null && /^\/dev\/(?:sd|vd|xvd|nvme|dm-)[^/]+$/.test(path))
      yield `${path} may be another disk on ${partner}, or after a reboot: use /dev/mapper/NAME with multipath, otherwise /dev/disk/by-id`;
    if (isOnArray(path) && !arrays.includes(path))
      yield `the cluster will not assemble ${path}: name a whole array, and write md: before a device`;
  }
}
