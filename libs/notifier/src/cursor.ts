/**
 * Commits a recipient's cursor (its position in the outbox of events) to the Raft log, at most once
 * per interval.
 */
import type { MonotonicMs } from "@quorate/core";
import { type Position, comparePositions } from "./outbox-position.ts";

/**
 * Commits a recipient's cursor to the Raft log. The caller then passes in a `committed` input with
 * the same position.
 */
export interface CommitEffect {
  readonly kind: "commitCursor";
  readonly recipient: string;
  readonly position: Position;
}

/**
 * The retry delay for failed commits doubles at most this many times. Commits keep failing while
 * there is no quorum.
 */
const DOUBLED_MAX = 6;

export class Cursor {
  readonly #name: string;
  readonly #intervalMs: number;
  #committed: Position;
  #committing: Position | null = null;
  #nextAtMs: MonotonicMs;
  #isHurried = false;
  /** Number of consecutive failed commits. */
  #failures = 0;

  constructor(options: {
    readonly name: string;
    readonly position: Position;
    readonly intervalMs: number;
    /** Earliest time of the first commit. */
    readonly fromMs?: MonotonicMs;
  }) {
    this.#name = options.name;
    this.#nextAtMs = options.fromMs ?? 0;
    this.#committed = options.position;
    this.#intervalMs = options.intervalMs;
  }

  /** Returns a commit for the recipient's current position `done`, if one is due. */
  advance(done: Position, nowMs: MonotonicMs): readonly CommitEffect[] {
    if (!this.#owes(done) || nowMs < this.#nextAtMs) return [];
    this.#committing = done;
    return [{ kind: "commitCursor", recipient: this.#name, position: done }];
  }

  committed(position: Position, ok: boolean, nowMs: MonotonicMs): void {
    if (this.#committing === null || comparePositions(position, this.#committing) !== 0) return;
    if (ok) this.#committed = position;
    this.#committing = null;
    this.#failures = ok ? 0 : Math.min(DOUBLED_MAX, this.#failures + 1);
    const pauseMs = this.#intervalMs * 2 ** Math.max(0, this.#failures - 1);
    this.#nextAtMs = this.#isHurried && ok ? 0 : nowMs + pauseMs;
  }

  /**
   * From now on, commits each new position at once instead of once per interval. Used at shutdown
   * and handover.
   */
  hurry(): void {
    this.#isHurried = true;
    this.#nextAtMs = 0;
  }

  wakeMs(done: Position): MonotonicMs | null {
    return this.#owes(done) ? this.#nextAtMs : null;
  }

  #owes(done: Position): boolean {
    return this.#committing === null && comparePositions(done, this.#committed) > 0;
  }
}
