/**
 * Describes what this node is waiting for before it can participate in the cluster. The text is
 * only displayed, by `systemctl status`.
 */
import { type Engine, isAskedToLeave, isClusterStopped } from "@quorate/policy-engine";
import type { Readiness } from "@quorate/runtime";

/** The name of the startup condition that is met once this node participates in the cluster. */
export const CLUSTER = "cluster";

export type ParticipationSource = Pick<
  Engine,
  "bootstrapWhy" | "clusterUuid" | "connectedQuorum" | "raftStatus" | "replica" | "report"
>;

export interface Participation {
  /** What the node is waiting for, or "" if it is participating. */
  readonly awaited: string;
  /**
   * True if the wait has no time limit, because the node is waiting for other machines to start.
   */
  readonly isLong: boolean;
}

export function participationOf(engine: ParticipationSource, node: string): Participation {
  const { bootstrapWhy, clusterUuid, connectedQuorum, raftStatus, replica, report } = engine;
  if (clusterUuid === null) {
    return { awaited: bootstrapWhy || "first start: looking for the other nodes", isLong: true };
  }
  if (bootstrapWhy !== "") return { awaited: bootstrapWhy, isLong: true };
  if (raftStatus.leader === null) {
    if (report === null || connectedQuorum) return { awaited: "no leader is known", isLong: false };
    const silent = report.peers.filter(({ mutual }) => !mutual).map((peer) => peer.node);
    return { awaited: `no quorum: cannot reach ${silent.join(", ")}`, isLong: true };
  }
  if (isClusterStopped(replica))
    return { awaited: "the cluster was stopped. To start it: quorate cluster start", isLong: true };
  const isOut = replica.nodes.get(node)?.condition === "left" && isAskedToLeave(replica.cib, node);
  const why = `${node} was stopped. To start it: quorate node start ${node}`;
  return isOut ? { awaited: why, isLong: true } : { awaited: "", isLong: false };
}

export function updateReadiness(
  engine: ParticipationSource,
  node: string,
  readiness: Readiness,
): void {
  const { awaited, isLong } = participationOf(engine, node);
  readiness.set(CLUSTER, awaited === "", awaited);
  if (isLong) readiness.waitNoLonger();
}
