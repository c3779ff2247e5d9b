/**
 * A clock that advances only while this process runs. A paused or blocked process receives no
 * messages, so the paused time must not count as a peer's silence or as time without quorum.
 */
import type { MonotonicMs } from "@quorate/core";

/**
 * A longer gap between two engine steps means that the process was not running. A hibernating
 * engine steps only for membership reports.
 */
export function stepGapMsMax(isHibernating: boolean = false): number {
  return isHibernating ? 1_000 : 500;
}

export class RunningClock {
  #lastMs: MonotonicMs | null = null;
  #runningMs = 0;

  /** The time that this process has run, as of the last `advance`. */
  get runningMs(): number {
    return this.#runningMs;
  }

  advance(nowMs: MonotonicMs, isHibernating: boolean = false): void {
    this.#runningMs += Math.min(nowMs - (this.#lastMs ?? nowMs), stepGapMsMax(isHibernating));
    this.#lastMs = nowMs;
  }
}
