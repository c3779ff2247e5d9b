/**
 * Compares the operation history with the configuration, and plans actions for resources and
 * operations that were removed or changed (see libs/scheduler/rules/3-actions.md C).
 */
import { ORDER, setExtraMeta } from "../model/action.ts";
import { isAddressedByHost } from "../model/bundle.ts";
import type { Cluster } from "../model/cluster.ts";
import { isAvailable } from "../model/node.ts";
import { mayChange } from "../model/resource.ts";
import type { Node, PlannedAction, Resource } from "../model/working-types.ts";
import { storeOrdering } from "../order/stored-orderings.ts";
import { agentChanged } from "../read/resource-definition.ts";
import { compareDigests, isCompared } from "../read/history/digests.ts";
import { effectiveFailCount } from "../read/history/fail-counts.ts";
import { clearFailCount } from "../read/history/failure-expiry.ts";
import type { HistoryEntry } from "../read/history/history-entry.ts";
import type { NodeHistory } from "../read/history/history.ts";
import type { RecordedHistory } from "../read/history/recorded-history.ts";
import { requestAction } from "./find-or-create-action.ts";
import { noteDeviceChange } from "./unfencing.ts";

export const DEFINITION_CHANGE = "resource definition change";
/** Action reason used if the history does not record the parameters of an operation. */
export const UNKNOWN_PARAMETERS = "resource definition unknown";

export function planDefinitionChanges(cluster: Cluster, histories: readonly NodeHistory[]): void {
  const ofNode = Map.groupBy(histories, ({ node }) => node),
    alike = instancesByName(cluster),
    running = runningByNode(cluster);
  for (const node of cluster.nodes) {
    if (!node.maintenance && !isAvailable(node)) continue;
    const here = running.get(node);
    for (const { recorded, resources, absences } of ofNode.get(node) ?? []) {
      recorded.forEach((history, at) => {
        if (absences !== null && absences[at] !== -1 && here?.has(absences[at]!) !== true) return;
        const resource = resources[at] ?? null;
        if (resource?.unique === true) compareHistory(cluster, resource, node, history);
        else if (resource !== null)
          for (const one of alike.get(history.element.attributes["id"] ?? "") ?? [])
            compareHistory(cluster, one, node, history);
      });
    }
  }
}

/** Returns the indexes of the resources that run on each node. */
function runningByNode(cluster: Cluster): ReadonlyMap<Node, ReadonlySet<number>> {
  const running = new Map<Node, Set<number>>(cluster.nodes.map((node) => [node, new Set()]));
  for (const { index, runningOn } of cluster.allResources)
    for (const node of runningOn) running.get(node)?.add(index);
  return running;
}

/**
 * Indexes anonymous clone instances by their id, their configured id, and their name in the
 * operation history. A history entry applies to every instance that is indexed under the entry's
 * name (see libs/scheduler/rules/1-state.md G1).
 */
function instancesByName(cluster: Cluster): ReadonlyMap<string, readonly Resource[]> {
  const named = new Map<string, Resource[]>();
  for (const resource of cluster.allResources) {
    if (resource.kind !== "primitive" || resource.unique) continue;
    for (const name of new Set([
      resource.id,
      resource.historyName ?? resource.id,
      resource.configId,
    ])) {
      const same = named.get(name);
      if (same === undefined) named.set(name, [resource]);
      else same.push(resource);
    }
  }
  return named;
}

function compareHistory(
  cluster: Cluster,
  resource: Resource,
  node: Node,
  recorded: RecordedHistory,
): void {
  if (resource.orphan) {
    if (resource.unique && mayChange(resource) && cluster.options.stopOrphanResources)
      planCleanup(cluster, resource, node);
    return;
  }
  const active = resource.runningOn.includes(node);
  if (agentChanged(recorded.element, resource.agent)) {
    if (active) {
      resource.startPending = true;
      const stop = requestAction(cluster, { resource, task: "stop", node, optional: false });
      stop.reason = DEFINITION_CHANGE;
    }
    noteDeviceChange(cluster, resource, node, "definition");
    planCleanup(cluster, resource, node);
    return;
  }
  if (active) compareOperations(cluster, resource, node, recorded);
}

/**
 * Plans the deletion of a resource's operation history on a node, between the resource's stop and
 * its next start. If `optional` is true, the history is deleted only if the resource is being
 * stopped anyway (see libs/scheduler/rules/3-actions.md C7).
 */
export function planCleanup(
  cluster: Cluster,
  resource: Resource,
  node: Node,
  optional = false,
): void {
  if (resource.failed || node.unclean || !node.online) return;
  requestAction(cluster, { resource, task: "delete", node, optional });
  const flags = optional ? ORDER.impliesThen : ORDER.optional;
  storeOrdering(cluster, [resource, "stop"], [resource, "delete"], flags);
  storeOrdering(cluster, [resource, "delete"], [resource, "start"], flags);
}

function compareOperations(
  cluster: Cluster,
  resource: Resource,
  node: Node,
  { entries, startIndex, stopIndex }: RecordedHistory,
): void {
  if (startIndex < stopIndex) return;
  const maintenance = resource.maintenance || node.maintenance;
  entries.forEach((entry, index) => {
    if (index < startIndex) return;
    if (entry.intervalMs > 0 && maintenance) planCancel(cluster, resource, { node, entry });
    else if (isCompared(entry)) {
      const first = entries.findIndex(({ key }, at) => at >= startIndex && key === entry.key);
      compareOperation(cluster, resource, node, { entry, again: first < index });
    }
  });
}

