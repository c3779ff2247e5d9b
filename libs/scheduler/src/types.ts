/**
 * The scheduler's result types. `schedule(cib, nowMs)` is pure: the same input gives byte-identical
 * output (decision "Scheduler").
 */
import type { NodeName, ResourceId } from "@quorate/core";
import type { Action, Graph } from "@quorate/transition";

export type Role = "Unknown" | "Stopped" | "Started" | "Unpromoted" | "Promoted";

/** A node as the scheduler reads it from the status section, before anything is decided. */
export interface NodeState {
  readonly name: NodeName;
  readonly kind: "member" | "remote" | "guest";
  readonly online: boolean;
  /** True if the node must be fenced before its resources may run elsewhere. */
  readonly unclean: boolean;
  readonly pending: boolean;
  readonly standby: boolean;
  /** True if the node is in standby because an operation with on-fail=standby failed. */
  readonly standbyOnFail: boolean;
  readonly maintenance: boolean;
  readonly shutdown: boolean;
  /** The primitives that this stopped node has left running, and that are not in maintenance. */
  readonly stranded?: readonly ResourceId[];
  readonly health: "green" | "yellow" | "red";
  readonly attributes: Readonly<Record<string, string>>;
}

/** The state of a primitive or clone instance before the decision. */
export interface ResourceState {
  readonly id: ResourceId;
  /** Configured id: without the `:n` of a clone instance. */
  readonly configId: ResourceId;
  /** The enclosing group, clone or bundle; null for a top-level resource. */
  readonly parent: ResourceId | null;
  readonly agent: {
    readonly class: string;
    readonly provider: string | null;
    readonly type: string;
  };
  readonly role: Role;
  readonly runningOn: readonly NodeName[];
  /** True for an instance of an anonymous clone. Users and the history see only its `configId`. */
  readonly anonymous: boolean;
  readonly orphan: boolean;
  readonly managed: boolean;
  readonly blocked: boolean;
  readonly failed: boolean;
  /** Set if an operation has failed, and its `on-fail` is `ignore`. */
  readonly failureIgnored?: true;
  readonly maintenance?: true;
  /** The node for which `shutdown-lock` keeps the resource stopped. */
  readonly lockedTo?: NodeName;
  readonly disabled: boolean;
  /** The pending operation, such as `Starting`; null if there is none. */
  readonly pendingTask: string | null;
}

/** The resource hierarchy, for status displays. Top-level resources are in CIB order. */
export interface ResourceTree {
  readonly id: ResourceId;
  readonly kind: "primitive" | "group" | "clone" | "bundle";
  readonly promotable: boolean;
  /** True if this resource itself is managed. Its members may have a different setting. */
  readonly managed: boolean;
  readonly children: readonly ResourceTree[];
}

/** A failed operation in the history. */
export interface FailedOperation {
  readonly node: NodeName;
  readonly resource: ResourceId;
  readonly task: string;
  readonly intervalMs: number;
  readonly rc: number;
  readonly status: string;
  readonly exitReason: string;
  readonly atMs: number | null;
  readonly execMs: number | null;
}

export interface FailCount {
  readonly node: NodeName;
  readonly resource: ResourceId;
  /** The fail count; 1000000 means INFINITY. */
  readonly count: number;
  readonly migrationThreshold: number;
  readonly lastFailureMs: number | null;
  /**
   * The time at which failure-timeout clears the fail count. Null if the count remains until a
   * cleanup.
   */
  readonly expiresAtMs: number | null;
}

/**
 * The current cluster state, which is the input of every decision and is shown by `quorate status`.
 */
export interface ClusterState {
  readonly haveQuorum: boolean;
  readonly options: Readonly<Record<string, string>>;
  readonly nodes: readonly NodeState[];
  readonly resources: readonly ResourceState[];
  readonly tree: readonly ResourceTree[];
  readonly failedOperations: readonly FailedOperation[];
  readonly failCounts: readonly FailCount[];
}

/** One contribution to a resource's score on a node: its source and the amount that it adds. */
export interface ScoreTerm {
  /**
   * The kind of contribution, such as `location`, `stickiness`, `colocation`, `failcount`,
   * `utilization`, `node-state`, `symmetric` or `tie-break`.
   */
  readonly source: string;
  /** The constraint id, attribute or setting that caused the term; "" if there is none. */
  readonly id: string;
  readonly score: number;
  /** A description for administrators. */
  readonly text: string;
}

