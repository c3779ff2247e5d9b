/** The part of the status about a cluster of two nodes. */
import type { NodeName } from "@quorate/core";
import type { Engine } from "@quorate/policy-engine";
import { preventsFailover, twoNodeGapText, twoNodeGaps } from "@quorate/health";
import type { TwoNodesStatus } from "@quorate/wire";

export interface TwoNodesSource {
  readonly engine: Pick<Engine, "replica" | "electorate" | "twoNodes">;
  readonly node: NodeName;
  readonly witnesses: readonly NodeName[];
}

const OFF = { phase: "off", message: "two-node mode is off", leftMs: null } as const;
/** The phases that need no warning. */
const CALM: ReadonlySet<string> = new Set(["off", "ready", "joining"]);
/** The phases in which the node keeps its resources, and is about to continue alone. */
const TAKING_OVER: ReadonlySet<string> = new Set([
  "listening",
  "suspecting",
  "fencing",
  "fence-failed",
]);

/** Returns null unless this node is one of exactly two, and the cluster has been bootstrapped. */
export function twoNodesStatus({ engine, node, witnesses }: TwoNodesSource): TwoNodesStatus | null {
  const { replica, electorate } = engine;
  const members = [...electorate.voters, ...electorate.learners];
  const peer = members.find((name) => name !== node);
  if (peer === undefined || !members.includes(node) || replica.view.id === 0) return null;
  const nodes = members.map((name) => ({ name, isWitness: witnesses.includes(name) }));
  const gaps = twoNodeGaps({ cib: replica.cib, featureLevel: replica.featureLevel, nodes });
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

/** Returns a warning if the two nodes are not working together. */
export function phaseWarnings(twoNodes: TwoNodesStatus | null): string[] {
  if (twoNodes === null || CALM.has(twoNodes.phase)) return [];
  const { phase, message } = twoNodes;
  return [phase === "fence-failed" ? `NO FAILOVER YET: ${message}` : message];
}

export function gapWarnings(twoNodes: TwoNodesStatus | null): string[] {
  return twoNodes?.gaps.map(twoNodeGapText) ?? [];
}

/** True if `no-quorum-policy` does not apply to this node, although it has no quorum. */
export function isTakingOver(twoNodes: Pick<TwoNodesStatus, "phase"> | null): boolean {
  return twoNodes !== null && TAKING_OVER.has(twoNodes.phase);
}
