/**
 * Detects membership reports that queued up while this process was paused, for example during a
 * snapshot or migration of the virtual machine. Such reports are out of date, so the DC does not
 * use them to judge any node.
 */
import type { MonotonicMs } from "@quorate/core";

/**
 * A gap between engine steps that is longer than this counts as a pause. Even a busy process that
 * takes over a large cluster has shorter gaps.
 */
const GAP_MS = 2_000;
/** The time allowed for reading all queued membership reports after a pause. */
const SETTLE_MS = 100;
/**
 * After this many consecutive pauses, membership reports are trusted again, so that a process that
 * is always slow can still act.
 */
const GAPS_MAX = 8;

export class StaleReports {
  #steppedAtMs: MonotonicMs | null = null;
  #countsFromMs: MonotonicMs = Number.NEGATIVE_INFINITY;
  #reportedAtMs: MonotonicMs = Number.NEGATIVE_INFINITY;
  #gaps = 0;

  /** Call before handling any input. */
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

  get reportedAtMs(): MonotonicMs {
    return this.#reportedAtMs;
  }

  /** True if the newest report may predate the last pause. */
  get isLatestStale(): boolean {
    return this.#reportedAtMs < this.#countsFromMs;
  }
}
