/** Connects two actions (3-actions U1 to U3). */
import type { PlannedAction } from "../model/objects.ts";

/**
 * False when nothing was done: no effect named, or one of the same kind between the two already.
 */
export function attach(first: PlannedAction, next: PlannedAction, flags: number): boolean {
  if (flags === 0 || first === next) return false;
  // It stands in both lists: a fencing may be before thousands, each of which waits for a few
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
