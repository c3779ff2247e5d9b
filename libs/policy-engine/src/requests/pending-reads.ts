/**
 * Tracks linearizable reads. One read-index query to the leader serves all waiting reads, and is
 * repeated until the leader answers.
 */
import type { LogIndex, MonotonicMs } from "@quorate/core";
import type { ReadIndex } from "@quorate/raft";

const ASKED_AGAIN_MS = 500;

interface Reader {
  readonly requestId: string;
  readonly untilMs: MonotonicMs;
  /**
   * The id of the first read-index query sent after this read arrived. The reply to that query, or
   * to any later query, serves the read.
   */
  queryId: number | null;
  /**
   * The read may proceed once the log entry with this index is applied. Null until the leader has
   * replied.
   */
  index: LogIndex | null;
}

export class PendingReads {
  readonly #timeoutMs: number;
  #readers: Reader[] = [];
  #queryId: number;
  #askedAtMs = Number.NEGATIVE_INFINITY;

  /**
   * `firstQueryId` must differ after each restart. The leader may still answer a query from the
   * previous process, and the index in that reply could be older than the latest commit.
   */
  constructor(timeoutMs: number, firstQueryId = 0) {
    this.#timeoutMs = timeoutMs;
    this.#queryId = firstQueryId;
  }

  get size(): number {
    return this.#readers.length;
  }

  add(requestId: string, nowMs: MonotonicMs): void {
    const untilMs = nowMs + this.#timeoutMs;
    this.#readers.push({ requestId, untilMs, queryId: null, index: null });
  }

  /** Returns the id of a query to send, or null if none is needed yet. */
  due(nowMs: MonotonicMs): number | null {
    const waiting = this.#readers.filter(({ index }) => index === null);
    const isAsked = waiting.some(({ queryId }) => queryId !== null);
    if (waiting.length === 0 || (isAsked && nowMs - this.#askedAtMs < ASKED_AGAIN_MS)) return null;
    this.#queryId += 1;
    this.#askedAtMs = nowMs;
    for (const reader of waiting) reader.queryId ??= this.#queryId;
    return this.#queryId;
  }

  answered({ id, index }: ReadIndex): void {
    if (id > this.#queryId) return; // the reply is to a query from a previous process
    for (const reader of this.#readers) {
      if (reader.queryId !== null && reader.queryId <= id) reader.index ??= index;
    }
  }

  /** Removes and returns the reads that may now proceed. */
  ready(applied: LogIndex): readonly string[] {
    return this.#take(({ index }) => index !== null && index <= applied);
  }

  /** Removes and returns the reads that have timed out. */
  expire(nowMs: MonotonicMs): readonly string[] {
    return this.#take(({ untilMs }) => nowMs > untilMs);
  }

  #take(isTaken: (reader: Reader) => boolean): readonly string[] {
    const taken = this.#readers.filter(isTaken);
    if (taken.length > 0) this.#readers = this.#readers.filter((reader) => !taken.includes(reader));
    return taken.map(({ requestId }) => requestId);
  }
}
