/** The input to the preflight checks: the facts and clock reading of each node. */
import type { NodeFacts } from "./node-facts.ts";
import type { Prerequisite } from "./prerequisites.ts";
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
  /** The id of the tested device, or null if no device covers the node. */
  readonly device: string | null;
  /** True if the device gave a plausible answer. Users read "reachable". */
  readonly isProven: boolean;
  /** The reported power status, or the reason for the failure. */
  readonly detail: string;
  /** The errors of SBD disks that are unusable while the remaining ones can still fence. */
  readonly diskErrors?: string;
}

/** A configured heartbeat link. */
export interface LinkNeed {
  readonly name: string;
  /** The UDP port, or null for the NATS link. */
  readonly port: number | null;
  readonly multicast?: string | null | undefined;
}

export interface PreflightInput {
  readonly needs: PreflightNeeds;
  /** One report per node, sorted by node name. */
  readonly nodes: readonly NodeReport[];
  /** The name of a joining node. If set, only that node's problems are reported. */
  readonly newcomer?: string;
  /** The nodes on which each primitive runs. Their devices are the reference for the others. */
  readonly activeOn?: ReadonlyMap<string, readonly string[]>;
  /** The only UUID that a start of each file system resource would mount. */
  readonly requiredUuids?: ReadonlyMap<string, string>;
  /** Set for machines that are no members yet, and so have checked no start. */
  readonly prerequisitesOf?: (resource: string) => readonly Prerequisite[];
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

/** The input as the rules read it. */
export interface Site extends PreflightInput {
  /** The facts of the nodes that have answered. */
  readonly reported: readonly NodeFacts[];
  /** The same without witnesses, which run no resources. */
  readonly workers: readonly NodeFacts[];
}

export function siteOf(input: PreflightInput): Site {
  const reported = input.nodes.flatMap(({ node, facts }) => (facts ? { ...facts, node } : []));
  const witnesses = input.needs.nodes.filter(({ isWitness }) => isWitness).map(({ name }) => name);
  return { ...input, reported, workers: reported.filter(({ node }) => !witnesses.includes(node)) };
}
