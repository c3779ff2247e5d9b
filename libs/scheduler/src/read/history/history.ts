/**
 * Replays the operation histories of the status section to determine each resource's role (see
 * libs/scheduler/rules/1-state.md F1 to F5, F10).
 */
import type { XmlElement } from "@quorate/cib";
import { SLICE_ITEMS, type Steps } from "@quorate/core";
import { requestAction } from "../../actions/find-or-create-action.ts";
import type { Cluster } from "../../model/cluster.ts";
import { markForFencing } from "../../model/cluster.ts";
import type { ResourceList } from "../../model/resource-definition-types.ts";
import { nodeOfEntry } from "../../model/find-node.ts";
import { isRemote } from "../../model/node.ts";
import type { Node, Resource } from "../../model/working-types.ts";
import { rank } from "../../model/role.ts";
import { addActive } from "./active-resources.ts";
import { hasLeftCleanly } from "../nodes.ts";
import { RC, STATUS, isProbe } from "./history-entry.ts";
import { hasObsoleteId, resourceOfHistory } from "./match-history-to-resource.ts";
import { addNodePriority } from "../node-priorities.ts";
import { applyOperation } from "./operation-result.ts";
import { recordOf } from "./recorded-history.ts";
import type { RecordedHistory } from "./recorded-history.ts";
import { linkOrphanToContainer } from "../remote-nodes.ts";
import { concludeRemotes, updateRemoteState, readRemoteEntry } from "../remote-state.ts";
import type { Replay } from "./replay-state.ts";
import { addNodeScore, ban } from "../resources.ts";
import {
  AbsenceFastPath,
  absencesIn,
  isPlain,
  resourceListOf,
} from "../not-running-probe-cache.ts";
import { readShutdownLock } from "../shutdown-locks.ts";

/** One node's recorded histories, with the resources that they belong to. */
export interface NodeHistory {
  readonly node: Node;
  readonly recorded: readonly RecordedHistory[];
  /** The resource for each item of `recorded`; null if the history is ignored. */
  readonly resources: readonly (Resource | null)[];
  /**
   * For each item of `recorded`, the resource's index if the history is only a "not running" probe,
   * and otherwise -1 (see `absencesIn`). Null if the fast path for such probes is disabled.
   */
  readonly absences: Int32Array | null;
  /** The resources whose history gives only the last known state. */
  readonly unverified: readonly Resource[];
}

/**
 * Reads the operation histories of all nodes in several passes, because the state of a remote or
 * guest node depends on the histories of other nodes (see libs/scheduler/rules/1-state.md F1). If a
 * node's state is still undetermined after the last pass, its history is read only if fencing is
 * enabled, because resources may be active on that node.
 */
export function* readHistories(cluster: Cluster, status: XmlElement): Steps<NodeHistory[]> {
  const histories: NodeHistory[] = [];
  // With shutdown-lock, disable the fast path for stopped resources, because that path does not
  // read shutdown locks.
  const resourceList = cluster.options.shutdownLock ? null : resourceListOf(cluster);
  const fastPath = new AbsenceFastPath(cluster);
  const read = new Set<Node>();
  let open = status.children.filter((entry) => entry.name === "node_state");
  function* pass(isDue: (node: Node) => boolean): Steps<boolean> {
    const entries = open;
    open = [];
    for (const entry of entries) {
      // If a connection resource was removed from the configuration, its remote node exists only
      // after the connection's history has been read.
      const node = nodeOfEntry(cluster, entry);
      if (node === null || node.kind === "ping" || !isDue(node)) open.push(entry);
      else {
        read.add(node);
        histories.push(readNodeHistory(cluster, node, entry, { resourceList, fastPath }));
        if (cluster.allResources.length > SLICE_ITEMS) yield;
      }
    }
    return open.length < entries.length;
  }
  while (yield* pass((node) => isReadable(cluster, node))) continue;
  if (cluster.options.fencingEnabled) yield* pass(() => true);
  concludeRemotes(cluster, read);
  return histories;
}

