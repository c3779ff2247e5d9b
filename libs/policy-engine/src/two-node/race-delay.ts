/**
 * The delay with which one of two nodes lets its peer win a fence race. It is no hold: it begins at
 * the deadline of the peer's record, and again after each setback. All times are those of the
 * records (liveness.ts). Source: docs/adr/0029-two-nodes.md, rule 3.
 */
import type { Suspect } from "../liveness/liveness.ts";

export class RaceDelay {
  #fromMs = Number.NEGATIVE_INFINITY;

  /** Lets the delay begin no earlier than `atMs`. */
  postpone(atMs: number): void {
    this.#fromMs = Math.max(this.#fromMs, atMs);
  }

  /** Returns the time until the peer may be fenced. Call in every step of the wait. */
  leftMs({ leftMs, endedBy }: Suspect, delayMs: number, nowMs: number): number {
    // A peer that is off cannot race
    if (endedBy !== null) return 0;
    if (leftMs > 0) this.postpone(nowMs);
    const beginsInMs = leftMs > 0 ? Math.max(leftMs, this.#fromMs - nowMs) : this.#fromMs - nowMs;
    return Math.max(beginsInMs + delayMs, 0);
  }
}
