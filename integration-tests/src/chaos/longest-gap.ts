/**
 * How long something was missing at most, told by those who look again and again whether it is
 * there.
 */
export interface Gap {
  readonly what: string;
  readonly ms: number;
}

export class LongestGap {
  readonly #seenMs = new Map<string, number>();
  #longest: Gap | null = null;

  /** It is there now. Gives for how long it had not been seen. */
  see(what: string, atMs: number): number {
    const missingMs = atMs - (this.#seenMs.get(what) ?? atMs);
    this.#longest = this.at(atMs, [what]);
    this.#seenMs.set(what, atMs);
    return missingMs;
  }

  /** Nobody looks any more, until something is seen again. */
  pause(nowMs: number): void {
    this.#longest = this.at(nowMs);
    this.#seenMs.clear();
  }

  /** Those that are still missing count too. Null when nothing was ever missing. */
  at(nowMs: number, whats: Iterable<string> = this.#seenMs.keys()): Gap | null {
    let longest = this.#longest;
    for (const what of whats) {
      const ms = nowMs - (this.#seenMs.get(what) ?? nowMs);
      if (ms > (longest?.ms ?? 0)) longest = { what, ms };
    }
    return longest;
  }
}
