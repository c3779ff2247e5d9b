/**
 * Bounds how far wishes for nodes are followed along colocations. Every way through them counts,
 * and where each of thirty resources is tied to all others there are more ways than anybody can
 * wait for; a chain of thousands would exhaust the stack. Only wishes are left out then: what must,
 * or must not, be together is seen to when each gets its node.
 */
const STEPS_MAX = 10_000;
const DEPTH_MAX = 500;

export class WishBudget {
  /** Whether some wish was left out. */
  exceeded = false;
  #depth = 0;
  #steps = 0;

  /** False: this far and no further. Each question that begins again has the whole budget. */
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
