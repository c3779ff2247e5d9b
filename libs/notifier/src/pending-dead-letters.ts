/**
 * Dead letters (records of undeliverable events) that are not yet committed to the Raft log.
 * Delivery of other events continues, but the recipient's cursor stays before the undeliverable
 * events, so that a notifier that takes over would retry those events.
 */
import type { MonotonicMs } from "@quorate/core";
import type { Alarm } from "./delivery-problem-events.ts";
import { type Position, comparePositions } from "./outbox-position.ts";

/**
 * Writes a dead letter to the Raft log. The caller then passes in a `recorded` input with the same
 * letter id.
 */
export interface LetterEffect {
  readonly kind: "keepLetter";
  readonly recipient: string;
  readonly letterId: number;
  readonly alarm: Alarm;
}

interface Letter {
  readonly effect: LetterEffect;
  /**
   * The outbox position just before the undeliverable event. The recipient's cursor may not pass
   * this position until the dead letter is committed.
   */
  readonly after: Position;
  /** Time of the next write attempt. Infinite while a write is in progress. */
  dueAtMs: MonotonicMs;
}

/** Retry delay for a failed write, for example while there is no quorum. */
const AGAIN_MS = 2_000;
/** Delivery pauses while this many dead letters are uncommitted. */
const LETTERS_MAX = 100;

export class PendingDeadLetters {
  /** The uncommitted dead letters, in the order of their events in the outbox. */
  #letters: readonly Letter[] = [];

  /** Adds a dead letter. Until it is committed, the recipient's cursor may not pass `after`. */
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

  /** Returns the writes that are due for a retry. */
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

  /**
   * Returns the position up to which the cursor may be committed: `done`, or the position before
   * the first uncommitted dead letter if that is earlier.
   */
  settled(done: Position): Position {
    const [first] = this.#letters;
    if (first === undefined || comparePositions(first.after, done) > 0) return done;
    return first.after;
  }
}
