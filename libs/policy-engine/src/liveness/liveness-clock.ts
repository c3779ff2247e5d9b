/**
 * The policy-engine's only detector of its own pauses. A paused or blocked process receives no
 * messages, so that time must not count against any peer, and the membership reports that queued up
 * meanwhile are out of date.
 */
import type { MonotonicMs } from "@quorate/core";

/** The most that one gap between steps adds to the clock. Idle mode steps only for reports. */
const STEP_MS_MAX = { awake: 500, idle: 1_000 };
/** A longer gap is a pause. Even a busy process that takes over a large cluster has shorter gaps. */
const PAUSE_MS_MIN = 2_000;
/** The time allowed for reading all queued membership reports after a pause. */
const SETTLE_MS = 100;
/** After this many pauses in a row, reports count again, so that a slow process can still act. */
const PAUSES_MAX = 8;
/** Membership reports at least once a second, unless it is down or hangs. */
const REPORT_AGE_MS_MAX = 1_500;

export class LivenessClock {
  #nowMs: MonotonicMs | null = null;
  #reportsCountFromMs: MonotonicMs = Number.NEGATIVE_INFINITY;
  #reportedAtMs: MonotonicMs = Number.NEGATIVE_INFINITY;
  #pauses = 0;

  /** Call first in each step. Returns how long this process has run since the previous step. */
  advance(nowMs: MonotonicMs, isInIdleMode: boolean): number {
    const gapMs = nowMs - (this.#nowMs ?? nowMs);
    this.#nowMs = nowMs;
    if (gapMs > PAUSE_MS_MIN) {
      this.#pauses += 1;
      if (this.#pauses <= PAUSES_MAX) this.#reportsCountFromMs = nowMs + SETTLE_MS;
    } else if (nowMs > this.#reportsCountFromMs + PAUSE_MS_MIN) this.#pauses = 0;
    return Math.min(gapMs, isInIdleMode ? STEP_MS_MAX.idle : STEP_MS_MAX.awake);
  }

  onReport(): void {
    this.#reportedAtMs = this.nowMs;
  }

  get nowMs(): MonotonicMs {
    return this.#nowMs ?? 0;
  }

  get reportedAtMs(): MonotonicMs {
    return this.#reportedAtMs;
  }

  /** True if the newest report may predate the last pause. */
  get isReportStale(): boolean {
    return this.#reportedAtMs < this.#reportsCountFromMs;
  }

  /** True if the newest report shows what membership knows now. */
  get isReportCurrent(): boolean {
    return !this.isReportStale && this.nowMs - this.#reportedAtMs <= REPORT_AGE_MS_MAX;
  }
}
