/** A periodic check without a timer, so that it never wakes an idle node. */
import type { Clock } from "@quorate/runtime";

export class LazyPoll {
  readonly #clock: Pick<Clock, "nowMs">;
  readonly #check: () => Promise<number>;
  #dueAtMs: number;

  /** `check` resolves with the pause before the next check, and must not reject. */
  constructor(clock: Pick<Clock, "nowMs">, check: () => Promise<number>, firstPauseMs = 0) {
    this.#clock = clock;
    this.#check = check;
    this.#dueAtMs = clock.nowMs() + firstPauseMs;
  }

  /** Starts the check if it is due, and not running. */
  runIfDue(): void {
    if (this.#clock.nowMs() < this.#dueAtMs) return;
    this.#dueAtMs = Number.POSITIVE_INFINITY;
    void this.#check().then((pauseMs) => (this.#dueAtMs = this.#clock.nowMs() + pauseMs));
  }
}
