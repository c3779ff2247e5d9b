/**
 * The scheduler's working state, which is built for each scheduler run and discarded afterwards.
 */
import { mayChange } from "./resource.ts";
import { applies } from "./deliberate-rules.ts";
import type { XmlElement } from "@quorate/cib";
import type { IdIndex } from "../read/attribute-sets.ts";
import type { AmendedHistories } from "../read/history/amended-histories.ts";
import type { HistoryIndex } from "../read/history/history-index.ts";
import type { Options } from "../read/options.ts";
import type { RuleContext } from "../read/rules.ts";
import type { FailedOperation, Role, ScoreTerm } from "../types.ts";
import type { ActionTable } from "./action-table.ts";
import type { StoredOrdering } from "./action.ts";
import type { Definitions } from "./resource-definition-types.ts";
import type { KnownStates } from "./per-node-resource-states.ts";
import { compareNodeNames } from "./node.ts";
import type { Node, Resource } from "./working-types.ts";
import type { Discovery } from "./score-table.ts";
import type { PreferenceBudget } from "./colocation-traversal-limit.ts";

export interface LocationConstraint {
  readonly id: string;
  readonly resource: Resource;
  readonly scores: readonly { readonly node: Node; readonly score: number }[];
  /** The role that the constraint applies to; `Unknown` means any role. */
  readonly role: Role;
  readonly discovery: Discovery;
  readonly text: string;
}

/** The rules of one location constraint read this value of a node attribute on every node. */
export interface AssumedAttribute {
  readonly constraint: string;
  /** The id of the one top-level resource for which they do. Default: all. */
  readonly onlyFor?: string;
  readonly name: string;
  readonly value: string;
}

export interface ShutdownLock {
  readonly node: Node;
  /** When the node's shutdown was requested, in seconds since the epoch. */
  readonly since: number;
}

export interface Cluster {
  readonly root: XmlElement;
  readonly nowMs: number;
  /** The property `time-zone`; null for UTC. */
  readonly timeZone: string | null;
  readonly ids: IdIndex;
  /** Cache of parsed resource definitions, keyed by configuration element. */
  readonly definitions: Definitions;
  readonly optionValues: ReadonlyMap<string, string>;
  readonly options: Options;
  readonly haveQuorum: boolean;
  /**
   * True if the names of fail count attributes may omit the operation, as in CIBs with a
   * `crm_feature_set` older than 3.0.13.
   */
  readonly plainFailCounts: boolean;
  /** All nodes, sorted by name. */
  readonly nodes: Node[];
  /** All nodes, indexed by `Node.index`. */
  readonly nodeByIndex: Node[];
  /** The remote and guest nodes. Filled once the whole CIB has been read. */
  readonly remoteNodes: Node[];
  /** Top-level resources, sorted by priority, then document order, with orphans last. */
  readonly resources: Resource[];
  /** All resources, including members and instances, by `Resource.index`. */
  readonly allResources: Resource[];
  readonly byId: Map<string, Resource>;
  readonly known: KnownStates;
  readonly actions: ActionTable;
  readonly stored: StoredOrdering[];
  readonly locations: LocationConstraint[];
  readonly assumed: AssumedAttribute[];
  /**
   * Clones that must not be promoted because a ticket is missing (see
   * libs/scheduler/rules/2-assignment.md E17).
   */
  readonly promotionTickets: Map<Resource, ScoreTerm>;
  readonly locks: Map<Resource, ShutdownLock>;
  /**
   * Sum of the priorities of each node's active resources. Used only for `priority-fencing-delay`.
   */
  readonly nodePriorities: Map<Node, number>;
  /**
   * The operation history of all nodes. Interpreting a live migration requires the entries of both
   * its source and its target node.
   */
  readonly history: HistoryIndex;
  readonly amended: AmendedHistories;
  readonly failedOperations: FailedOperation[];
  /**
   * History entries of monitors whose failure has expired. These monitors are started again as if
   * their parameters had changed.
   */
  readonly expiredMonitors: Set<XmlElement>;
  /**
   * Callbacks that compare recorded parameters with configured parameters. The callbacks run after
   * assignment, because the parameters depend on where a container is placed.
   */
  readonly deferred: (() => void)[];
  /** Primitives that will lose this node after the assignment, and so keep nothing away from it. */
  readonly absentFrom: Map<Resource, Node>;
  readonly preferenceBudget: PreferenceBudget;
  haveFenceDevice: boolean;
  /**
   * True if fencing is enabled and a resource provides or requires unfencing (see
   * libs/scheduler/rules/1-state.md C3).
   */
  readonly unfencing: boolean;
  readonly warnings: string[];
  recheckAtMs: number | null;
}

