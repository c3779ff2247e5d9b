import type { MonotonicMs } from "./ids.ts";
import type { Timers } from "./io-interfaces.ts";

/** Added to each delay, because a timer that fires slightly early would have to be set again. */
const SLACK_MS = 1;

/**
 * A timer that wakes a service's state machine. After each step, the state machine sets the time of
 * its next wake-up.
 */
export class WakeTimer {
  readonly #timers: Timers;
  readonly #onWake: () => void;
  #atMs: MonotonicMs | null = null;
  #cancel = (): void => {};

  constructor(timers: Timers, onWake: () => void) {
    this.#timers = timers;
    this.#onWake = onWake;
  }

  /** Sets the wake-up time, replacing the previous time. Null cancels the wake-up. */
  set(atMs: MonotonicMs | null): void {
    if (atMs === this.#atMs) return;
    this.stop();
    this.#atMs = atMs;
    if (atMs === null) return;
    const delayMs = Math.max(0, atMs - this.#timers.nowMs()) + SLACK_MS;
    this.#cancel = this.#timers.after(delayMs, () => {
      this.#atMs = null;
      this.#onWake();
    });
  }

  stop(): void {
    this.#cancel();
    this.#atMs = null;
  }
}
