/** Could each node be fenced, and has each lost node been? */
import {
  type Cib,
  clusterValue,
  configuredWait,
  hasSelfFencing,
  isSelfFencing,
  noticeOf,
} from "@quorate/cib";
import type { NodeName, WallMs } from "@quorate/core";
import {
  type DeviceCheckRecord,
  type FencingGap,
  allFenceDevices,
  canBeChecked,
  fenceDevices,
  fencePlan,
  fencingGapText,
  fencingWarnings,
  missingCommunityWarnings,
  isFencingEnabled,
} from "@quorate/fencing-gateway";
import type { Replica } from "@quorate/replica";
import type { Finding } from "../condition.ts";
import { finding } from "../finding.ts";

export interface FencingSetup {
  readonly cib: Cib;
  readonly members: readonly NodeName[];
  readonly witnesses: readonly NodeName[];
  /** The members that no device can fence. */
  readonly gaps: ReadonlyMap<NodeName, FencingGap>;
  /** The nodes whose watchdog lease a fixed `stonith-watchdog-timeout` shortens. */
  readonly shortLeases: readonly NodeName[];
  readonly isAnyResourceActive: () => boolean;
}

export interface FenceTarget {
  readonly node: NodeName;
  readonly isIsolated: boolean;
  readonly quarantine: FencingGap | null;
  /** True if an earlier node in the list is in quarantine too. */
  readonly isLaterInQuarantine: boolean;
  /** Null if it was never checked, or is no member. */
  readonly check: DeviceCheckRecord | null;
}

/** A check is overdue only after this many intervals, since the DC may have been busy or changed. */
const INTERVALS_MISSED = 3;

export function* fencingSetupFindings(setup: FencingSetup): Iterable<Finding> {
  const { cib, members, gaps, shortLeases } = setup;
  const { root } = cib;
  if (!isFencingEnabled(root)) yield finding("fencing-disabled", {});
  else if (allFenceDevices(root).length > 0) {
    for (const [node, { cause, remedy: advice }] of gaps)
      yield finding("fencing/gap", { node, cause: capitalized(cause), advice });
    const known = new Set([...gaps].map(([node, gap]) => fencingGapText(node, gap)));
    const warnings = fencingWarnings(root, undefined, setup.witnesses);
    for (const { message } of [...warnings, ...missingCommunityWarnings(root)])
      if (!known.has(message)) yield finding("fence-device", { cause: capitalized(message) });
  } else if (hasSelfFencing(root)) {
    for (const node of members)
      if (!isSelfFencing(root, node)) yield finding("no-fencing/watchdog", { node });
  } else yield noFencing(setup);
  if (shortLeases.length > 0) yield finding("watchdog-timeout", { nodes: shortLeases.join(", ") });
}

/** Without any means to fence, the scheduler leaves all resources as they are. */
function noFencing({ cib, members, isAnyResourceActive }: FencingSetup): Finding {
  const ofResources = isAnyResourceActive() ? "RESOURCES ARE NOT MANAGED" : "NOTHING IS STARTED";
  const effect = clusterValue(cib, "have-watchdog") ? "NO NODE CAN BE FENCED" : ofResources;
  if (members.some((node) => noticeOf(cib.root, node) !== null))
    return finding("no-fencing/unused-watchdog", { effect });
  return finding(configuredWait(cib.root) === 0 ? "no-fencing/device" : "no-fencing/watchdogs", {
    effect,
  });
}

export function targetFinding(
  target: FenceTarget,
  replica: Pick<Replica, "nodes" | "fences">,
  wallMs: WallMs,
): Finding | null {
  const { node, isIsolated, quarantine, check } = target;
  const condition = replica.nodes.get(node)?.condition;
  const isLost = condition === "lost" || condition === "fencing";
  if (isIsolated) return finding("node-isolated", { node });
  if (quarantine !== null) {
    const { cause, remedy: advice } = quarantine;
    const name = target.isLaterInQuarantine ? "miswired/other" : "miswired/plug";
    return finding(isLost ? "miswired/lost" : name, { node, cause, advice });
  }
  if (isLost) {
    const { bootId, otherMachine } = replica.nodes.get(node)!;
    const last = replica.fences.findLast(
      (one) => one.target === node && one.bootId === bootId && one.outcome !== "pending",
    );
    const hasFailed = last?.outcome === "failed" || last?.outcome === "unknown";
    if (!hasFailed) return null;
    return finding(otherMachine === undefined ? "fencing/lost" : "fencing/replaced", { node });
  }
  if (check === null || check.failedSinceMs === null) return null;
  const age = ageText(wallMs - check.failedSinceMs);
  return finding("fencing/check", { node, age, error: check.detail });
}

/** The reason for a fencing may be cleaned up while a slow device still executes it. */
export function* pendingFencingFindings(
  { nodes, fences }: Pick<Replica, "nodes" | "fences">,
  online: readonly NodeName[],
): Iterable<Finding> {
  const pending = fences.filter(({ outcome, action }) => outcome === "pending" && action !== "on");
  for (const node of online)
    if (pending.some(({ target, bootId }) => target === node && bootId === nodes.get(node)?.bootId))
      yield finding("node-fencing", { node });
}

/** An `intervalMs` of 0 means that periodic checks are disabled. */
export function* overdueCheckFindings(
  targets: readonly FenceTarget[],
  { cib, view }: Pick<Replica, "cib" | "view">,
  { intervalMs, wallMs }: { readonly intervalMs: number; readonly wallMs: WallMs },
): Iterable<Finding> {
  // A single node has no peer through which to run a check
  if (intervalMs === 0 || view.members.length < 2 || !isFencingEnabled(cib.root)) return;
  for (const { node, check } of targets) {
    const ageMs = wallMs - (check?.provenAtMs ?? view.atMs);
    if (ageMs < INTERVALS_MISSED * intervalMs || (check?.failedSinceMs ?? null) !== null) continue;
    if (!view.members.some((member) => member.node === node)) continue;
    const devices = fencePlan({ cib, target: node, devices: fenceDevices(cib.root) }).flat(2);
    const state =
      check === null ? "have never been checked" : `were last checked ${ageText(ageMs)} ago`;
    if (devices.some((one) => canBeChecked(one)))
      yield finding("fence-check-overdue", { node, state });
  }
}

function capitalized(text: string): string {
  return text.charAt(0).toUpperCase() + text.slice(1);
}

function ageText(ms: number): string {
  const minutes = Math.max(0, Math.round(ms / 60_000));
  return minutes < 120 ? `${minutes} min` : `${Math.round(minutes / 60)} h`;
}

/** `drilled` lists the nodes that a drill has switched off with their present devices. */
export function* uncheckedPermissionFindings(
  targets: readonly FenceTarget[],
  drilled: readonly NodeName[],
): Iterable<Finding> {
  const nodes = targets
    .filter(({ node, check }) => check?.isStatusOnly === true && !drilled.includes(node))
    .map(({ node }) => node);
  if (nodes.length > 0) yield finding("fence-permission-unchecked", { nodes: nodes.join(", ") });
}
