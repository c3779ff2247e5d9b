/**
 * The cluster state as one node sees it. `quorate status` displays it, and `--output-as json`
 * prints it with JSON.stringify. Times are milliseconds since the Unix epoch; null means "none" or
 * "unknown".
 */
import type { BootId, LogIndex, NodeName, Problem, ResourceId, WallMs } from "@quorate/core";
import type { CibVersion } from "@quorate/cib";
import type { AgentName } from "@quorate/executor";
import type { FenceAction } from "@quorate/fencing-gateway";
import type { Condition } from "@quorate/health";

export interface ClusterStatus {
  readonly cluster: string;
  /** Transport between the nodes: "NATS". */
  readonly stack: string;
  /** The node that answered. */
  readonly node: NodeName;
  /** When the status was generated. */
  readonly atMs: WallMs;
  readonly dc: NodeName | null;
  /** True if the answering node knows a Raft leader whose lease is valid. */
  readonly haveQuorum: boolean;
  readonly votes: VoteStatus;
  readonly featureLevel: number;
  readonly cibVersion: CibVersion;
  readonly lastChange: LastChange | null;
  readonly options: StatusOptions;
  /** The current membership view, or null before the first one is committed. */
  readonly view: ViewStatus | null;
  /** Sorted by name. */
  readonly nodes: readonly NodeStatus[];
  /** In CIB order; orphans last. */
  readonly resources: readonly ResourceStatus[];
  readonly failedOperations: readonly FailedOperationStatus[];
  readonly failCounts: readonly FailCountStatus[];
  /** Finished fence attempts, newest first. The server limits their number. */
  readonly fencingHistory: readonly FenceRecord[];
  /** Fence attempts that are in progress or queued. */
  readonly pendingFencing: readonly FenceRecord[];
  /** Warnings for the operator, most severe first. */
  readonly warnings: readonly string[];
  /** Nodes that have not been seen since a cold start. */
  readonly pendingNodes: readonly PendingNode[];
  /** Problems that last until they are fixed, most severe first. */
  readonly problems: readonly Problem[];
  /** Everything that `quorate health` lists, worst first. */
  readonly conditions: readonly Condition[];
  /** The database replicas that were not current at the DC's last check, if any. */
  readonly replicaLags?: readonly ReplicaLag[];
  /** Suggestions for the operator about conditions that do no harm at present. */
  readonly notes: readonly string[];
  /**
   * The highest feature level that the answering node's version supports. If this level exceeds
   * `featureLevel`, an upgrade is unfinished. Absent from a brief status.
   */
  readonly featureLevelKnown?: number;
  /** Absent from a brief status. */
  readonly timers?: StatusTimers;
  /** Present if the cluster has exactly two nodes and no witness. */
  readonly twoNodes?: TwoNodesStatus;
  /** Set while the DC is executing actions, such as a stop. */
  readonly isInTransition?: true;
}

/** The state of a cluster of two nodes, as the answering node sees it. */
export interface TwoNodesStatus {
  readonly peer: NodeName;
  /** "off", or a `TwoNodePhase`. Later versions may add phases. */
  readonly phase: string;
  /** The phase in words, with what to type if an administrator must act. */
  readonly message: string;
  /** The time until the answering node acts, or null if it is not counting down. */
  readonly leftMs: number | null;
  /** True if the phase is "ready", and each node has a device with which to fence the other. */
  readonly failoverReady: boolean;
  /** Faults of the configuration that prevent a failover. */
  readonly gaps: readonly FailoverGap[];
}

export interface FailoverGap {
  /** A `TwoNodeGapKind`. Later versions may add kinds. */
  readonly kind: string;
  readonly text: string;
  readonly remedy: string;
}

/** The settings of the answering node that determine how soon a lost node is detected. */
export interface StatusTimers {
  readonly deadTimeMs: number;
  readonly beatIntervalMs: number;
  /** The longest election timeout. */
  readonly electionMs: number;
}

export interface VoteStatus {
  /** Number of reachable voters, including the answering node. */
  readonly present: number;
  readonly expected: number;
  /** The number of votes needed for quorum: more than half of `expected`. */
  readonly needed: number;
}

/** The last change of the configuration. */
export interface LastChange {
  readonly atMs: WallMs;
  readonly by: string | null;
}

export interface StatusOptions {
  readonly stonithEnabled: boolean;
  readonly maintenanceMode: boolean;
  readonly symmetricCluster: boolean;
  /** stop, freeze, demote, suicide or ignore. */
  readonly noQuorumPolicy: string;
}

export interface ViewStatus {
  readonly id: LogIndex;
  /** The names of the nodes in this view, sorted. */
  readonly members: readonly NodeName[];
}

