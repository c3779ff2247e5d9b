/**
 * The scheduler's working types for nodes, resources and actions. The types share a file because
 * they refer to each other. Their helper functions are in node.ts, resource.ts, bundle.ts and
 * action.ts.
 */
import type { XmlElement } from "@quorate/cib";
import type { Role, ScoreTerm } from "../types.ts";
import type { Capacity } from "./capacity.ts";
import type {
  Agent,
  CloneSettings,
  Definition,
  GroupSettings,
  OperationConfig,
  OperationOptions,
  Requires,
  Settings,
} from "./resource-definition-types.ts";
import type { ScoreTable } from "./score-table.ts";

/**
 * A node as the scheduler sees it during one run. If a field's comment names a scheduler phase,
 * such as assignment, only that phase writes the field.
 */
export interface Node {
  /** The node's zero-based position in `Cluster.nodeByIndex` and in every score table. */
  readonly index: number;
  /** `id` attribute of the `<node>` element. */
  readonly id: string;
  readonly name: string;
  /** A remote node has a connection resource. A guest is a remote node that runs in a container. */
  kind: "member" | "remote" | "guest" | "ping";
  readonly isDc: boolean;
  readonly attributes: Map<string, string>;
  /** `online` and the six flags after it get their initial values from the CIB's status section. */
  online: boolean;
  unclean: boolean;
  pending: boolean;
  standby: boolean;
  standbyOnFail: boolean;
  maintenance: boolean;
  shutdown: boolean;
  /**
   * True if a running Quorate wrote the node's status. The deliberate differences from Pacemaker's
   * decisions apply only then, alike for the DC and for every client that predicts its decisions.
   */
  isRecordedByQuorate: boolean;
  /** True if it has left Quorate cleanly, and not for the system's shutdown: it may still be on. */
  isStopped: boolean;
  /** True for a stopped node that is to be fenced even if no resource is managed. */
  isFenceDue: boolean;
  /** The primitives that a stopped node has left running, and that would otherwise be managed. */
  readonly stranded: Resource[];
  /** Null unless the node takes part in a rolling run. */
  rolling: RollingMarks | null;
  /** The primitive whose clone a database run keeps off the node. */
  stoppedByRun: string | null;
  /** True if the node has no `node_state` entry, so the cluster has never seen it. */
  unseen: boolean;
  /** The connection resource of a remote or guest node; null if none is configured. */
  connection: Resource | null;
  /** True if a remote or guest node has failed and can only be recovered by a reset. */
  requiresReset: boolean;
  /** True if a remote node has been fenced since its connection was lost (`node_fenced`). */
  fenced: boolean;
  /**
   * True for the guest node of a bundle replica. Only that replica's inner resource may run on the
   * node.
   */
  inBundle: boolean;
  /** If false, no resource is probed on this node (`resource-discovery-enabled`). */
  probesAllowed: boolean;
  /** The node's initial score in every score table; -INFINITY if offline or shutting down. */
  baseScore: number;
  health: "green" | "yellow" | "red";
  /** Why the node must be fenced. Only the first reason is kept and shown. */
  fenceReason: string | null;
  /** A more detailed cause of the fencing, for display; null if none is known. */
  fenceCause: string | null;
  /** True if `fenceReason` is a loss of membership. */
  isLost: boolean;
  /** Number of primitives assigned to the node so far. Written during assignment. */
  assignedCount: number;
  /** Remaining capacity, initially the node's full capacity. Written during assignment. */
  readonly free: Capacity;
}

/** A node's part in a rolling run. */
export interface RollingMarks {
  readonly isDrained: boolean;
  readonly isDone: boolean;
  /** The primitives that were active on the node when the run began. */
  readonly home: ReadonlySet<string>;
  /** The top-level resources that the run moves to the node. */
  readonly moves: ReadonlySet<string>;
}

/** One contribution to a resource's score on a node. `node` is a `Node.index`. */
export interface NodeTerm {
  readonly node: number;
  readonly term: ScoreTerm;
  readonly isAntiColocation?: boolean;
}

/**
 * The ranking of a promotable clone instance when roles are chosen (see
 * libs/scheduler/rules/2-assignment.md E11 to E18).
 */
export interface PromotionState {
  /**
   * The instance's promotion priority on its node. An instance with a negative priority is never
   * promoted.
   */
  priority: number;
  /**
   * The sum of `priority` and the clone's own score on the instance's node. The instance with the
   * highest sum is promoted first.
   */
  index: number;
  /** The part of `priority` that comes from colocations. */
  colocated: number;
  /** The score contributions that make up `priority` and `index`, in the order they were added. */
  readonly terms: ScoreTerm[];
  /** Explanation of the chosen role; null until roles are chosen. */
  choice: string | null;
  /** The reason why the instance is not promoted. */
  obstacle?: string | null;
}

