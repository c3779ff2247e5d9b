/**
 * Runs the tasks that follow the engine's state, several times a second. At rest that state does
 * not change, so the tasks have no timer, and run when membership reports.
 * Source: docs/adr/0033-idle-mode.md.
 */
import { Ticker, type Timers } from "@quorate/core";

const PERIOD_MS = 250;

export class Housekeeping {
  readonly #tasks = new Set<() => void>();
  readonly #ticker: Ticker;
  #isResting = false;

  constructor(timers: Pick<Timers, "every">) {
    this.#ticker = new Ticker(timers, () => this.run());
  }

  /** Returns a function that removes the task. */
  add(task: () => void): () => void {
    this.#tasks.add(task);
    this.#planTicks();
    return () => {
      this.#tasks.delete(task);
      this.#planTicks();
    };
  }

  setResting(isResting: boolean): void {
    this.#isResting = isResting;
    this.#planTicks();
  }

  onReport(): void {
    if (this.#isResting) this.run();
  }

  /** Runs the tasks now, for a change that must not wait for the next period. */
  run(): void {
    for (const task of this.#tasks) task();
  }

  #planTicks(): void {
    const needsTimer = !this.#isResting && this.#tasks.size > 0;
    if (needsTimer === this.#ticker.isRunning) return;
    if (needsTimer) this.#ticker.start(PERIOD_MS);
    else this.#ticker.stop();
  }
}
