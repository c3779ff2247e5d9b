/**
 * A process in virtual time. What it waits for happens while it lives, and late when it stood still
 * meanwhile: a machine that was paused, or a process that was stopped, goes on as if nothing had
 * happened.
 */
import type { Prng, Time, Timers } from "@quorate/core";
import type { MachineClock } from "../world/machine-clock.ts";

/** Messages that the buffers hold for a process that stands still. More are lost. */
const BACKLOG_MAX = 2_000;

export class Process {
  readonly #clock: MachineClock;
  #isAlive = true;
  /** What is due, in order; null while it runs. */
  #due: (() => void)[] | null = null;
  #messages = 0;

  constructor(clock: MachineClock) {
    this.#clock = clock;
  }

  get isAlive(): boolean {
    return this.#isAlive;
  }

  get standsStill(): boolean {
    return this.#due !== null || this.#clock.isPaused;
  }

  after(delayMs: number, act: () => void): void {
    this.#clock.after(delayMs, () => this.do(act));
  }

  /**
   * Its clocks. What repeats begins at a moment of its own, and what came too late is not made up
   * for.
   */
  timers(time: () => Time, prng: Prng): Timers {
    return {
      nowMs: () => time().nowMs,
      wallMs: () => time().wallMs,
      after: (delayMs, act) => {
        let isCancelled = false;
        this.after(delayMs, () => void (isCancelled || act()));
        return () => void (isCancelled = true);
      },
      every: (periodMs, act) => {
        let isCancelled = false;
        const next = (): void => {
          if (isCancelled) return;
          act();
          this.after(periodMs, next);
        };
        this.after(prng.below(periodMs), next);
        return () => void (isCancelled = true);
      },
    };
  }

  do(act: () => void): void {
    if (!this.#isAlive) return;
    if (this.#clock.isPaused) this.#clock.whenRunning(() => this.do(act));
    else if (this.#due === null) act();
    else this.#due.push(act);
  }

  /** Something arrives from outside. */
  receive(act: () => void): void {
    if (this.#due !== null && this.#messages >= BACKLOG_MAX) return;
    if (this.#due !== null) this.#messages += 1;
    this.do(act);
  }

  standStill(): void {
    if (this.#isAlive) this.#due ??= [];
  }

  goOn(): void {
    const due = this.#due ?? [];
    this.#due = null;
    this.#messages = 0;
    for (const act of due) this.do(act);
  }

  end(): void {
    this.#isAlive = false;
  }
}