/** A colocation constraint. In the XML, `rsc` is the dependent and `with-rsc` the primary. */
export interface Colocation {
  readonly id: string;
  readonly score: number;
  readonly dependent: Resource;
  readonly primary: Resource;
  readonly dependentRole: Role;
  readonly primaryRole: Role;
  readonly attribute: string;
  readonly influence: boolean;
  /** True for a configured constraint; false for one that a group or container implies. */
  readonly explicit: boolean;
}

/** A primitive, group, clone or bundle during scheduling. */
export interface Resource {
  readonly index: number;
  /** Internal id; unique even for instances of anonymous clones (`p:0`). */
  readonly id: string;
  /** Configured id, without instance number. */
  readonly configId: string;
  readonly kind: "primitive" | "group" | "clone" | "bundle";
  readonly definition: Definition;
  readonly element: XmlElement;
  readonly parent: Resource | null;
  children: Resource[];
  readonly agent: Agent;
  readonly meta: ReadonlyMap<string, string>;
  readonly settings: Settings;
  readonly requires: Requires;
  readonly operations: readonly OperationConfig[];
  /** Cache of operation options, by task and interval. */
  readonly options: Map<string, OperationOptions>;
  /** The node capacity that the resource uses. */
  readonly utilization: Capacity;
  readonly group: GroupSettings | null;
  readonly clone: CloneSettings | null;
  /** Set for a bundle, after its replicas are created. */
  bundle: BundleSettings | null;
  /** For a bundle's inner resource, the IP address of its replica. */
  externalAddress: string | null;
  /** The clone instance number, also set for cloned groups and their members; otherwise null. */
  readonly instance: number | null;
  /** False for an anonymous clone and the resources in it. */
  readonly unique: boolean;
  orphan: boolean;
  /** For a connection resource, the remote or guest node that it connects to. */
  remoteNode: Node | null;
  /**
   * The container that this resource runs in. A failure is recovered by restarting the container.
   */
  container: Resource | null;
  /** The resources that run inside this container. */
  readonly fillers: Resource[];
  /** For a connection resource, the delay before reconnecting after a failure; 0 if not set. */
  reconnectMs: number;

  // The following fields hold the resource's current state, as read from the status section.
  managed: boolean;
  maintenance: boolean;
  blocked: boolean;
  /** True if `on-fail=stop` keeps the resource stopped. */
  stoppedOnFail: boolean;
  failed: boolean;
  failureIgnored: boolean;
  /** True if recovery from a failure must begin with a stop. */
  mustStop: boolean;
  startPending: boolean;
  /** True if the pending start is one that the DC waits for: see awaited-starts.ts. */
  isStartAwaited: boolean;
  /** True if live migration is allowed. A failed migration sets this flag to false. */
  mayMigrate: boolean;
  /**
   * A half-completed migration: migrate_to succeeded on `source`, but `target` has not taken over.
   */
  partialMigration: { readonly source: Node; readonly target: Node } | null;
  /** The partial migration that this decision replaces by a stop on both nodes. */
  abandonedMigration: Resource["partialMigration"];
  /** Source nodes of a migration on which the resource must still be stopped. */
  readonly danglingSources: Node[];
  role: Role;
  /**
   * The configured target-role if it is Stopped or Unpromoted, and otherwise Unknown (see
   * libs/scheduler/rules/1-state.md E3).
   */
  readonly targetRole: Role;
  nextRole: Role;
  /** The nodes where the resource is active, in order of discovery. */
  runningOn: Node[];
  /**
   * For an anonymous clone instance, the id under which the instance appears in the operation
   * history.
   */
  historyName: string | null;
  pending: { readonly task: string; readonly node: Node } | null;
  /** The effective failure-timeout. A failure with on-fail=block resets it to 0. */
  failureTimeoutMs: number;
  /** Description of the resource's failure on each node, by `Node.index`. */
  readonly failures: string[];

  // The following fields hold the resource's constraints and its assignment to a node.
  scores: ScoreTable;
  /** The score contributions that make up `scores`, in the order they were added. */
  terms: NodeTerm[];
  exclusiveDiscovery: boolean;
  /** The resource's own colocations. `effective-colocations.ts` adds the inherited ones. */
  readonly thisWith: Colocation[];
  readonly withThis: Colocation[];
  assigned: Node | null;
  /**
   * For a clone or bundle, a cache of the instance assigned to each node. Reset to null whenever an
   * instance's assignment changes.
   */
  partOn: ReadonlyMap<Node, Resource> | null;
  /** For a clone or bundle, a cache of the instance that currently runs on each node. */
  partRunningOn: ReadonlyMap<Node, Resource> | null;
  provisional: boolean;
  assigning: boolean;
  merging: boolean;
  /** For a promotable clone, true once its instances have nodes and are ranked for promotion. */
  choosesRoles: boolean;
  /** The candidate nodes at the time of assignment, best first; null if nodes were not ranked. */
  ranking: readonly Node[] | null;
  /** Explanation of the assignment; null until the resource is assigned. */
  choice: string | null;
  /** The last `choice` that listed why each node is excluded. Written by `explainChoice`. */
  exclusionList: string | null;
  /** Set only for instances of promotable clones. */
  promotion: PromotionState | null;

