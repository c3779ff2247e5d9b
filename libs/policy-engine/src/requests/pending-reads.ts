/**
 * Clients that want to read what the whole cluster had acknowledged when they asked. One question
 * to the leader serves all that wait; it is asked again while no answer comes.
 */
import type { LogIndex, MonotonicMs } from "@quorate/core";
import type { ReadIndex } from "@quorate/raft";

const ASKED_AGAIN_MS = 500;

interface Reader {
  readonly requestId: string;
  readonly untilMs: MonotonicMs;
  /** The first question whose answer counts for it; those of later ones do, too. */
  question: number | null;
  /** It may read when this entry is applied. */
  index: LogIndex | null;
}

export class PendingReads {
  readonly #timeoutMs: number;
  #readers: Reader[] = [];
  #question: number;
  #askedAtMs = Number.NEGATIVE_INFINITY;

  /**
   * `firstQuestion`: another one in each life of this node. The leader may still answer a question
   * of the life before, which says nothing of what was acknowledged since.
   */
  constructor(timeoutMs: number, firstQuestion = 0) {
    this.#timeoutMs = timeoutMs;
    this.#question = firstQuestion;
  }

  add(requestId: string, nowMs: MonotonicMs): void {
    const untilMs = nowMs + this.#timeoutMs;
    this.#readers.push({ requestId, untilMs, question: null, index: null });
  }

  /** What is to be asked now; null: nothing, or the last question may still be answered. */
  due(nowMs: MonotonicMs): number | null {
    const waiting = this.#readers.filter(({ index }) => index === null);
    const isAsked = waiting.some(({ question }) => question !== null);
    if (waiting.length === 0 || (isAsked && nowMs - this.#askedAtMs < ASKED_AGAIN_MS)) return null;
    this.#question += 1;
    this.#askedAtMs = nowMs;
    for (const reader of waiting) reader.question ??= this.#question;
    return this.#question;
  }

  answered({ id, index }: ReadIndex): void {
    if (id > this.#question) return; // of the life before
    for (const reader of this.#readers) {
      if (reader.question !== null && reader.question <= id) reader.index ??= index;
    }
  }

  /** They may read now; they wait no more. */
  ready(applied: LogIndex): readonly string[] {
    return this.#take(({ index }) => index !== null && index <= applied);
  }

  /** Gives up who waited too long. */
  expire(nowMs: MonotonicMs): readonly string[] {
    return this.#take(({ untilMs }) => nowMs > untilMs);
  }

  #take(isTaken: (reader: Reader) => boolean): readonly string[] {
    const taken = this.#readers.filter(isTaken);
    if (taken.length > 0) this.#readers = this.#readers.filter((reader) => !taken.includes(reader));
    return taken.map(({ requestId }) => requestId);
  }
}
