/**
 * Nodes, resources and actions while a decision is being made. Each refers to the others, so their
 * types stand together; node.ts, resource.ts, bundle.ts and action.ts answer questions about them.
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
} from "./definition.ts";
import type { ScoreTable } from "./score-table.ts";

/** A node while a decision is being made. Only the phase named beside a field writes it. */
export interface Node {
  /** Dense number, place in every score table. */
  readonly index: number;
  /** `id` attribute of the `<node>` element. */
  readonly id: string;
  readonly name: string;
  /**
   * A remote node has a connection resource; a guest is one whose connection stands in a container.
   */
  kind: "member" | "remote" | "guest" | "ping";
  readonly isDc: boolean;
  readonly attributes: Map<string, string>;
  /** Written by the status readers. */
  online: boolean;
  unclean: boolean;
  pending: boolean;
  standby: boolean;
  standbyOnFail: boolean;
  maintenance: boolean;
  shutdown: boolean;
  /** No `node_state` entry: never heard of. */
  unseen: boolean;
  /**
   * Remote and guest nodes: the resource that is the connection to it; null when the configuration
   * has none.
   */
  connection: Resource | null;
  /** Remote and guest nodes: lost in a way that only a reset mends. */
  requiresReset: boolean;
  /** Remote nodes: fenced since its connection was lost (`node_fenced`). */
  fenced: boolean;
  /** Inside a container of a bundle: only the one instance made for it may run there. */
  inBundle: boolean;
  /** False: nothing is probed there (`resource-discovery-enabled`). */
  probesAllowed: boolean;
  /** Score every table starts with; -INFINITY when offline or shutting down. */
  baseScore: number;
  health: "green" | "yellow" | "red";
  /** Why it must be fenced: the first reason given, which is the one shown. */
  fenceReason: string | null;
  /** What is known of the cause behind that, for people; null: nothing. */
  fenceCause: string | null;
  /** Primitives assigned to it so far (assignment). */
  assignedCount: number;
  /** Capacity that is not taken yet (assignment); all of it before. */
  readonly free: Capacity;
}

/** One addition to the score of a node (`Node.index`). */
export interface NodeTerm {
  readonly node: number;
  readonly term: ScoreTerm;
}

/**
 * How an instance of a promotable clone stands among the others when roles are given (2-assignment
 * E11 to E18).
 */
export interface PromotionState {
  /** What speaks for promoting it where it is; negative: not at all. */
  priority: number;
  /**
   * The priority with what the clone as a whole is drawn to: instances are promoted in descending
   * order.
   */
  index: number;
  /** Where the two come from, in the order in which they were added. */
  readonly terms: ScoreTerm[];
  /** Why it gets its role, in words; null before. */
  choice: string | null;
}

/** `rsc` is the dependent, `withRsc` the primary. */
export interface Colocation {
  readonly id: string;
  readonly score: number;
  readonly dependent: Resource;
  readonly primary: Resource;
  readonly dependentRole: Role;
  readonly primaryRole: Role;
  readonly attribute: string;
  readonly influence: boolean;
}

/** A primitive, or a group, clone or bundle that holds others. */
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
  /** By task and interval, as they are asked for. */
  readonly options: Map<string, OperationOptions>;
  /** What it takes of the capacity of its node. */
  readonly utilization: Capacity;
  readonly group: GroupSettings | null;
  readonly clone: CloneSettings | null;
  /** Set once its parts are made. */
  bundle: BundleSettings | null;
  /** Inside a bundle: the address by which others reach it. */
  externalAddress: string | null;
  /** Number inside the clone, also of group instances; null outside clones. */
  readonly instance: number | null;
  /** Stands in no clone, or in a globally unique one. */
  readonly unique: boolean;
  orphan: boolean;
  /** The node that it is the connection to. */
  remoteNode: Node | null;
  /** What it runs inside of; failures in it are mended by restarting that. */
  container: Resource | null;
  /** What runs inside of it. */
  readonly fillers: Resource[];
  /** Connections: how long to wait with the next try after a failure; 0: not set. */
  reconnectMs: number;

  // Known state (status readers)
  managed: boolean;
  maintenance: boolean;
  blocked: boolean;
  failed: boolean;
  failureIgnored: boolean;
  /** A failure asks for a stop before anything else. */
  mustStop: boolean;
  startPending: boolean;
  /** Live migration is allowed; a migration that failed withdraws it. */
  mayMigrate: boolean;
  /** A migration found half done: the agent has left `source`, `target` has not taken over. */
  partialMigration: { readonly source: Node; readonly target: Node } | null;
  /** Nodes that a migration has left, where it must still be stopped. */
  readonly danglingSources: Node[];
  role: Role;
  /**
   * As configured: Stopped, Unpromoted, or Unknown for all that asks for no less than it can have
   * (1-state E3).
   */
  readonly targetRole: Role;
  nextRole: Role;
  /** In order of discovery. */
  runningOn: Node[];
  /** Id under which the history knows an instance of an anonymous clone. */
  historyName: string | null;
  pending: { readonly task: string; readonly node: Node } | null;
  /** The value in force; `failureTimeoutMs` can be withdrawn by a blocked failure. */
  failureTimeoutMs: number;
  /** In words: the failure that started it all, per node number. */
  readonly failures: string[];

  // Constraints and assignment
  scores: ScoreTable;
  /** Where the scores come from, in the order in which they were added. */
  terms: NodeTerm[];
  exclusiveDiscovery: boolean;
  readonly thisWith: Colocation[];
  readonly withThis: Colocation[];
  assigned: Node | null;
  /**
   * Of a clone or bundle: the part that is put on each node. Made when it is asked for; null again
   * when a part gets or loses its node.
   */
  partOn: ReadonlyMap<Node, Resource> | null;
  /** The same for where they run. */
  partRunningOn: ReadonlyMap<Node, Resource> | null;
  provisional: boolean;
  assigning: boolean;
  merging: boolean;
  /**
   * The nodes it could be put on, best first, when one was chosen; null when there was no choice.
   */
  ranking: readonly Node[] | null;
  /** Why it is put where it is, in words; null before. */
  choice: string | null;
  /** Null but for instances of promotable clones. */
  promotion: PromotionState | null;

  // Actions
  readonly actions: PlannedAction[];
  /** Of a clone with notify=true: what its instances are told of. */
  readonly notifiedTasks: NotifiedTask[];
  reload: boolean;
  stopUnexpected: boolean;
  restarting: boolean;
}