/** Inserts a node in name order. Searches from the end, since most nodes arrive sorted. */
export function addNode(
  { nodes, nodeByIndex }: Pick<Cluster, "nodes" | "nodeByIndex">,
  node: Node,
): void {
  nodeByIndex.push(node);
  const before = nodes.findLastIndex(({ name }) => compareNodeNames(name, node.name) <= 0);
  nodes.splice(before + 1, 0, node);
}

export function noteRecheck(cluster: Cluster, atMs: number): void {
  if (atMs > cluster.nowMs && (cluster.recheckAtMs === null || atMs < cluster.recheckAtMs))
    cluster.recheckAtMs = atMs;
}

/** Returns a rule context that provides only the current time. */
export function plainContext(
  cluster: Pick<Cluster, "nowMs" | "timeZone">,
  recheckAt: (atMs: number) => void,
): RuleContext {
  return {
    nowMs: cluster.nowMs,
    timeZone: cluster.timeZone,
    recheckAt,
    attribute: null,
    resource: null,
    operation: null,
    parameter: null,
    meta: null,
    submatches: [],
  };
}

/** Returns a rule context that provides the current time and the node's attributes. */
export function nodeContext(cluster: Cluster, node: Node | null): RuleContext {
  const context = plainContext(cluster, (atMs) => noteRecheck(cluster, atMs));
  return node === null ? context : { ...context, attribute: (name) => node.attributes.get(name) };
}

/**
 * True if the node can be fenced. A guest is fenced by restarting its container (see
 * libs/scheduler/rules/1-state.md D7).
 */
export function canFence(cluster: Cluster, node: Node, inside: readonly Node[] = []): boolean {
  if (node.kind === "guest") {
    const hosts = node.connection?.container?.runningOn ?? [];
    return hosts.every(
      (host) =>
        host.online || (!inside.includes(host) && canFence(cluster, host, [...inside, node])),
    );
  }
  if (!cluster.options.fencingEnabled || !cluster.haveFenceDevice) return false;
  if (cluster.haveQuorum || cluster.options.noQuorumPolicy === "ignore") return true;
  if (cluster.options.fenceRemoteWithoutQuorum || !applies("remote-without-quorum"))
    return node.online;
  return node.online && !mayHaveMoved(cluster, node);
}

/** True for a remote node whose connection may have been recovered in another partition. */
function mayHaveMoved({ nodeByIndex }: Cluster, { connection }: Node): boolean {
  return connection?.scores.listed().some((index) => nodeByIndex[index]?.online === false) === true;
}

/**
 * Marks a node for fencing, keeping the first reason given. For a guest node, marks the guest's
 * container for a restart instead (see libs/scheduler/rules/1-state.md D7).
 */
export function markForFencing(node: Node, reason: string, cause: string | null = null): void {
  const { connection } = node;
  if (node.kind === "guest") {
    const container = connection?.container ?? connection;
    if (container === null || container.failed || !mayChange(container)) return;
    container.failed = true;
    container.mustStop = true;
    node.requiresReset = true;
    return;
  }
  if (node.fenceReason === null) node.fenceCause = cause;
  node.fenceReason ??= reason;
  node.unclean = true;
  if (node.kind === "remote" && connection?.managed === true) node.requiresReset = true;
}

/** True if any resource is managed. A managed group or clone counts even if its members are not. */
export function anyManaged(resources: readonly Resource[]): boolean {
  return resources.some(({ managed, children }) => managed || anyManaged(children));
}
