import type { MonotonicMs } from "./ids.ts";
import type { Timers } from "./io-interfaces.ts";

/** Extra delay, because a timer that fires slightly early would have to be set again. */
const SLACK_MS = 1;

/**
 * A timer that wakes a service's state machine at the deadline that it requests after each step.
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

  /** Replaces the previous deadline. Null cancels it. */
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
