/**
 * What this node waits for before it takes part in the cluster, in words for people: `systemctl
 * status` shows them. A projection: decides nothing.
 */
import { type Engine, isAskedToLeave } from "@quorate/policy-engine";
import type { Readiness } from "@quorate/runtime";

/** The condition that is stated. */
export const CLUSTER = "cluster";

export type StandingSource = Pick<
  Engine,
  "bootstrapWhy" | "clusterUuid" | "connectedQuorum" | "raftStatus" | "replica" | "report"
>;

export interface Standing {
  /** Empty: it takes part. */
  readonly awaited: string;
  /** It may stay so for as long as other machines are off. */
  readonly isLong: boolean;
}

export function standingOf(engine: StandingSource, node: string): Standing {
  const { bootstrapWhy, clusterUuid, connectedQuorum, raftStatus, replica, report } = engine;
  if (clusterUuid === null) {
    return { awaited: bootstrapWhy || "first start: looking for the other nodes", isLong: true };
  }
  if (bootstrapWhy !== "") return { awaited: bootstrapWhy, isLong: true };
  if (raftStatus.leader === null) {
    if (report === null || connectedQuorum) return { awaited: "no leader is known", isLong: false };
    const silent = report.peers.filter(({ mutual }) => !mutual).map((peer) => peer.node);
    return { awaited: `no quorum: not heard: ${silent.join(", ")}`, isLong: true };
  }
  const isOut = replica.nodes.get(node)?.condition === "left" && isAskedToLeave(replica.cib, node);
  const why = `${node} was stopped, and runs nothing until: quorate node start ${node}`;
  return isOut ? { awaited: why, isLong: true } : { awaited: "", isLong: false };
}

export function tellStanding(engine: StandingSource, node: string, readiness: Readiness): void {
  const { awaited, isLong } = standingOf(engine, node);
  readiness.set(CLUSTER, awaited === "", awaited);
  if (isLong) readiness.waitNoLonger();
}
