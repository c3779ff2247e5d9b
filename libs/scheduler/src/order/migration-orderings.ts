/**
 * Extends orderings between two resources to their live migration actions (see
 * libs/scheduler/rules/3-actions.md V5).
 */
import type { StoredOrdering } from "../model/action.ts";
import { ORDER } from "../model/action.ts";
import { isAncestor } from "../model/resource.ts";

const NONE: readonly StoredOrdering[] = [];

/** Returns the additional migration orderings that `ordering` implies. */
export function migrationOrderings(ordering: StoredOrdering): readonly StoredOrdering[] {
  const first = ordering.firstResource,
    next = ordering.nextResource;
  if (first === null || next === null || first === next || !(first.mayMigrate || next.mayMigrate))
    return NONE;
  if (isAncestor(first, next) || isAncestor(next, first)) return [];
  const before = (firstTask: string, nextTask: string, flags: number): StoredOrdering => ({
    firstResource: first,
    firstTask,
    firstAction: null,
    nextResource: next,
    nextTask,
    nextAction: null,
    flags,
  });
  const comesAfter = (task: string, flags: number): StoredOrdering[] => {
    const partial = next.partialMigration === null ? [] : [before(task, "migrate_from", flags)];
    return [before(task, "migrate_to", flags), ...partial];
  };
  const { optional, notMigrating } = ORDER;
  switch (
    `${taskOf(ordering.firstTask, ordering.firstAction)} ${taskOf(ordering.nextTask, ordering.nextAction)}`
  ) {
    case "start start":
      if (!next.mayMigrate) return [];
      if (!first.mayMigrate) return [before("start", "migrate_to", optional)];
      return [
        before("migrate_from", "migrate_to", optional),
        before("start", "migrate_to", optional | notMigrating),
      ];
    case "stop stop":
      return next.mayMigrate
        ? comesAfter("stop", first.mayMigrate ? optional | notMigrating : optional)
        : [];
    case "promote start":
      return next.mayMigrate ? [before("promote", "migrate_to", optional)] : [];
    case "demote stop":
      return next.mayMigrate ? comesAfter("demote", optional) : [];
    default:
      return [];
  }
}

/** Returns the task of one side of an ordering, or "" for a recurring action. */
function taskOf(task: string | null, action: StoredOrdering["firstAction"]): string {
  return task ?? (action?.intervalMs === 0 ? action.task : "");
}