export interface NodeStatus {
  readonly name: NodeName;
  readonly online: boolean;
  readonly standby: boolean;
  /** True if the node is in standby because an operation with on-fail=standby failed. */
  readonly standbyOnFail: boolean;
  readonly maintenance: boolean;
  readonly pending: boolean;
  /** True if the node must be fenced before its resources may start elsewhere. */
  readonly unclean: boolean;
  readonly shutdown: boolean;
  /**
   * The state in words: "online", "OFFLINE", "UNCLEAN (offline)", "pending", "standby",
   * "maintenance" ...
   */
  readonly state: string;
  readonly bootId: BootId | null;
  /**
   * The state of each heartbeat link to this node, as seen from the answering node. Empty in the
   * answering node's own entry.
   */
  readonly links: readonly NodeLinkStatus[];
  /** Number of resource instances running on the node. */
  readonly resourceCount: number;
  /** Node attributes, permanent and transient. */
  readonly attributes: Readonly<Record<string, string>>;
  /** Why the node is lost, due to be fenced, or in an unknown state. */
  readonly reason?: string;
  /** The version of Quorate on the node. Absent if the node is unreachable. */
  readonly version?: string;
  /**
   * Present while the node is unresponsive but not yet declared lost. `leftMs` is the time until
   * the node is declared lost.
   */
  readonly suspect?: { readonly leftMs: number; readonly hold?: string };
  /**
   * The time until the node's announced pause (`quorate node expect-pause`) expires. Absent if none
   * is announced.
   */
  readonly expectedPauseLeftMs?: number;
}

export interface NodeLinkStatus {
  readonly name: string;
  readonly up: boolean;
  /** Milliseconds since the last heartbeat, or null if none was received yet. */
  readonly silentMs: number | null;
}

export type ResourceKind = "primitive" | "group" | "clone" | "bundle" | "unknown";
export type ResourceRole = "Unknown" | "Stopped" | "Started" | "Unpromoted" | "Promoted";

/** How far a replica is behind its primary. */
export interface ReplicaLag {
  readonly primitive: ResourceId;
  readonly node: NodeName;
  /** `bytes` or `transactions`. */
  readonly unit: string;
  /** Rounded to two digits. */
  readonly amount: number;
}

/** A resource or clone instance (`<clone member>:<n>`), with its children. */
export interface ResourceStatus {
  readonly id: ResourceId;
  readonly kind: ResourceKind;
  /** Applies to clones only. */
  readonly promotable: boolean;
  /** Set for primitives only. */
  readonly agent: AgentName | null;
  /** For a group, clone or bundle, the highest role among its children. */
  readonly role: ResourceRole;
  /** The nodes on which the resource is active, sorted. */
  readonly nodes: readonly NodeName[];
  readonly failed: boolean;
  readonly blocked: boolean;
  readonly unmanaged: boolean;
  readonly disabled: boolean;
  readonly orphan: boolean;
  /** The operation in progress, for example "Starting". */
  readonly pendingTask: string | null;
  /** The node of that operation. `role` and `nodes` change only when it has ended. */
  readonly pendingNode?: string;
  /** Set for a primitive while it migrates. */
  readonly migration?: { readonly source: NodeName; readonly target: NodeName };
  /** The answering node has no quorum, so `role` and `nodes` are only the last known ones. */
  readonly unseen?: true;
  readonly children: readonly ResourceStatus[];
}

/** An operation in the history that failed. */
export interface FailedOperationStatus {
  readonly node: NodeName;
  readonly resource: ResourceId;
  readonly task: string;
  readonly intervalMs: number;
  readonly rc: number;
  /** done, timeout, error, cancelled or lost. */
  readonly status: string;
  readonly exitReason: string;
  readonly atMs: WallMs | null;
  readonly execMs: number | null;
}

export interface FailCountStatus {
  readonly node: NodeName;
  readonly resource: ResourceId;
  /** The fail count. 1000000 means INFINITY. */
  readonly count: number;
  readonly migrationThreshold: number;
  readonly lastFailureMs: WallMs | null;
}

export type FenceState = "pending" | "succeeded" | "failed" | "unknown" | "confirmed";

/**
 * One entry of the fencing history. The outcome `confirmed` means that an administrator confirmed
 * manually that the node is off.
 */
export interface FenceRecord {
  readonly fenceId: string;
  readonly target: NodeName;
  readonly action: FenceAction | "unknown";
  /** The node whose fencing-gateway performs the fencing. Null for a manual confirmation. */
  readonly gateway: NodeName | null;
  /** The fence device that determined the outcome. */
  readonly device: string | null;
  readonly outcome: FenceState;
  /** Why the node was to be fenced. */
  readonly reason: string;
  /** The steps that were tried, with each device's response. */
  readonly detail: string;
  readonly startedAtMs: WallMs;
  /** Null while the attempt is in progress. */
  readonly endedAtMs: WallMs | null;
  /** Set if the fencing cut the node off from storage or a network, and left it running. */
  readonly isIsolated?: true;
}

export interface PendingNode {
  readonly node: NodeName;
  /** Seconds until the node is declared lost and fenced. */
  readonly secondsLeft: number;
}
