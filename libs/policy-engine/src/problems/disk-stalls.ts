/** Finds the nodes whose data disk is stalled, according to their heartbeats. */
import type { NodeName } from "@quorate/core";
import type { MembershipReport } from "@quorate/membership";

export interface DiskStall {
  readonly node: NodeName;
  readonly waitMs: number;
}

/**
 * Returns the nodes with a stalled disk. `ownWaitMs` is how long this policy-engine has waited for
 * its own disk, which `report` may not show yet.
 */
export function diskStalls(
  report: MembershipReport | null,
  ownWaitMs: number,
): readonly DiskStall[] {
  if (report === null) return [];
  const own = { node: report.node, waitMs: Math.max(report.diskWaitMs ?? 0, ownWaitMs) };
  const peers = report.peers
    .filter(({ state }) => state === "alive")
    .map(({ node, progress }) => ({ node, waitMs: progress?.diskWaitMs ?? 0 }));
  return [own, ...peers].filter(({ waitMs }) => waitMs > 0);
}
