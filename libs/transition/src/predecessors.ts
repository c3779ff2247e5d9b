import type { Action, ActionId } from "./graph.ts";

/** Returns the ids of `last`, and of all actions of the graph that must precede one of them. */
export function withPredecessors(
  actions: readonly Action[],
  last: readonly Action[],
): ReadonlySet<ActionId> {
  const found = new Set(last.map(({ id }) => id));
  // The iteration also visits the ids that it adds
  for (const id of found) for (const before of actions[id]!.after) found.add(before);
  return found;
}
