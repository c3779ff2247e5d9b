/** Keeps the fencing ledger within its limit. */
import { LEDGER_TRIM_LEVEL, type NodeName } from "@quorate/core";
import { FENCE_RECORDS_MAX, type FenceRecord, type Replica } from "./replica.ts";

/** Call after a record was added. */
export function trimLedger(replica: Replica): void {
  const { fences, featureLevel } = replica;
  if (fences.length <= FENCE_RECORDS_MAX) return;
  fences.splice(featureLevel >= LEDGER_TRIM_LEVEL ? leastNeeded(replica) : 0, 1);
}

/**
 * Returns the position of the oldest spare record of the node that has the most, so that the
 * retries for one node do not push out the history of another. Removed nodes come first.
 * Without a spare record, the oldest one goes.
 */
function leastNeeded(replica: Replica): number {
  const { fences, nodes } = replica;
  const reboots = lastReboots(replica);
  const spare = fences.filter((fence) => !reboots.has(fence) && !isNeeded(replica, fence));
  const counts = new Map<NodeName, number>();
  for (const { target } of spare)
    counts.set(target, nodes.has(target) ? (counts.get(target) ?? 0) + 1 : Infinity);
  const most = Math.max(...counts.values());
  const oldest = spare.find(({ target }) => counts.get(target) === most);
  return oldest === undefined ? 0 : fences.indexOf(oldest);
}

/**
 * The result of an open fencing is accepted only with its record. A contradicted record is what
 * keeps its device distrusted for that boot.
 */
function isNeeded({ nodes }: Replica, fence: FenceRecord): boolean {
  if (fence.outcome === "pending") return true;
  return fence.contradicted === true && nodes.get(fence.target)?.bootId === fence.bootId;
}

/**
 * Returns each node's last reboot of its current boot, and that of an earlier one. They show which
 * devices may still report an outdated "off" (docs/adr/0045-slow-devices.md).
 */
function lastReboots({ fences, nodes }: Replica): ReadonlySet<FenceRecord> {
  const last = new Map<string, FenceRecord>();
  for (const fence of fences) {
    const node = nodes.get(fence.target);
    if (node !== undefined && fence.action === "reboot")
      last.set(`${fence.target} ${node.bootId === fence.bootId}`, fence);
  }
  return new Set(last.values());
}
