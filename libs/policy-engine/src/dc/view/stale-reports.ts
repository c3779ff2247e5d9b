/**
 * After this process stood still, as a whole machine does while it is saved or moved, reports of
 * membership have waited for it. They say who was silent then, and no node is judged by them.
 */
import type { MonotonicMs } from "@quorate/core";

/** Longer than a busy process takes for one step, also as it takes over a large cluster. */
const GAP_MS = 2_000;
/** By then everything that waited has been read. */
const SETTLE_MS = 100;
/**
 * After so many gaps in a row news counts at once: a process that is late for ever must decide too.
 */
const GAPS_MAX = 8;

export class StaleReports {
  #steppedAtMs: MonotonicMs | null = null;
  #countsFromMs: MonotonicMs = Number.NEGATIVE_INFINITY;
  #reportedAtMs: MonotonicMs = Number.NEGATIVE_INFINITY;
  #gaps = 0;

  /** Before anything else that happens. */
  step(nowMs: MonotonicMs): void {
    const gapMs = nowMs - (this.#steppedAtMs ?? nowMs);
    this.#steppedAtMs = nowMs;
    if (gapMs > GAP_MS) {
      this.#gaps += 1;
      if (this.#gaps <= GAPS_MAX) this.#countsFromMs = nowMs + SETTLE_MS;
    } else if (nowMs > this.#countsFromMs + GAP_MS) this.#gaps = 0;
  }

  onReport(nowMs: MonotonicMs): void {
    this.#reportedAtMs = nowMs;
  }

  /** The newest report may be from before. */
  get isLatestStale(): boolean {
    return this.#reportedAtMs < this.#countsFromMs;
  }
}
