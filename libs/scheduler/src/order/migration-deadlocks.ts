/**
 * Breaks capacity deadlocks between live migrations. Resources that swap nodes would each wait
 * forever for the other to free capacity (see libs/scheduler/rules/3-actions.md U22). In each cycle
 * one migration proceeds without waiting, so its target is briefly over capacity.
 */
import { ORDER } from "../model/action.ts";
import type { Cluster } from "../model/cluster.ts";
import type { Ordering, PlannedAction } from "../model/working-types.ts";
import { isKept, merged } from "../report/graph.ts";

/**
 * Breaks each cycle of migrations that wait for capacity. Migrations are visited newest first, as
 * in Pacemaker. That order determines which migration of a cycle proceeds without waiting.
 */
export function breakLoadLoops(cluster: Cluster): void {
  const before = new Map<PlannedAction, readonly PlannedAction[]>();
  for (const action of cluster.actions.all.toReversed()) {
    if (action.task !== "migrate_to") continue;
    for (const ordering of action.inputs.toReversed()) {
      if (
        ordering.flags !== ORDER.load ||
        !isKept(ordering) ||
        !comesBefore(action, ordering.first, before)
      )
        continue;
      ordering.flags = 0;
      before.delete(action);
    }
  }
}

function comesBefore(
  action: PlannedAction,
  later: PlannedAction,
  before: Map<PlannedAction, readonly PlannedAction[]>,
): boolean {
  const open = [later],
    seen = new Set(open);
  for (let at = open.pop(); at !== undefined; at = open.pop()) {
    if (at === action) return true;
    let firsts = before.get(at);
    if (firsts === undefined)
      before.set(
        at,
        (firsts = merged(at.inputs)
          .filter(counts)
          .map((ordering) => ordering.first)),
      );
    for (const first of firsts) {
      if (seen.has(first)) continue;
      seen.add(first);
      open.push(first);
    }
  }
  return false;
}

function counts(ordering: Ordering): boolean {
  return isKept(ordering) && (!ordering.first.optional || ordering.first.printed);
}