/** One container and what belongs to it. */
export interface Replica {
  /** From 0. */
  readonly number: number;
  readonly container: Resource;
  readonly address: Resource | null;
  /** The connection to the node inside; only where something runs inside. */
  readonly connection: Resource | null;
  readonly node: Node | null;
  /** The instance of the inner clone that belongs there. */
  readonly inside: Resource | null;
}

export interface BundleSettings {
  readonly image: string;
  /** Wanted number of replicas. */
  readonly max: number;
  readonly perHost: number;
  readonly interleave: boolean;
  /** The clone of what runs inside. */
  readonly inner: Resource | null;
  /** By number. */
  readonly replicas: readonly Replica[];
}

/** Marks a notification, or a point in the order between notifications (3-actions T). */
export interface Notification {
  /** Before or after what is told; confirmed once everybody was told. */
  readonly type: "pre" | "confirmed-pre" | "post" | "confirmed-post";
  /** What instances do: start, stop, promote or demote. */
  readonly task: string;
  /**
   * As agents read it: the same before; running, stopped, promoted or demoted after; stonith when
   * fencing did it.
   */
  readonly operation: string;
}

export interface PlannedAction {
  readonly index: number;
  readonly resource: Resource | null;
  /** May be filled later by a request for the same key on a node. */
  node: Node | null;
  /** Becomes `cancel` when a recurring operation is to end; `cancels` then says which. */
  task: string;
  cancels: string | null;
  readonly key: string;
  readonly intervalMs: number;
  readonly notification: Notification | null;
  optional: boolean;
  runnable: boolean;
  pseudo: boolean;
  /** In the graph even when optional. */
  printed: boolean;
  /** Part of a live migration. */
  migratable: boolean;
  dangling: boolean;
  /** Runs when enough of what is before it can run; `minimum` says how many. */
  minimum: number;
  ready: number;
  reschedule: boolean;
  /** May run although the node is offline: the DC does it. */
  onDc: boolean;
  targetRc: number | null;
  readonly timeoutMs: number;
  readonly meta: ReadonlyMap<string, string>;
  /** Parameters of the `<op>` itself. */
  readonly parameters: ReadonlyMap<string, string>;
  /** Beside what the operation is configured with; null: nothing. See `tell`. */
  extraMeta: Map<string, string> | null;
  priority: number;
  /** First non-empty reason, in Pacemaker's wording of summaries. */
  reason: string | null;
  /** The action it follows from. */
  cause: PlannedAction | null;
  /** Orderings in which it is `next`, oldest first. */
  readonly inputs: Ordering[];
  /** Orderings in which it is `first`, oldest first. */
  readonly outputs: Ordering[];
}

/** The points in the order around one task of a clone whose instances are told of it. */
export interface NotifiedTask {
  readonly task: string;
  readonly pre: PlannedAction;
  readonly preConfirmed: PlannedAction;
  readonly post: PlannedAction;
  readonly postConfirmed: PlannedAction;
}

/** `first` before `next`, with the effects named by `flags`. */
export interface Ordering {
  readonly first: PlannedAction;
  readonly next: PlannedAction;
  /** 0 once it is void. */
  flags: number;
  /** As it was made: what follows from `first` is told by this, also when it is void. */
  readonly made: number;
}
