/**
 * A simulated process in virtual time. The process's callbacks run only while the process is alive.
 * While the process is suspended or its machine is paused, the callbacks are queued to run
 * afterwards.
 */
import type { Prng, Time, Timers } from "@quorate/core";
import type { MachineClock } from "../world/machine-clock.ts";

/**
 * The maximum number of messages buffered for a suspended process. Further messages are dropped.
 */
const BACKLOG_MAX = 2_000;

export class Process {
  readonly #clock: MachineClock;
  #isAlive = true;
  /** The callbacks queued while the process is stopped, or null while it runs. */
  #due: (() => void)[] | null = null;
  #messages = 0;
  #isHung = false;

  constructor(clock: MachineClock) {
    this.#clock = clock;
  }

  get isAlive(): boolean {
    return this.#isAlive;
  }

  get isSuspended(): boolean {
    return this.#due !== null || this.#clock.isPaused;
  }

  after(delayMs: number, act: () => void): void {
    this.#clock.after(delayMs, () => this.do(act));
  }

  /**
   * Returns the process's timers. Periodic timers start at a random phase, and skip missed ticks.
   */
  timers(time: () => Time, prng: Prng): Timers {
    return {
      nowMs: () => time().nowMs,
      wallMs: () => time().wallMs,
      after: (delayMs, act) => {
        let isCancelled = false;
        this.after(delayMs, () => {
          if (!isCancelled) act();
        });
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

  /** Delivers a message from outside, subject to the buffer limit. */
  receive(act: () => void): void {
    if (this.#due !== null && this.#messages >= BACKLOG_MAX) return;
    if (this.#due !== null) this.#messages += 1;
    this.do(act);
  }

  suspend(): void {
    if (this.#isAlive) this.#due ??= [];
  }

  /** Suspends the process for good. */
  hang(): void {
    this.suspend();
    this.#isHung = true;
  }

  get isHung(): boolean {
    return this.#isHung;
  }

  resume(): void {
    if (this.#isHung) return;
    const due = this.#due ?? [];
    this.#due = null;
    this.#messages = 0;
    for (const act of due) this.do(act);
  }

  end(): void {
    this.#isAlive = false;
  }
}
