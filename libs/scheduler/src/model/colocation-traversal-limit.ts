/**
 * Limits how far node preferences are propagated along colocation chains. Every path through the
 * colocations is followed, so thirty mutually colocated resources would take practically forever,
 * and a chain of thousands would overflow the stack. Reaching the limit drops only preferences:
 * mandatory colocations and anti-colocations are still enforced when each resource is assigned.
 */
const STEPS_MAX = 10_000;
const DEPTH_MAX = 500;

export class PreferenceBudget {
  /**
   * True if the step or depth limit was reached, so that the node scores of some colocated
   * resources were ignored.
   */
  exceeded = false;
  #depth = 0;
  #steps = 0;

  /**
   * Enters one recursion level, or returns false at the limit. Each top-level call resets the step
   * count.
   */
  enter(): boolean {
    if (this.#depth === 0) this.#steps = 0;
    if (this.#depth >= DEPTH_MAX || this.#steps >= STEPS_MAX) {
      this.exceeded = true;
      return false;
    }
    this.#depth++;
    this.#steps++;
    return true;
  }

  leave(): void {
    this.#depth--;
  }
}
