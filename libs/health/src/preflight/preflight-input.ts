/** The input to the preflight checks: the facts and clock reading of each node. */
import type { NodeFacts } from "./node-facts.ts";
import type { PreflightNeeds } from "./resource-needs.ts";
import type { TwoNodeGap } from "./two-node-gaps.ts";

export interface NodeReport {
  readonly node: string;
  /** Null if the node did not report. */
  readonly facts: NodeFacts | null;
  /** The reason why `facts` is null, or "" otherwise. */
  readonly silence: string;
  readonly clock: ClockReading | null;
}

/** A node's clock offset relative to the querying node. */
export interface ClockReading {
  readonly aheadMs: number;
  /** The maximum error of the offset: half of the query's round-trip time. */
  readonly uncertaintyMs: number;
}

/** The result of querying a fence device for a node's power status. */
export interface FenceCheckResult {
  readonly node: string;
  readonly device: string | null;
  readonly isProven: boolean;
  readonly detail: string;
}

/** A configured heartbeat link. */
export interface LinkNeed {
  readonly name: string;
  /** The UDP port, or null for the NATS link. */
  readonly port: number | null;
  readonly multicast: string | null;
}

export interface PreflightInput {
  readonly needs: PreflightNeeds;
  /** One report per node, sorted by node name. */
  readonly nodes: readonly NodeReport[];
  /** The name of a joining node. If set, only that node's problems are reported. */
  readonly newcomer?: string;
  /** The nodes on which each primitive runs. Their devices are the reference for the others. */
  readonly activeOn?: ReadonlyMap<string, readonly string[]>;
  readonly links?: readonly LinkNeed[];
  /** Absent if the fence devices were not queried. */
  readonly fencing?: readonly FenceCheckResult[];
  /**
   * True if the CIB sets `pause-tolerance`, even to 0. The preflight report recommends a tolerance
   * only if this field is false.
   */
  readonly hasPauseTolerance?: boolean;
  /** Absent unless the cluster has two nodes. */
  readonly twoNodeGaps?: readonly TwoNodeGap[];
}

export interface ReportedFacts {
  readonly node: string;
  readonly facts: NodeFacts;
}

export function reportedFacts({ nodes }: PreflightInput): readonly ReportedFacts[] {
  return nodes.flatMap(({ node, facts }) => (facts === null ? [] : [{ node, facts }]));
}

/** Returns the facts of all nodes except witnesses, which run no resources. */
export function workers(input: PreflightInput): readonly ReportedFacts[] {
  const witnesses = input.needs.nodes.filter(({ isWitness }) => isWitness).map(({ name }) => name);
  return reportedFacts(input).filter(({ node }) => !witnesses.includes(node));
}

/** Joins names as in `node1, node2 and node3`. */
export function listed(names: readonly string[]): string {
  const last = names.at(-1) ?? "";
  return names.length < 2 ? last : `${names.slice(0, -1).join(", ")} and ${last}`;
}