function isReadable(cluster: Cluster, node: Node): boolean {
  const { connection } = node;
  if (node.kind === "guest")
    return connection?.role === "Started" && connection.container?.role === "Started";
  if (node.kind === "remote") return connection?.role === "Started" || cluster.options.shutdownLock;
  return node.isStopped || needsAllHistories(cluster, node);
}

function needsAllHistories({ options }: Cluster, node: Node): boolean {
  return node.online || options.fencingEnabled || options.shutdownLock;
}

/** False if the last operation has stopped the resource, or has found no copy. */
function mayShowCopy({ entries }: RecordedHistory): boolean {
  const last = entries.at(-1);
  if (last === undefined) return false;
  if (last.task === "stop") return last.rc !== RC.ok;
  const rejections: readonly number[] = [RC.invalidParameter, RC.notInstalled, RC.notConfigured];
  if (isProbe(last) && rejections.includes(last.rc)) return false;
  return last.task !== "monitor" || last.rc !== RC.notRunning;
}

interface HistoryCaches {
  /**
   * The cached list of resources that the fast path for stopped resources needs. Null if that fast
   * path is disabled.
   */
  readonly resourceList: ResourceList | null;
  readonly fastPath: AbsenceFastPath;
}

function readNodeHistory(
  cluster: Cluster,
  node: Node,
  entry: XmlElement,
  { resourceList, fastPath }: HistoryCaches,
): NodeHistory {
  if (isRemote(node)) {
    updateRemoteState(node);
    readRemoteEntry(cluster, node, entry);
  }
  const record = cluster.amended.recordOf(cluster.byId, node.name, recordOf(entry)),
    recorded = record.histories;
  const absences = resourceList === null ? null : absencesIn(cluster, record, resourceList);
  const orphans: number[] = [];
  const obsolete = new Set(
    record.unverified.filter((at) => hasObsoleteId(cluster, recorded[at]!.element)),
  );
  // Without fencing, Pacemaker reads nothing of an offline node
  const readsOnlyCopies = node.isStopped && !needsAllHistories(cluster, node);
  const resources = recorded.map((history, at) => {
    if (readsOnlyCopies && !mayShowCopy(history)) return null;
    if (obsolete.size > 0 && obsolete.has(at) && node.online) return null;
    const absent = absences === null ? -1 : absences[at]!;
    const found = absent === -1 ? null : cluster.allResources[absent]!;
    if (found !== null && fastPath.has(absent)) {
      cluster.known.add(absent, node);
      return found;
    }
    const resource =
      found !== null && isPlain(found)
        ? concludeAbsence(cluster, found, node)
        : readResourceHistory(cluster, node, history);
    if (resource !== null) fastPath.refresh(resource);
    if (resource?.orphan === true) orphans.push(at);
    return resource;
  });
  for (const at of orphans)
    linkOrphanToContainer(cluster, resources[at]!, recorded[at]!.element.attributes["container"]);
  const unverified = record.unverified.flatMap((at) => resources[at] ?? []);
  return { node, recorded, resources, absences, unverified };
}

/**
 * Replays one resource's history on a node. Returns the resource, or null if the history is
 * ignored.
 */
function readResourceHistory(
  cluster: Cluster,
  node: Node,
  recorded: RecordedHistory,
): Resource | null {
  const { element, entries } = recorded;
  if (recorded.empty && !cluster.options.shutdownLock) return null;
  const resource = resourceOfHistory(cluster, node, element);
  if (resource === null) return null;
  readShutdownLock(cluster, element, resource, node);
  if (recorded.plainAbsence && isPlain(resource)) return concludeAbsence(cluster, resource, node);
  const replay: Replay = {
    cluster,
    resource,
    node,
    entries,
    role: "Unknown",
    onFail: "ignore",
    lastFailure: null,
    failedHere: null,
    awaitsRecheck: awaitsRecheck(cluster, node, element),
  };
  const before = resource.role;
  for (const entry of entries) applyOperation(replay, entry);
  if (node.online) rememberMonitors(cluster, resource, node, recorded);
  conclude(replay);
  resource.role =
    rank(before) > rank(replay.role) ? before : replay.role === "Unknown" ? before : replay.role;
  restoreSource(resource, node);
  return resource;
}

