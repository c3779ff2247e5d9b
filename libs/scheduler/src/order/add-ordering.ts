/** Adds an ordering edge between two actions (see libs/scheduler/rules/3-actions.md U1 to U3). */
import type { PlannedAction } from "../model/working-types.ts";

/**
 * Orders `first` before `next`. Does nothing and returns false if `flags` is 0, if `first` and
 * `next` are the same action, or if the two actions already have an ordering with any of these
 * flags.
 */
export function attach(first: PlannedAction, next: PlannedAction, flags: number): boolean {
  if (flags === 0 || first === next) return false;
  // Search the shorter list: a fencing may precede thousands of actions that each have few inputs.
  const known = first.outputs.length < next.inputs.length ? first.outputs : next.inputs;
  if (
    known.some(
      (ordering) =>
        ordering.first === first && ordering.next === next && (ordering.made & flags) !== 0,
    )
  )
    return false;
  const ordering = { first, next, flags, made: flags };
  first.outputs.push(ordering);
  next.inputs.push(ordering);
  return true;
}
