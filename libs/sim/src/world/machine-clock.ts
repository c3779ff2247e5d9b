/**
 * The monotonic clock and the timers of one machine. While a hypervisor pauses the machine, its
 * clock either keeps running or stops too.
 */
import type { EventQueue } from "./event-queue.ts";

export interface ClockPause {
  readonly lastsMs: number;
  /**
   * If true, the clock stops during the pause, so the machine cannot detect the pause afterwards.
   */
  readonly stopsClock: boolean;
}

export class MachineClock {
  readonly #queue: EventQueue;
  /** The total duration of all pauses, including the full duration of the current pause. */
  #pausedMs = 0;
  /** Sum of the pauses that stopped the clock. */
  #stoppedMs = 0;
  /** How far the clock is behind virtual time once the current pause is over. */
  #behindMs = 0;
  #stoppedAtMs = 0;
  /** The callbacks that became due during the current pause, or null while the machine runs. */
  #due: (() => void)[] | null = null;

  constructor(queue: EventQueue) {
    this.#queue = queue;
  }

  get nowMs(): number {
    return Math.max(this.#stoppedAtMs, this.#queue.nowMs - this.#behindMs);
  }

  get isPaused(): boolean {
    return this.#due !== null;
  }

  /** Calls `act` when this clock has advanced by `delayMs`, even if the machine is paused then. */
  after(delayMs: number, act: () => void): void {
    const stoppedMs = this.#stoppedMs;
    this.#queue.after(delayMs, () => {
      if (this.#stoppedMs === stoppedMs) act();
      else this.after(this.#stoppedMs - stoppedMs, act);
    });
  }

  /** Calls `act` when the machine has run for `workMs`: no work is done during a pause. */
  afterWork(workMs: number, act: () => void): void {
    const pausedMs = this.#pausedMs;
    this.#queue.after(workMs, () => {
      if (this.#pausedMs === pausedMs) this.whenRunning(act);
      else this.afterWork(this.#pausedMs - pausedMs, act);
    });
  }

  whenRunning(act: () => void): void {
    if (this.#due === null) act();
    else this.#due.push(act);
  }

  /** Pauses the machine. The caller must call `resume` after `lastsMs`, or `reset` earlier. */
  pause({ lastsMs, stopsClock }: ClockPause): void {
    this.#due = [];
    this.#pausedMs += lastsMs;
    if (!stopsClock) return;
    this.#stoppedAtMs = this.nowMs;
    this.#stoppedMs += lastsMs;
    this.#behindMs += lastsMs;
  }

  /** Ends the pause. Calls `first`, and then the callbacks that became due during the pause. */
  resume(first: () => void): void {
    const due = this.#due ?? [];
    this.#due = null;
    first();
    for (const act of due) this.whenRunning(act);
  }

  /** Resets the clock after a power loss. */
  reset(): void {
    this.#due = null;
    this.#behindMs = 0;
  }
}