function awaitsRecheck({ amended, options }: Cluster, node: Node, history: XmlElement): boolean {
  const { probe } = amended.of(node.name, history.attributes["id"]!);
  return probe === "recheck" && options.startupProbes && node.online && node.probesAllowed;
}

/**
 * Sets the role back to Started if a half-completed migration has stopped the resource on the
 * source node while the resource is active on the target node.
 */
function restoreSource(resource: Resource, node: Node): void {
  if (
    resource.role === "Stopped" &&
    resource.partialMigration?.source === node &&
    resource.runningOn.length > 0
  )
    resource.role = "Started";
}

/** Fast equivalent of `conclude` for a history that is a single "not running" probe. */
function concludeAbsence(cluster: Cluster, resource: Resource, node: Node): Resource {
  resource.nextRole = "Unknown";
  markKnown(cluster, resource, node);
  makeStopsOptional(resource, node);
  applyTargetRole(resource);
  if (rank(resource.role) < rank("Stopped")) resource.role = "Stopped";
  restoreSource(resource, node);
  return resource;
}

/** Records the recurring operations that already run on the node as optional actions. */
function rememberMonitors(
  cluster: Cluster,
  resource: Resource,
  node: Node,
  { entries, startIndex, stopIndex }: RecordedHistory,
): void {
  entries.forEach((entry, index) => {
    if (entry.intervalMs === 0 || entry.status === STATUS.pending || index < startIndex) return;
    if (startIndex < stopIndex && index <= stopIndex) return;
    requestAction(cluster, {
      resource,
      task: entry.task,
      intervalMs: entry.intervalMs,
      node,
      optional: true,
    });
  });
}

/**
 * Applies the final state of the replayed history to the resource (see
 * libs/scheduler/rules/1-state.md F10).
 */
function conclude(replay: Replay): void {
  const { cluster, resource, node } = replay;
  if (replay.role !== "Unknown") markKnown(cluster, resource, node);
  if (hasEndedWithNode(replay)) {
    replay.role = "Stopped";
    if (replay.onFail !== "stop" || resource.agent.class === "stonith") replay.onFail = "ignore";
  }
  const active = rank(replay.role) > rank("Stopped");
  if (node.isStopped) spareStoppedNode(replay, active);
  if (active && !node.online && !node.maintenance && resource.managed)
    loseActive(cluster, resource, node);
  const onFail = node.unclean ? "ignore" : replay.onFail;
  react(replay, onFail, active);
  // An unclean remote node whose connection has failed will not come back by itself, so clear its
  // `unseen` flag.
  if (resource.failed && resource.remoteNode?.unclean === true) resource.remoteNode.unseen = false;
  if (active) {
    addActive(cluster, resource, node);
    if (replay.onFail === "ignore") addNodePriority(cluster, node, resource, replay.role);
    if (onFail === "demote" || onFail === "block") resource.failed = true;
    else if (onFail !== "ignore") fail(resource);
  } else {
    makeStopsOptional(resource, node);
  }
  applyTargetRole(resource);
}

/**
 * A started fence device is only a monitor in the node's executor, so a node that has left cleanly
 * does not run it any more. Nor does a failure that found no copy show one; if the ledger has a
 * holder, that holds a start elsewhere. Pacemaker would fence the node.
 */
function hasEndedWithNode({ resource, node, role, entries, onFail }: Replay): boolean {
  if (!hasLeftCleanly(node) || rank(role) <= rank("Stopped")) return false;
  if (resource.agent.class === "stonith") return true;
  const last = entries.at(-1);
  if (last?.task !== "monitor" || onFail === "fence" || onFail === "block") return false;
  const showsNoCopy = ({ task, rc, intervalMs }: Replay["entries"][number]): boolean =>
    task === "stop"
      ? rc === RC.ok
      : task === "monitor" && intervalMs === 0 && (rc === RC.notRunning || rc === RC.notConfigured);
  return last.rc === RC.notRunning || entries.every(showsNoCopy);
}

/**
 * A stopped node may be healthy, and its resources may serve. Pacemaker would fence it for a copy
 * that becomes managed, or for an earlier failure. Here the copy stays unmanaged instead, so it
 * starts nowhere else. The other instances of a clone are not affected.
 */
