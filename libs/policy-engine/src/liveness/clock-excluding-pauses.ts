/**
 * A clock that advances only while this process runs. A paused or blocked process receives no
 * messages, so the paused time must not count as a peer's silence or as time without quorum.
 */
import type { MonotonicMs } from "@quorate/core";

/**
 * A gap between two engine steps that is longer than this means that the process was not running.
 */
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
