import type { Timers } from "./io-interfaces.ts";

/** A periodic timer whose period can change. It does not run before `start` or after `stop`. */
export class Ticker {
  readonly #timers: Pick<Timers, "every">;
  readonly #onTick: () => void;
  #periodMs: number | null = null;
  #cancel = (): void => {};

  constructor(timers: Pick<Timers, "every">, onTick: () => void) {
    this.#timers = timers;
    this.#onTick = onTick;
  }

  get isRunning(): boolean {
    return this.#periodMs !== null;
  }

  start(periodMs: number): void {
    this.#cancel();
    this.#periodMs = periodMs;
    this.#cancel = this.#timers.every(periodMs, this.#onTick);
  }

  setPeriod(periodMs: number): void {
    if (this.isRunning && periodMs !== this.#periodMs) this.start(periodMs);
  }

  stop(): void {
    this.#cancel();
    this.#periodMs = null;
  }
}
