/**
 * The log of one member: what it holds, how far it is committed, and what was handed out to be
 * stored or applied. Indexes count from 1; index 0 stands for "before the first entry" and has term
 * 0. Entries up to `start` are forgotten: a snapshot has what they made. Invariants: no gap;
 * `start` <= `applied` <= `commit` <= `lastIndex`; a committed entry is never replaced; terms never
 * decrease. All access is by index: where an entry lies in memory is known here only.
 */
import { type LogIndex, assert } from "@quorate/core";
import type { Entry, LogPosition } from "./types.ts";

const BEGINNING: LogPosition = { index: 0, term: 0 };

export class RaftLog {
  #entries: Entry[];
  #start: LogPosition;
  #commit: LogIndex;
  /** Entries up to here were handed out by `takeUnstored`, or came from the store. */
  #stored: LogIndex;
  /** Entries up to here were handed out by `takeCommitted`. */
  #applied: LogIndex = 0;

  /**
   * `commit` is what the store said: those entries after the snapshot are handed out again by the
   * first `takeCommitted`. A commit index need not be durable, but what a snapshot holds was
   * committed.
   */
  constructor(entries: readonly Entry[], commit: LogIndex, snapshot: LogPosition = BEGINNING) {
    const [first] = entries;
    const overlaps = first !== undefined && first.index <= snapshot.index;
    this.#start = overlaps ? { index: first.index, term: first.term } : snapshot;
    this.#entries = overlaps ? entries.slice(1) : [...entries];
    this.#applied = snapshot.index;
    this.#commit = Math.max(commit, snapshot.index);
    this.#stored = this.lastIndex;
    this.#check(snapshot);
  }

