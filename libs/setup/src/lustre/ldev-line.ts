/**
 * Parses one line of Lustre's ldev.conf. Source: ldev.conf(5), and Lustre's `ldev` script, which
 * accepts any label.
 */
import { NODE_NAME, NODE_NAME_TEXT, type Result, err, ok } from "@quorate/core";
import type { ConfigLine } from "../config-lines.ts";

export interface LustreTarget {
  readonly line: number;
  readonly home: string;
  /** Null if the target does not fail over. */
  readonly partner: string | null;
  readonly label: string;
  /** Null if the label names none. Such a management target serves every file system. */
  readonly fileSystem: string | null;
  /** Null if the label names none. */
  readonly role: "MGS" | "MDT" | "OST" | null;
  readonly storage: "disk" | "md" | "zfs";
  /** A path, or a ZFS dataset. */
  readonly device: string;
  readonly journal: string | null;
  /** The configuration file of mdadm, or the cache file of ZFS. */
  readonly raidtab: string | null;
}

const FIELDS = "LOCAL FOREIGN|- LABEL [md:|zfs:]DEVICE [JOURNAL|-] [RAIDTAB]";
/** A label becomes part of an id, and the name of a directory. */
const LABEL = /^-*\w[\w.-]*$/;
const LABEL_PARTS = /^(?:(.+)[-_])?(MGS|MGT|MDT|OST)[-_]?[\da-f]*$/i;
const ROLES: Readonly<Record<string, LustreTarget["role"]>> = {
  MGS: "MGS",
  MGT: "MGS",
  MDT: "MDT",
  OST: "OST",
};
/** The agents expand their parameters in a shell without quotes, so no wildcard is allowed. */
const PATH = /^(?:\/[\w.:@+=,-]+)+$/;
const DATASET = /^[A-Za-z][\w.:-]*(?:\/[\w.:-]+)+$/;

/** Returns the target, or the reason why the line is bad. */
export function readLdevLine({ line, text }: ConfigLine): Result<LustreTarget, string> {
  const fields = text.split(/\s+/);
  if (fields.length < 4 || fields.length > 6)
    return err(`expected 4 to 6 fields between spaces, got ${fields.length}: ${FIELDS}`);
  const [home = "", , label = "", source = ""] = fields;
  const [, partner = null, , , journal = null, raidtab = null] = fields.map((field) =>
    field === "-" ? null : field,
  );
  for (const host of [home, partner])
    if (host !== null && !NODE_NAME.test(host))
      return err(`"${host}" is not a host name: expected ${NODE_NAME_TEXT}`);
  if (home === partner) return err(`${home} is its own partner: write - for no failover`);

  if (!LABEL.test(label))
    return err(`"${label}" is not a label: expected a name of letters, digits, '.', '_' and '-'`);
  const [, fileSystem = null, type = ""] = LABEL_PARTS.exec(label) ?? [];
  const role = ROLES[type.toUpperCase()] ?? null;

  const storage = (["md", "zfs"] as const).find((one) => source.startsWith(`${one}:`)) ?? "disk";
  const device = storage === "disk" ? source : source.slice(storage.length + 1);
  if (!(storage === "zfs" ? DATASET : PATH).test(device))
    return err(`"${source}" is not a device: expected /PATH, md:/PATH or zfs:POOL/DATASET`);
  for (const [name, path] of Object.entries({ journal, raidtab }))
    if (path !== null && !PATH.test(path))
      return err(`"${path}" is not a ${name}: expected /PATH or -`);
  if (storage === "zfs" && journal !== null)
    return err(`a ZFS target has no journal: if ${journal} is a cache file, write - before it`);
  return ok({ line, home, partner, label, fileSystem, role, storage, device, journal, raidtab });
}

export function poolOf({ storage, device }: LustreTarget): string | null {
  return storage === "zfs" ? device.slice(0, device.indexOf("/")) : null;
}

export function hostsOf({ home, partner }: LustreTarget): readonly string[] {
  return partner === null ? [home] : [home, partner];
}

/** Returns the software RAID arrays that must be assembled before the target is mounted. */
export function arraysOf({ storage, device, journal }: LustreTarget): readonly string[] {
  const hasJournalArray = journal !== null && isOnArray(journal) && !PARTITION.test(journal);
  return [...(storage === "md" ? [device] : []), ...(hasJournalArray ? [journal] : [])];
}

const PARTITION = /(?:\dp|-part)\d+$/;

export function isOnArray(path: string): boolean {
  return /^\/dev\/(?:md|disk\/by-id\/md-)/.test(path);
}
