/** Decides whether the cluster can afford to have a node switched off for a drill. */
import { attribute } from "@quorate/cib";
import type { NodeName } from "@quorate/core";
import type { MembershipReport } from "@quorate/membership";
import { type Replica, historyOf, isActive, nodeState } from "@quorate/replica";

export interface ObstacleQuery {
  readonly replica: Replica;
  readonly report: MembershipReport;
  readonly voters: readonly NodeName[];
  /** True in two-node mode, if either node could continue alone. */
  readonly isReadyPair: boolean;
}

/** Returns the reason not to switch the target off now, or null. */
export function drillObstacle(target: NodeName, query: ObstacleQuery): string | null {
  const { replica, report, voters, isReadyPair } = query;
  const running = runningBoots(report);
  for (const [node, { condition, bootId, session }] of replica.nodes) {
    if (node !== target && (condition === "left" || condition === "fenced")) continue;
    const isRunning = running.some((boot) => boot.node === node && boot.bootId === bootId);
    if (condition !== "member" || session === null || !isRunning) return `${node} is not online`;
  }
  const fencing = replica.fences.find(({ outcome }) => outcome === "pending");
  if (fencing !== undefined) return `${fencing.target} is being fenced`;
  const left = running.filter(({ node }) => node !== target && voters.includes(node));
  if (!isReadyPair && 2 * left.length <= voters.length)
    return "the other nodes would have no quorum";
  const state = nodeState(replica.cib, target);
  const active = (state === null ? [] : historyOf(state)).find(
    (history) => attribute(history, "class") !== "stonith" && isActive(history),
  );
  return active === undefined ? null : `it still runs ${attribute(active, "id")}`;
}

/** Returns the boots whose heartbeats arrive, beginning with this node's. */
export function runningBoots(report: MembershipReport): Replica["view"]["members"] {
  const peers = report.peers.flatMap(({ node, bootId, state }) =>
    bootId !== null && (state === "alive" || state === "leaving") ? [{ node, bootId }] : [],
  );
  return [{ node: report.node, bootId: report.bootId }, ...peers];
}