/** A node that was considered for a resource. Candidates are listed best first. */
export interface Candidate {
  readonly node: NodeName;
  readonly score: number;
  readonly terms: readonly ScoreTerm[];
  /** Why the node cannot be used; null when it can. */
  readonly excluded: string | null;
  /** The parts of `excluded`. Not in JSON output. */
  readonly exclusion?: Exclusion;
}

/** Why a resource cannot run on a node. */
export interface Exclusion {
  /** The text that follows "NODE: ", such as `it is offline`. */
  readonly reason: string;
  /** Set if the cause is no score but the node's own state, such as `offline`. */
  readonly state?: string;
  /** Set if the cause is one term of -INFINITY. */
  readonly ban?: Pick<ScoreTerm, "source" | "id"> & { readonly isAntiColocation: boolean };
}

/** The promotion ranking of one instance of a promotable clone. */
export interface Promotion {
  /** Instances with higher scores are promoted first. A negative score prevents promotion. */
  readonly score: number;
  readonly terms: readonly ScoreTerm[];
  /** One sentence that explains why the instance is or is not promoted. */
  readonly reason: string;
  /** The cause alone, if it is not promoted. Not in JSON output. */
  readonly obstacle?: string;
}

/** The node that a primitive or clone instance is assigned to, and the reason. */
export interface Assignment {
  readonly resource: ResourceId;
  readonly from: readonly NodeName[];
  /** The assigned node, or null if the resource will not run. */
  readonly to: NodeName | null;
  readonly role: Role;
  /**
   * The nodes that were considered, best first. Empty if the caller did not request candidates for
   * this resource.
   */
  readonly candidates: readonly Candidate[];
  /** One sentence that explains why this node, or no node, was chosen. */
  readonly reason: string;
  /** True if `reason` lists why each node is excluded. Not in JSON output. */
  readonly listsExclusions?: boolean;
  /**
   * The instance's promotion ranking. Set only in promotable clones. The members of a cloned group
   * share the group's ranking.
   */
  readonly promotion?: Promotion;
}

/**
 * A planned change to a resource, named as in `crm_simulate`: Start, Stop, Move, Restart, Recover,
 * Reload, Promote, Demote, Migrate, and so on.
 */
export interface SummaryAction {
  readonly task: string;
  readonly resource: ResourceId;
  readonly from: NodeName | null;
  readonly to: NodeName | null;
  readonly role: Role | null;
  readonly nextRole: Role | null;
  readonly blocked: boolean;
  /** The chain of causes, from the immediate cause to the root cause. */
  readonly causes: readonly string[];
}

export interface FencingDecision {
  readonly node: NodeName;
  /**
   * For a guest node, the container resource whose restart fences the guest. Null for other nodes.
   */
  readonly container: ResourceId | null;
  readonly op: "off" | "reboot" | "on";
  /** Why the node must be fenced, in Pacemaker's wording. */
  readonly reason: string;
  /**
   * The underlying cause, such as a lost heartbeat, a failure or a request. Defaults to `reason`.
   */
  readonly cause: string;
}

/** Utilization values by attribute name (such as cpu or memory), sorted by name. */
export type Amounts = Readonly<Record<string, number>>;

/** Node capacity and resource utilization. Both lists are empty if no utilization is configured. */
export interface UtilizationReport {
  /**
   * The capacity of each node, sorted by node name. `left` is the capacity that remains after the
   * decision, and is negative if the node is overcommitted.
   */
  readonly nodes: readonly {
    readonly node: NodeName;
    readonly offers: Amounts;
    readonly left: Amounts;
  }[];
  /** The capacity that each primitive uses on its assigned node, in CIB order. */
  readonly resources: readonly {
    readonly resource: ResourceId;
    readonly node: NodeName;
    readonly takes: Amounts;
  }[];
}

export interface Decision {
  readonly state: ClusterState;
  readonly graph: Graph;
  /**
   * Required actions that wait for an action that will never run. These actions are omitted from
   * the graph, because the graph could not complete with them.
   */
  readonly stuck?: readonly Action[];
  /** Those of `warnings` that are about a stuck action. Not in JSON output. */
  readonly stuckWarnings?: readonly StuckWarning[];
  readonly assignments: readonly Assignment[];
  readonly utilization?: UtilizationReport;
  readonly fencing: readonly FencingDecision[];
  readonly actions: readonly SummaryAction[];
  /** Warnings for administrators, such as ignored constraints or nodes that cannot be fenced. */
  readonly warnings: readonly string[];
  /** For `workingStateOf`. It is empty in a copy for another thread, and not in JSON output. */
  readonly working?: object;
}

export interface StuckWarning {
  /** The key of the action. */
  readonly key: string;
  readonly text: string;
}