function spareStoppedNode(replay: Replay, active: boolean): void {
  const { resource, node } = replay;
  if (replay.onFail === "fence") replay.onFail = active ? "restart" : "ignore";
  if (!active) return;
  const isStranded = resource.runningOn.some(({ stranded }) => stranded.includes(resource));
  if (!node.maintenance && (resource.managed || isStranded)) node.stranded.push(resource);
  resource.managed = false;
}

function makeStopsOptional(resource: Resource, node: Node): void {
  for (const action of resource.actions)
    if (action.task === "stop" && action.node === node) action.optional = true;
}

function applyTargetRole(resource: Resource): void {
  const target = resource.targetRole;
  if (
    target !== "Unknown" &&
    (resource.nextRole === "Unknown" || rank(resource.nextRole) > rank(target))
  )
    resource.nextRole = target;
}

/**
 * Handles a resource that is active on an offline node by marking the node for fencing. A remote
 * node whose connection has not failed may still come back, so such a node is also marked as
 * `unseen`.
 */
function loseActive(cluster: Cluster, resource: Resource, node: Node): void {
  if (node.kind === "guest") fail(resource);
  else if (!cluster.options.fencingEnabled) return;
  if (node.kind === "remote" && node.connection?.failed !== true) node.unseen = true;
  markForFencing(node, `${resource.id} is thought to be active there`);
}

function fail(resource: Resource): void {
  resource.failed = true;
  resource.mustStop = true;
}

function react(replay: Replay, onFail: Replay["onFail"], active: boolean): void {
  const { cluster, resource, node } = replay;
  switch (onFail) {
    case "ignore":
      return;
    case "demote":
      resource.failed = true;
      requestAction(cluster, { resource, task: "demote", node, optional: false });
      return;
    case "fence":
      markForFencing(node, `${resource.id} failed there`, replay.failedHere);
      return;
    case "standby":
      node.standby = true;
      node.standbyOnFail = true;
      return;
    case "block":
      resource.managed = false;
      resource.blocked = true;
      return;
    case "migrate":
      addNodeScore(
        cluster,
        resource,
        node.index,
        ban("failcount", `${replay.failedHere ?? "it failed there"} and on-fail is migrate`),
      );
      return;
    case "stop":
      resource.nextRole = "Stopped";
      resource.stoppedOnFail = true;
      return;
    case "restart-container":
      restartContainer(replay, active);
      return;
    case "reset-remote":
      resetRemote(replay, active);
      return;
    case "restart":
      if (!active) return;
      fail(resource);
      requestAction(cluster, { resource, task: "stop", node, optional: false });
      return;
  }
}

/** Plans a restart of the resource's container, or of the resource itself if it has none. */
function restartContainer({ cluster, resource, node }: Replay, active: boolean): void {
  fail(resource);
  // A bundle's connection may run on a different node than its container.
  const place = resource.remoteNode?.inBundle === true ? null : node;
  if (resource.container !== null)
    requestAction(cluster, {
      resource: resource.container,
      task: "stop",
      node: place,
      optional: false,
    });
  else if (active) requestAction(cluster, { resource, task: "stop", node, optional: false });
}

/** Handles a lost connection. The remote node's state is unknown, so it must be fenced. */
function resetRemote({ cluster, resource, node }: Replay, active: boolean): void {
  fail(resource);
  if (
    cluster.options.fencingEnabled &&
    resource.remoteNode !== null &&
    !resource.remoteNode.fenced
  ) {
    markForFencing(resource.remoteNode, "remote connection is unrecoverable");
  }
  if (active) requestAction(cluster, { resource, task: "stop", node, optional: false });
  if (resource.reconnectMs > 0) resource.nextRole = "Stopped";
}

/**
 * Marks the resource's state on the node as known, so that the resource is not probed there. In an
 * anonymous clone, also marks the enclosing group and clone.
 */
function markKnown(cluster: Cluster, resource: Resource, node: Node): void {
  for (let at: Resource | null = resource; at !== null; at = at.parent) {
    cluster.known.add(at.index, node);
    if (at.unique) return;
  }
}
