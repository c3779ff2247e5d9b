/** The part of the status about a cluster of two nodes. */
import type { NodeName } from "@quorate/core";
import type { Engine } from "@quorate/policy-engine";
import { preventsFailover, twoNodeGaps } from "@quorate/health";
import type { TwoNodesStatus } from "@quorate/wire";

export interface TwoNodesSource {
  readonly engine: Pick<Engine, "replica" | "electorate" | "twoNodes">;
  readonly node: NodeName;
  readonly witnesses: readonly NodeName[];
}

const OFF = { phase: "off", message: "two-node mode is off", leftMs: null } as const;

/** Returns null unless this node is one of exactly two, and the cluster has been bootstrapped. */
export function twoNodesStatus({ engine, node, witnesses }: TwoNodesSource): TwoNodesStatus | null {
  const { replica, electorate } = engine;
  const members = [...electorate.voters, ...electorate.learners];
  const peer = members.find((name) => name !== node);
  if (peer === undefined || !members.includes(node) || replica.view.id === 0) return null;
  const nodes = members.map((name) => ({ name, isWitness: witnesses.includes(name) }));
  const gaps = twoNodeGaps({ cib: replica.cib, nodes });
  if (gaps === null) return null;
  const { phase, message, leftMs } = engine.twoNodes ?? OFF;
  const isUnprotected = phase === "ready" && gaps.some(preventsFailover);
  return {
    peer,
    phase,
    message: isUnprotected ? "both nodes vote, but there is no failover" : message,
    leftMs: leftMs === null ? null : Math.round(leftMs),
    failoverReady: phase === "ready" && !isUnprotected,
    gaps,
  };
}