  // The following fields hold the resource's planned actions.
  readonly actions: PlannedAction[];
  /** For a clone with notify=true, the tasks that its instances are notified of. */
  readonly notifiedTasks: NotifiedTask[];
  reload: boolean;
  /** True if the caller keeps this managed copy as it is: see amendments.ts. */
  pinned: boolean;
  /** The step that the caller demands of this copy. */
  amended: "stop" | "demote" | null;
  /** Why the caller pins the copy, or demands that step. */
  amendmentReason: string | null;
  stopUnexpected: boolean;
  restarting: boolean;
}

/** One replica of a bundle: a container and its associated resources. */
export interface Replica {
  /** Zero-based replica number. */
  readonly number: number;
  readonly container: Resource;
  readonly address: Resource | null;
  /** The connection to the container's guest node; null if the bundle has no inner resource. */
  readonly connection: Resource | null;
  readonly node: Node | null;
  /** The instance of the inner clone that runs in this container. */
  readonly inside: Resource | null;
}

export interface BundleSettings {
  readonly image: string;
  /** The configured number of replicas. */
  readonly max: number;
  readonly perHost: number;
  readonly interleave: boolean;
  /** The implicit clone of the bundle's inner resource. */
  readonly inner: Resource | null;
  /** Indexed by replica number. */
  readonly replicas: readonly Replica[];
}

/**
 * Identifies a notify action, or a pseudo action that orders notifications (see
 * libs/scheduler/rules/3-actions.md T).
 */
export interface Notification {
  /**
   * `pre` comes before the announced task, and `post` after the task. A `confirmed-*` pseudo action
   * completes once all notify actions of that type have finished.
   */
  readonly type: "pre" | "confirmed-pre" | "post" | "confirmed-post";
  /** The task being announced: start, stop, promote or demote. */
  readonly task: string;
  /**
   * The operation name that agents see. In a pre-notification, the name equals `task`. In a
   * post-notification, the name is running, stopped, promoted or demoted, or stonith if fencing
   * stopped the instance.
   */
  readonly operation: string;
}

export interface PlannedAction {
  readonly index: number;
  readonly resource: Resource | null;
  /**
   * The node that the action runs on. Null if no node is known yet; a later request for the same
   * action may then supply the node.
   */
  node: Node | null;
  /**
   * The operation, such as `start`. To cancel a recurring operation, this is changed to `cancel`
   * and the original task is kept in `cancels`.
   */
  task: string;
  cancels: string | null;
  readonly key: string;
  readonly intervalMs: number;
  readonly notification: Notification | null;
  optional: boolean;
  runnable: boolean;
  pseudo: boolean;
  /** If true, the action is included in the graph even if it is optional. */
  printed: boolean;
  /** True if the action is part of a live migration. */
  migratable: boolean;
  dangling: boolean;
  /**
   * The minimum number of predecessors that must be runnable for this action to be runnable. 0
   * means no minimum.
   */
  minimum: number;
  ready: number;
  reschedule: boolean;
  /**
   * True if the DC performs the action itself, so that the action can run while its node is
   * offline.
   */
  onDc: boolean;
  targetRc: number | null;
  readonly timeoutMs: number;
  readonly meta: ReadonlyMap<string, string>;
  /** Parameters of the `<op>` itself. */
  readonly parameters: ReadonlyMap<string, string>;
  /** Meta attributes in addition to the configured ones, or null. See `setExtraMeta`. */
  extraMeta: Map<string, string> | null;
  priority: number;
  /** The first reason recorded for the action, worded as in Pacemaker's transition summary. */
  reason: string | null;
  /** The other action that made this action required or unrunnable, or null. */
  cause: PlannedAction | null;
  /** The orderings that make this action wait for another action, oldest first. */
  readonly inputs: Ordering[];
  /** The orderings that make another action wait for this action, oldest first. */
  readonly outputs: Ordering[];
}

/** The notification pseudo actions around one task of a clone with notify=true. */
export interface NotifiedTask {
  readonly task: string;
  readonly pre: PlannedAction;
  readonly preConfirmed: PlannedAction;
  readonly post: PlannedAction;
  readonly postConfirmed: PlannedAction;
}

/** Orders `first` before `next`, with the effects given by `flags`. */
export interface Ordering {
  readonly first: PlannedAction;
  readonly next: PlannedAction;
  /** A combination of `ORDER` flags; 0 once the ordering is disabled. */
  flags: number;
  /** The original flags, which are kept even after the ordering is disabled. */
  readonly made: number;
}
