/**
 * Stores orderings while actions are still being planned. The stored orderings are applied once all
 * actions exist (see libs/scheduler/rules/3-actions.md P7, O1).
 */
import type { StoredOrdering } from "../model/action.ts";
import type { Cluster } from "../model/cluster.ts";
import type { PlannedAction, Resource } from "../model/working-types.ts";
import { migrationOrderings } from "./migration-orderings.ts";

/**
 * One side of an ordering: an existing action, or a resource and task, which may match several
 * actions when the ordering is applied.
 */
export type Side = PlannedAction | readonly [resource: Resource, task: string];

function isTask(side: Side): side is readonly [resource: Resource, task: string] {
  return Array.isArray(side);
}

export function storeOrdering(cluster: Cluster, first: Side, next: Side, flags: number): void {
  if (flags === 0) return;
  const firstIsTask = isTask(first),
    nextIsTask = isTask(next);
  const ordering: StoredOrdering = {
    firstResource: firstIsTask ? first[0] : first.resource,
    firstTask: firstIsTask ? first[1] : null,
    firstAction: firstIsTask ? null : first,
    nextResource: nextIsTask ? next[0] : next.resource,
    nextTask: nextIsTask ? next[1] : null,
    nextAction: nextIsTask ? null : next,
    flags,
  };
  cluster.stored.push(ordering);
  for (const more of migrationOrderings(ordering)) cluster.stored.push(more);
}
