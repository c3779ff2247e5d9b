/**
 * Live migration of a running resource to another node (see libs/scheduler/rules/3-actions.md R3,
 * R4, V1 to V4).
 */
import { ORDER, setExtraMeta } from "../model/action.ts";
import type { Cluster } from "../model/cluster.ts";
import { mayChange } from "../model/resource.ts";
import type { Node, PlannedAction, Resource } from "../model/working-types.ts";
import { storeOrdering } from "../order/stored-orderings.ts";
import { planCleanup } from "./definition-changes.ts";
import { requestAction } from "./find-or-create-action.ts";

/**
 * True if the resource may leave the node `current` by live migration. Ordering constraints can
 * still force a stop and start instead.
 */
export function mayMigrate(resource: Resource, current: Node | null): boolean {
  if (!resource.mayMigrate || !mayChange(resource) || resource.failed || resource.startPending)
    return false;
  return (
    current !== null && !current.unclean && resource.assigned !== null && !resource.assigned.unclean
  );
}

/**
 * Returns true if a half-completed live migration can continue, which requires that nothing has
 * changed since the migration began. Otherwise discards the migration and returns false (see
 * libs/scheduler/rules/3-actions.md R4).
 */
export function continuePartialMigration(resource: Resource, current: Node | null): boolean {
  const partial = resource.partialMigration;
  if (partial === null) return false;
  const goesOn =
    mayMigrate(resource, current) &&
    resource.runningOn.length === 2 &&
    current === partial.source &&
    resource.assigned === partial.target;
  if (goesOn) return true;
  resource.abandonedMigration = partial;
  resource.partialMigration = null;
  return false;
}

/**
 * Plans a stop on each source node of a live migration where the resource has not been stopped yet
 * (see libs/scheduler/rules/3-actions.md R2).
 */
export function planDanglingStops(cluster: Cluster, resource: Resource): void {
  // A node that has left cleanly, as in maintenance, would be fenced for a stop that it cannot run
  for (const node of resource.danglingSources.filter(({ isStopped }) => !isStopped)) {
    const stop = requestAction(cluster, { resource, task: "stop", node, optional: false });
    stop.dangling = true;
    if (cluster.options.removeAfterStop) planCleanup(cluster, resource, node);
  }
}

/** Adds the migration actions to the existing stop and start. The start becomes a pseudo action. */
export function planMigration(
  cluster: Cluster,
  resource: Resource,
  { source, target }: { readonly source: Node; readonly target: Node },
): void {
  const request = (task: string, node: Node): PlannedAction => {
    const action = requestAction(cluster, { resource, task, node, optional: true });
    action.migratable = true;
    return action;
  };
  const partial = resource.partialMigration !== null;
  request("stop", source);
  request("start", target).pseudo = true;
  const moves = partial
    ? [request("migrate_from", target)]
    : [request("migrate_to", source), request("migrate_from", target)];
  for (const action of moves) {
    setExtraMeta(action, "migrate_source", source.name);
    setExtraMeta(action, "migrate_target", target.name);
  }
  const order = (first: string, next: string, flags: number): void =>
    storeOrdering(cluster, [resource, first], [resource, next], flags);
  const pulls = ORDER.optional | ORDER.impliesFirstMigratable;
  order("monitor", partial ? "migrate_from" : "migrate_to", ORDER.optional);
  if (!partial) order("migrate_to", "migrate_from", pulls);
  order("migrate_from", "stop", pulls);
  order("migrate_from", "start", pulls | ORDER.pseudoLeft);
}
