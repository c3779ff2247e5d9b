import type { MonotonicMs } from "./ids.ts";
import type { Timers } from "./ports.ts";

/** A timer that fires a little early would only be set again. */
const SLACK_MS = 1;

/** Calls a core again at the time that it names after each step. */
export class WakeTimer {
  readonly #timers: Timers;
  readonly #onWake: () => void;
  #atMs: MonotonicMs | null = null;
  #cancel = (): void => {};

  constructor(timers: Timers, onWake: () => void) {
    this.#timers = timers;
    this.#onWake = onWake;
  }

  /** Takes the place of the time before; null: not at all. */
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
