/**
 * The delay with which one of two nodes lets its peer win a fence race. It is no hold: it begins at
 * the deadline of the peer's record, and again after each setback. All times are those of the
 * records (liveness.ts). Source: docs/adr/0029-two-nodes.md, rule 3.
 */
import type { MonotonicMs } from "@quorate/core";
import type { Blackout } from "../dc/fencing/fence-operation.ts";
import type { Suspect } from "../liveness/liveness.ts";
import type { SecondRound } from "./race-turn.ts";

export interface Turn {
  readonly delayMs: number;
  readonly secondRound: SecondRound | null;
}

export class RaceDelay {
  /** The rounds count from this time. Unlike the delay, they do not move with a setback. */
  #raceFromMs = Number.NEGATIVE_INFINITY;
  #fromMs = Number.NEGATIVE_INFINITY;

  /** Lets the whole race begin no earlier than `atMs`, for a reason that the peer has too. */
  postponeRace(atMs: number): void {
    this.#raceFromMs = Math.max(this.#raceFromMs, atMs);
    this.postpone(atMs);
  }

  /** Lets the delay begin no earlier than `atMs`. */
  postpone(atMs: number): void {
    this.#fromMs = Math.max(this.#fromMs, atMs);
  }

  /** Returns the time until the peer may be fenced. Call in every step of the wait. */
  leftMs({ leftMs, endedBy }: Suspect, { delayMs, secondRound }: Turn, nowMs: number): number {
    // A peer that is off cannot race
    if (endedBy !== null) return 0;
    if (leftMs > 0) this.postponeRace(nowMs);
    const raceInMs = leftMs > 0 ? leftMs : this.#raceFromMs - nowMs;
    const turnInMs = Math.max(raceInMs, this.#fromMs - nowMs) + delayMs;
    // A node that is overdue, because a query is slow, fences now at the earliest
    const dueInMs = Math.max(turnInMs, 0);
    if (secondRound === null || dueInMs <= raceInMs + secondRound.firstEndsMs) return dueInMs;
    return Math.max(dueInMs, raceInMs + secondRound.turnMs);
  }

  /**
   * Returns the time between this node's two turns, on the clock of a fencing that begins at
   * `beginsAtMs`. Returns null if the second turn has come.
   */
  blackout({ secondRound }: Turn, nowMs: number, beginsAtMs: MonotonicMs): Blackout | null {
    if (secondRound === null || nowMs >= this.#raceFromMs + secondRound.turnMs) return null;
    const raceAtMs = beginsAtMs + this.#raceFromMs - nowMs;
    return { fromMs: raceAtMs + secondRound.firstEndsMs, untilMs: raceAtMs + secondRound.turnMs };
  }
}
