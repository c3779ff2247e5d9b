/**
 * Converts the orderings that were stored during planning into edges between the planned actions
 * (see libs/scheduler/rules/3-actions.md O1, B12).
 */
import { actionsOf, requestAction } from "../actions/find-or-create-action.ts";
import type { StoredOrdering } from "../model/action.ts";
import { ORDER } from "../model/action.ts";
import type { Cluster } from "../model/cluster.ts";
import { topOf } from "../model/resource.ts";
import type { Ordering, PlannedAction, Resource } from "../model/working-types.ts";
import { attach } from "./add-ordering.ts";
import { findPair } from "./interleave.ts";

export function applyStoredOrderings(cluster: Cluster): void {
  for (const ordering of cluster.stored) applyStored(cluster, ordering);
}

function applyStored(cluster: Cluster, ordering: StoredOrdering): void {
  const firsts = firstActions(cluster, ordering);
  const thens = firsts.length === 0 ? firsts : nextActions(ordering);
  for (const first of firsts) {
    for (const next of thens) {
      const own = first.dangling && first.resource === next.resource;
      attach(first, next, own ? ordering.flags & ~ORDER.impliesThen : ordering.flags);
    }
  }
}

/**
 * Returns the actions on the `first` side of the ordering. If no such action is planned, creates an
 * optional, unrunnable placeholder action, so that the actions on the `next` side are still
 * blocked.
 */
function firstActions(
  cluster: Cluster,
  { firstAction, firstResource, firstTask: task, nextResource }: StoredOrdering,
): readonly PlannedAction[] {
  if (firstAction !== null) return [firstAction];
  if (firstResource === null || task === null) return [];
  const existing = actionsOf(firstResource, task);
  if (existing.length > 0 || firstResource === nextResource) return existing;
  if (task === "stop" && firstResource.role === "Stopped") return [];
  if (task === "demote" && firstResource.role === "Unpromoted") return [];
  return [requestAction(cluster, { resource: firstResource, task, node: null, optional: true })];
}

function nextActions({
  nextAction,
  nextResource,
  nextTask,
}: StoredOrdering): readonly PlannedAction[] {
  if (nextAction !== null) return [nextAction];
  return nextResource === null || nextTask === null ? [] : actionsOf(nextResource, nextTask);
}

/** Orders probes before the actions that could change the state being probed. */
export function orderProbes(cluster: Cluster): void {
  for (const probe of cluster.actions.all) {
    if (!isProbe(probe)) continue;
    if (!probe.runnable) blockNewInstances(probe);
    orderBeforeRestarts(cluster, probe);
  }
  for (const ordering of cluster.stored) orderBeforeFollowers(ordering);
}

function isProbe(action: PlannedAction): boolean {
  return (
    action.task === "monitor" && action.intervalMs === 0 && action.resource?.kind === "primitive"
  );
}

/**
 * While a clone cannot be probed on a node, an instance may be active there. Further instances then
 * must not start, but the active ones keep running.
 */
function blockNewInstances(probe: PlannedAction): void {
  const clone = probe.resource === null ? null : topOf(probe.resource);
  if (clone?.kind !== "clone") return;
  for (const { next: start, made } of probe.outputs.slice()) {
    if (start.resource !== clone || start.task !== "start" || (made & ORDER.runnableLeft) !== 0)
      continue;
    for (const { next } of start.outputs.toReversed()) {
      const instance = next.resource;
      if (next.task === "start" && instance?.runningOn.length === 0 && topOf(instance) === clone)
        attach(probe, next, ORDER.optional | ORDER.runnableLeft);
    }
  }
}

/**
 * If the start that follows the probe would restart other resources, orders the stops of those
 * resources after the probe.
 */
function orderBeforeRestarts(cluster: Cluster, probe: PlannedAction): void {
  const seen = new Set<PlannedAction>();
  const visit = (action: PlannedAction): void => {
    if (seen.has(action)) return;
    seen.add(action);
    const resource = action.resource;
    if (resource !== null && resource.kind === "primitive" && resource !== probe.resource)
      orderBeforeStops(probe, action, resource);
    for (const output of action.outputs.toReversed())
      if (continues(cluster, probe, output)) visit(output.next);
  };
  for (const output of probe.outputs.toReversed()) visit(output.next);
}

function orderBeforeStops(probe: PlannedAction, action: PlannedAction, resource: Resource): void {
  const counterpart =
    action.task === "start" ? "stop" : action.task === "promote" ? "demote" : null;
  if (counterpart === null) return;
  for (const stop of actionsOf(resource, counterpart))
    if (!stop.pseudo) attach(probe, stop, ORDER.optional);
}

function continues(
  cluster: Cluster,
  probe: PlannedAction,
  { first: from, next: to, made }: Ordering,
): boolean {
  if ((made & ORDER.impliesThen) !== 0) return true;
  const collective = from.resource;
  if (
    collective === null ||
    collective.kind === "primitive" ||
    collective === probe.resource?.parent
  )
    return false;
  if (to.resource === null || to.resource.parent !== collective || to.resource.kind === "clone")
    return false;
  if (collective.clone?.interleave !== true || probe.resource === null) return true;
  return findPair(cluster, collective, probe.resource, false) === to.resource;
}

/**
 * Makes the actions that wait for a resource's stop also wait for the resource's probes, because a
 * probe may find the resource running on another node.
 */
function orderBeforeFollowers(ordering: StoredOrdering): void {
  const resource = ordering.firstResource;
  if (resource === null || resource.kind !== "primitive" || resource === ordering.nextResource)
    return;
  const task = ordering.firstAction?.task ?? ordering.firstTask;
  if (task !== "stop") return;
  const probes = actionsOf(resource, "monitor");
  if (probes.length === 0) return;
  const exact = ordering.flags === ORDER.load || ordering.flags === ORDER.antiColocation;
  const flags = exact
    ? ordering.flags
    : ORDER.optional | (ordering.flags & (ORDER.sameNode | ORDER.notMigrating));
  for (const next of nextActions(ordering)) {
    // The container's stop is already ordered after this resource's stop.
    if (next.task === "stop" && next.resource !== null && next.resource === resource.container)
      continue;
    for (const probe of probes) {
      if (next.task === "do_shutdown" && next.node !== probe.node) continue;
      // Avoid a cycle: the probe itself waits for the unfencing of its node.
      if (next.task === "stonith" && next.node === probe.node) continue;
      attach(probe, next, flags);
    }
  }
}
