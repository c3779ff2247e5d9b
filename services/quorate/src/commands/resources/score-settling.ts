/**
 * Tells when the promotion scores have settled after a switchover. Until the monitors have run,
 * they still favour the previous primary. Pure.
 */
import type { PromotionScores } from "@quorate/operations";

/** Lets a monitor that is due run, and write its scores. */
const MONITOR_RUN_MS = 2_000;
/** Scores that follow a replication lag may never stop changing. */
const ROUNDS_MAX = 4;

export class ScoreSettling {
  #firstMs: number | null = null;
  #changedMs = 0;
  #last = "";

  /**
   * True once no score has changed for a round of all monitors. `isBusy`: actions are unfinished.
   */
  isSettled(
    scores: PromotionScores,
    { nowMs, isBusy }: { readonly nowMs: number; readonly isBusy: boolean },
  ): boolean {
    const text = JSON.stringify([...scores.byNode]);
    if (text !== this.#last || isBusy) this.#changedMs = nowMs;
    this.#last = text;
    this.#firstMs ??= nowMs;
    const roundMs = scores.monitorIntervalMsMax + MONITOR_RUN_MS;
    return nowMs - this.#changedMs >= roundMs || nowMs - this.#firstMs >= ROUNDS_MAX * roundMs;
  }
}
