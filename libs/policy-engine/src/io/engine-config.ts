/** The settings of the policy engine. */
import type { NodeName, SessionId } from "@quorate/core";

export interface ViewRules {
  readonly commandDeadTimeMs: number;
  /** A part of a node must have shown progress within this time for the node to be admitted. */
  readonly admitProgressMs: number;
  readonly initialDeadTimeMs: number;
  /** Nodes that vote and run nothing. */
  readonly witnesses?: readonly NodeName[];
}

export interface AllowanceRules {
  readonly commandDeadTimeMs: number;
  readonly initialDeadTimeMs: number;
  /** Membership's timers. Defaults: 600 and 100. */
  readonly deadTimeMs?: number;
  readonly beatIntervalMs?: number;
}

export interface DcConfig extends ViewRules, AllowanceRules {
  readonly node: NodeName;
  /** Life of this policy-engine; stands in transition keys, with the term. */
  readonly session: SessionId;
  /** Silence of an executor to a claim after which its node is lost. */
  readonly claimTimeoutMs: number;
  /** Operations at once on one node when the CIB says nothing of it. */
  readonly nodeActionLimit: number;
}

export interface SnapshotLimits {
  /** Entries, and bytes of them, after which the next one is made. */
  readonly entries: number;
  readonly bytes: number;
}

export interface EngineConfig extends DcConfig {
  readonly cluster: string;
  /**
   * The configured list: it founds a cluster. Who votes in one that exists, its roster says
   * (voters.ts).
   */
  readonly voters: readonly NodeName[];
  /**
   * Membership must have listened for so long before a cluster is founded. Default 0: nobody is
   * waited for.
   */
  readonly bootstrapListenMs?: number;
  readonly configHash: string;
  readonly electionTicks: number;
  readonly heartbeatTicks: number;
  /** Pause between the campaigns of followers whose leader is dead, per rank. */
  readonly campaignStaggerMs: number;
  readonly helloIntervalMs: number;
  /** Time a client's request may wait for a leader and a majority. */
  readonly requestTimeoutMs: number;
  /** A node that never had quorum waits this long before it acts alone. */
  readonly noQuorumGraceMs: number;
  /** Document a new cluster starts with (XML text, any supported schema); null: an empty one. */
  readonly initialCib: string | null;
  /** Default: SNAPSHOT_LIMITS. */
  readonly snapshots?: SnapshotLimits;
  /** Entries after which replicas are compared. Default: COMPARED_EVERY. */
  readonly comparedEvery?: number;
}
