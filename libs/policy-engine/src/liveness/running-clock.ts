/**
 * A clock that advances only while this process runs. A paused or blocked process receives nothing,
 * so that time must not count against a peer or against its own quorum.
 */
import type { MonotonicMs } from "@quorate/core";

/** A longer gap between two steps means that the process did not run. */
const GAP_MS_MAX = 500;

export class RunningClock {
  #lastMs: MonotonicMs | null = null;
  #runningMs = 0;

  /** The time that this process has run, as of the last `advance`. */
  get runningMs(): number {
    return this.#runningMs;
  }

  advance(nowMs: MonotonicMs): void {
    this.#runningMs += Math.min(nowMs - (this.#lastMs ?? nowMs), GAP_MS_MAX);
    this.#lastMs = nowMs;
  }
}