interface Compared {
  readonly entry: HistoryEntry;
  /**
   * True if a history entry with the same operation key was already compared with the
   * configuration.
   */
  readonly again: boolean;
}

function compareOperation(
  cluster: Cluster,
  resource: Resource,
  node: Node,
  compared: Compared,
): void {
  const { entry } = compared;
  const unconfigured =
    entry.intervalMs > 0 &&
    !resource.operations.some(
      (operation) =>
        operation.enabled &&
        operation.name === entry.task &&
        operation.intervalMs === entry.intervalMs,
    );
  if (unconfigured) {
    if (cluster.options.stopOrphanActions) planCancel(cluster, resource, { node, entry });
    noteChange(cluster, resource, node);
  } else if (isAddressedByHost(resource)) {
    cluster.deferred.push(() => compareParameters(cluster, resource, node, compared));
  } else {
    compareParameters(cluster, resource, node, compared);
  }
}

function compareParameters(
  cluster: Cluster,
  resource: Resource,
  node: Node,
  { entry, again }: Compared,
): void {
  // Re-create a monitor whose only history entry is an expired failure.
  const expired =
    !again &&
    cluster.expiredMonitors.has(entry.element) &&
    entry.element.attributes["op-digest"] !== undefined;
  const verdict = expired ? "restart" : compareDigests(cluster, resource, node, entry);
  if (verdict === "same") return;
  if (entry.intervalMs > 0) {
    const monitor = requestAction(cluster, {
      resource,
      task: entry.task,
      intervalMs: entry.intervalMs,
      node,
      optional: verdict !== "restart",
    });
    if (verdict === "restart") monitor.reason = DEFINITION_CHANGE;
    else monitor.reschedule = true;
  } else if (verdict !== "restart" && entry.element.attributes["op-restart-digest"] !== undefined) {
    planReload(cluster, resource, node);
  } else {
    planRestart(cluster, resource, verdict === "unknown" ? UNKNOWN_PARAMETERS : DEFINITION_CHANGE);
  }
  noteDeviceChange(cluster, resource, node, "parameters");
  noteChange(cluster, resource, node);
}

function noteChange(cluster: Cluster, resource: Resource, node: Node): void {
  if (effectiveFailCount(cluster, resource, node).count > 0)
    clearFailCount(cluster, resource, node, "action definition changed");
}

function planRestart(cluster: Cluster, resource: Resource, reason: string): void {
  const start = requestAction(cluster, { resource, task: "start", node: null, optional: false });
  start.reason = reason;
}

/**
 * Plans a reload, which applies new parameters without a restart. The reload is cancelled if a stop
 * or demote turns out to be required.
 */
function planReload(cluster: Cluster, resource: Resource, node: Node): void {
  if (!mayChange(resource) || resource.failed) return;
  if (resource.startPending) {
    requestAction(cluster, { resource, task: "stop", node, optional: false }).reason =
      DEFINITION_CHANGE;
    return;
  }
  resource.reload = true;
  const reload = requestAction(cluster, { resource, task: "reload-agent", node, optional: false });
  reload.reason = DEFINITION_CHANGE;
  for (const task of ["stop", "demote"]) {
    storeOrdering(cluster, reload, [resource, task], ORDER.optional | ORDER.cancelsFirst);
  }
}

/**
 * Plans the cancellation of a recurring operation. If the resource has a stop action, the
 * cancellation is ordered after that stop.
 */
function planCancel(
  cluster: Cluster,
  resource: Resource,
  { node, entry }: { readonly node: Node; readonly entry: HistoryEntry },
): void {
  const action = requestAction(cluster, {
    resource,
    task: entry.task,
    intervalMs: entry.intervalMs,
    node,
    optional: false,
  });
  turnIntoCancel(action, entry.callId);
  storeOrdering(cluster, [resource, "stop"], action, ORDER.optional);
}

export function turnIntoCancel(action: PlannedAction, callId: number | null): void {
  action.optional = false;
  action.cancels ??= action.task;
  action.task = "cancel";
  setExtraMeta(action, "operation", action.cancels);
  if (callId !== null) setExtraMeta(action, "call_id", String(callId));
}

/**
 * Clears the fail counts of orphans (resources removed from the configuration), so that a resource
 * that is configured again starts with a count of zero.
 */
export function clearOrphanFailCounts(cluster: Cluster): void {
  if (!cluster.options.stopOrphanResources) return;
  for (const resource of cluster.resources) {
    if (!resource.orphan) continue;
    for (const node of cluster.nodes) {
      if (!node.online || effectiveFailCount(cluster, resource, node).count === 0) continue;
      clearFailCount(cluster, resource, node, "it is orphaned");
      const clear = resource.actions.find(
        (action) => action.task === "clear_failcount" && action.node === node,
      );
      if (clear !== undefined) storeOrdering(cluster, clear, [resource, "stop"], ORDER.optional);
    }
  }
}
