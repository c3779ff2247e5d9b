/**
 * Tracks the longest time between two observations of the same item, such as a running resource.
 */
export interface Gap {
  readonly what: string;
  readonly ms: number;
}

export class LongestGap {
  readonly #seenMs = new Map<string, number>();
  #longest: Gap | null = null;

  /**
   * Records that the item `what` was observed, and returns the time since the item's previous
   * observation.
   */
  see(what: string, atMs: number): number {
    const missingMs = atMs - (this.#seenMs.get(what) ?? atMs);
    this.#longest = this.at(atMs, [what]);
    this.#seenMs.set(what, atMs);
    return missingMs;
  }

  /** Suspends tracking. Each item is tracked again from its next observation. */
  pause(nowMs: number): void {
    this.#longest = this.at(nowMs);
    this.#seenMs.clear();
  }

  /**
   * Returns the longest gap up to `nowMs`, including gaps that have not ended yet. Returns null if
   * there was no gap.
   */
  at(nowMs: number, whats: Iterable<string> = this.#seenMs.keys()): Gap | null {
    let longest = this.#longest;
    for (const what of whats) {
      const ms = nowMs - (this.#seenMs.get(what) ?? nowMs);
      if (ms > (longest?.ms ?? 0)) longest = { what, ms };
    }
    return longest;
  }
}