  #check(snapshot: LogPosition): void {
    let { index, term } = this.#start;
    for (const entry of this.#entries) {
      const follows = entry.index === index + 1 && entry.term >= term;
      assert(follows, `stored log is broken at index ${entry.index}`);
      ({ index, term } = entry);
    }
    const fits = this.termAt(snapshot.index) === snapshot.term;
    assert(fits, `stored snapshot of index ${snapshot.index} is not of the stored log`);
    assert(
      this.#commit <= index,
      `stored commit ${this.#commit} is beyond the stored log (${index})`,
    );
  }

  /** The last entry that is forgotten; index 0 while none is. */
  get start(): LogPosition {
    return this.#start;
  }

  get lastIndex(): LogIndex {
    return this.#start.index + this.#entries.length;
  }

  get lastTerm(): number {
    return this.#entries.at(-1)?.term ?? this.#start.term;
  }

  get commit(): LogIndex {
    return this.#commit;
  }

  get applied(): LogIndex {
    return this.#applied;
  }

  /** Null for an index that the log does not hold. */
  entry(index: LogIndex): Entry | null {
    return this.#entries[index - this.#start.index - 1] ?? null;
  }

  /** Null for an index beyond the end, and for one that is forgotten, but for the last of these. */
  termAt(index: LogIndex): number | null {
    return index === this.#start.index ? this.#start.term : (this.entry(index)?.term ?? null);
  }

  /** Whether this log has that entry, forgotten or not: a committed one is the same everywhere. */
  holds({ index, term }: LogPosition): boolean {
    return index <= this.#commit || this.termAt(index) === term;
  }

  /**
   * Whether a log that ends at (`lastIndex`, `lastTerm`) holds at least what this one does (Raft
   * paper 5.4.1).
   */
  isCoveredBy(last: { readonly lastIndex: LogIndex; readonly lastTerm: number }): boolean {
    return (
      last.lastTerm > this.lastTerm ||
      (last.lastTerm === this.lastTerm && last.lastIndex >= this.lastIndex)
    );
  }

  /** A leader's own entry. */
  append(term: number, data: Uint8Array): void {
    this.#entries.push({ index: this.lastIndex + 1, term, data });
  }

  /**
   * Takes what a leader sent after (`prevIndex`, `prevTerm`). False, and nothing changed, when this
   * log does not hold that entry. Entries it holds already stay; from the first that differs on,
   * the rest is replaced. An older, shorter message therefore never shortens the log. What is
   * forgotten here was committed, so it is the leader's too.
   */
  accept(prevIndex: LogIndex, prevTerm: number, entries: readonly Entry[]): boolean {
    if (prevIndex >= this.#start.index && this.termAt(prevIndex) !== prevTerm) return false;
    for (const [offset, entry] of entries.entries()) {
      assert(entry.index === prevIndex + 1 + offset, `append has a gap at index ${entry.index}`);
      if (entry.index <= this.#start.index) continue;
      const held = this.termAt(entry.index);
      if (held === entry.term) continue;
      if (held !== null) this.#truncateFrom(entry.index);
      this.#entries.push(entry);
    }
    return true;
  }

  /**
   * Where a leader should go on after `accept` refused (`prevIndex`, `prevTerm`): the last index
   * below it whose term is not newer than `prevTerm`. Whole terms that the leader cannot share are
   * passed over in one answer.
   */
  hintBelow(prevIndex: LogIndex, prevTerm: number): LogIndex {
    let index = Math.min(prevIndex - 1, this.lastIndex);
    while (index > this.#commit && (this.entry(index)?.term ?? 0) > prevTerm) index -= 1;
    return index;
  }

  /** Never goes back. */
  commitTo(index: LogIndex): void {
    assert(index <= this.lastIndex, `commit ${index} is beyond the log (${this.lastIndex})`);
    this.#commit = Math.max(this.#commit, index);
  }

  /**
   * Entries from `from` on: at most `countMax`, at most `bytesMax` of data, but one at least if
   * there is any.
   */
  read(
    from: LogIndex,
    limits: { readonly countMax: number; readonly bytesMax: number },
  ): readonly Entry[] {
    const end = Math.min(this.lastIndex, from - 1 + limits.countMax);
    const read: Entry[] = [];
    let bytes = 0;
    for (let index = from; index <= end; index += 1) {
      const entry = this.entry(index);
      assert(entry !== null, `log has a gap at index ${index}`);
      bytes += entry.data.length;
      if (bytes > limits.bytesMax && read.length > 0) break;
      read.push(entry);
    }
    return read;
  }

  /**
   * What must be stored since the last call; it replaces the stored log from its first index on.
   */
  takeUnstored(): readonly Entry[] {
    const taken = this.#entries.slice(this.#stored - this.#start.index);
    this.#stored = this.lastIndex;
    return taken;
  }

  /** What was committed since the last call. */
  takeCommitted(): readonly Entry[] {
    const { index } = this.#start;
    const taken = this.#entries.slice(this.#applied - index, this.#commit - index);
    this.#applied = this.#commit;
    return taken;
  }

  /** Forgets the entries up to `index`, which were applied. False when that is done already. */
  forget(index: LogIndex): boolean {
    if (index <= this.#start.index) return false;
    const term = this.termAt(index);
    assert(
      index <= this.#applied && term !== null,
      `entry ${index} is not applied, and is to be forgotten`,
    );
    this.#entries = this.#entries.slice(index - this.#start.index);
    this.#start = { index, term };
    return true;
  }

  /**
   * A snapshot takes the place of the log up to there. What follows stays if the log has that
   * entry, is to be stored again, and if it was applied, to be applied again. Else nothing here
   * follows it.
   */
  restart(at: LogPosition): void {
    assert(
      at.index >= this.#start.index,
      `the log has forgotten entry ${at.index}, and is to begin there`,
    );
    this.#entries = this.holds(at) ? this.#entries.slice(at.index - this.#start.index) : [];
    this.#start = { index: at.index, term: at.term };
    this.#commit = Math.max(this.#commit, at.index);
    this.#stored = at.index;
    this.#applied = at.index;
  }

  #truncateFrom(index: LogIndex): void {
    assert(
      index > this.#commit,
      `entry ${index} is committed (${this.#commit}) and would be replaced`,
    );
    this.#entries.length = index - 1 - this.#start.index;
    this.#stored = Math.min(this.#stored, index - 1);
  }
}
