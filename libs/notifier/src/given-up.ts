/**
 * Events that a recipient will not take, until the log keeps them as dead letters. Others go on
 * meanwhile, but the cursor does not pass them: whoever delivers next tries them again.
 */
import type { MonotonicMs } from "@quorate/core";
import type { Alarm } from "./alarm.ts";
import { type Position, comparePositions } from "./position.ts";

/** Answered by `recorded` with the same id. */
export interface LetterEffect {
  readonly kind: "keepLetter";
  readonly recipient: string;
  readonly letterId: number;
  readonly alarm: Alarm;
}

interface Letter {
  readonly effect: LetterEffect;
  /** Everything up to here was settled before it. */
  readonly after: Position;
  /** Infinite while it is under way. */
  dueAtMs: MonotonicMs;
}

/** Without a quorum nothing is kept. */
const AGAIN_MS = 2_000;
/** More of them at once, and nothing is delivered until some are kept. */
const LETTERS_MAX = 100;

export class GivenUp {
  /** In the order of the outbox. */
  #letters: readonly Letter[] = [];

  /** `after`: everything up to there is settled. */
  add(effect: LetterEffect, after: Position): LetterEffect {
    this.#letters = [...this.#letters, { effect, after, dueAtMs: Number.POSITIVE_INFINITY }];
    return effect;
  }

  recorded(letterId: number, ok: boolean, nowMs: MonotonicMs): void {
    const letter = this.#letters.find(({ effect }) => effect.letterId === letterId);
    if (letter === undefined) return;
    if (ok) this.#letters = this.#letters.filter((one) => one !== letter);
    else letter.dueAtMs = nowMs + AGAIN_MS;
  }

  /** Those that are to be asked for again. */
  advance(nowMs: MonotonicMs): readonly LetterEffect[] {
    const due = this.#letters.filter(({ dueAtMs }) => dueAtMs <= nowMs);
    for (const letter of due) letter.dueAtMs = Number.POSITIVE_INFINITY;
    return due.map(({ effect }) => effect);
  }

  nextWakeMs(): MonotonicMs | null {
    const wakeMs = Math.min(...this.#letters.map(({ dueAtMs }) => dueAtMs));
    return Number.isFinite(wakeMs) ? wakeMs : null;
  }

  get isFull(): boolean {
    return this.#letters.length >= LETTERS_MAX;
  }

  /** How far the cursor may go, of what is settled otherwise. */
  settled(done: Position): Position {
    const [first] = this.#letters;
    if (first === undefined || comparePositions(first.after, done) > 0) return done;
    return first.after;
  }
}
