/** The settings of the policy engine. */
import type { NodeName, SessionId } from "@quorate/core";

export interface ViewRules {
  readonly commandDeadTimeMs: number;
  /** A node is admitted only if its services have reported progress within this time. */
  readonly admitProgressMs: number;
  readonly initialDeadTimeMs: number;
  /** Nodes that vote but run no resources. */
  readonly witnesses?: readonly NodeName[];
}

export interface LivenessRules {
  readonly commandDeadTimeMs: number;
  readonly initialDeadTimeMs: number;
  /** The membership service's dead time and heartbeat interval. */
  readonly deadTimeMs: number;
  readonly beatIntervalMs: number;
}

export interface DcConfig extends ViewRules, LivenessRules {
  readonly node: NodeName;
  /** Identifies this policy-engine process. Transition keys contain this id and the term. */
  readonly session: SessionId;
  /** A node is declared lost if its executor does not accept a new DC within this time. */
  readonly claimTimeoutMs: number;
  /** The limit of concurrent operations per node, unless the CIB sets one. */
  readonly nodeActionLimit: number;
}

export interface SnapshotLimits {
  /** A snapshot is taken after this many entries or this many bytes, whichever comes first. */
  readonly entries: number;
  readonly bytes: number;
  /** The characters of a state that one tick encodes. Default: see state-encoder.ts. */
  readonly sliceLength?: number;
}

export interface EngineConfig extends DcConfig {
  readonly cluster: string;
  /**
   * The configured nodes, used for bootstrap. Afterwards the stored member list decides who votes
   * (voters.ts).
   */
  readonly voters: readonly NodeName[];
  /** How long to listen for other nodes before bootstrapping a cluster. Default: 0. */
  readonly bootstrapListenMs?: number;
  readonly configHash: string;
  readonly tickMs: number;
  readonly electionTicks: number;
  readonly heartbeatTicks: number;
  /** After the leader fails, followers campaign in rank order with this delay between them. */
  readonly campaignStaggerMs: number;
  readonly helloIntervalMs: number;
  /** Time a client's request may wait for a leader and a majority. */
  readonly requestTimeoutMs: number;
  /**
   * A node that has not had quorum since startup waits this long before applying
   * `no-quorum-policy`.
   */
  readonly noQuorumGraceMs: number;
  /** The CIB of a new cluster, as XML in any supported schema. Null starts with an empty CIB. */
  readonly initialCib: string | null;
  /** Whether this node is configured with a watchdog device. Default: no. */
  readonly hasWatchdog?: boolean;
  /** Whether this node allows idle mode (idle-mode.ts). Default: no. */
  readonly idleMode?: boolean;
  /** When to take a snapshot. Default: SNAPSHOT_LIMITS. */
  readonly snapshots?: SnapshotLimits;
  /** The number of log entries between replica comparisons. Default: COMPARED_EVERY. */
  readonly comparedEvery?: number;
}
