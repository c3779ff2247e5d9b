/**
 * A member's in-memory Raft log. It tracks the commit index and which entries have been handed out
 * for storing or applying. Indexes start at 1; index 0 means "before the first entry" and has a
 * term of zero. Entries up to `start` have been compacted into a snapshot.
 *
 * Invariants: there are no gaps; `start` <= `applied` <= `commit` <= `lastIndex`; a committed entry
 * is never replaced; terms never decrease. Callers use log indexes only; array offsets are private
 * to this file.
 */
import { type LogIndex, assert } from "@quorate/core";
import type { Entry, LogPosition } from "./types.ts";

const BEGINNING: LogPosition = { index: 0, term: 0 };

export class RaftLog {
  #entries: Entry[];
  #start: LogPosition;
  #commit: LogIndex;
  /** Last index that `takeUnstored` has returned, or that was loaded from the store. */
  #stored: LogIndex;
  /** Last index that `takeCommitted` has returned. */
  #applied: LogIndex = 0;

  /**
   * `commit` is the commit index read from disk. If it is below the snapshot's index, the
   * snapshot's index is used instead. The first `takeCommitted` call returns all committed entries
   * after the snapshot, so that the caller can replay them.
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
    assert(fits, `stored snapshot of index ${snapshot.index} does not match the stored log`);
    assert(
      this.#commit <= index,
      `stored commit ${this.#commit} is beyond the stored log (${index})`,
    );
  }

  /** The position of the last compacted entry; its index is 0 if nothing has been compacted. */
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

  /** Returns the entry at `index`, or null if the log does not hold it. */
  entry(index: LogIndex): Entry | null {
    return this.#entries[index - this.#start.index - 1] ?? null;
  }

  /** Returns null for an index beyond the end or before `start`. */
  termAt(index: LogIndex): number | null {
    return index === this.#start.index ? this.#start.term : (this.entry(index)?.term ?? null);
  }

  /**
   * True if the log has this entry, or had it before compaction. A committed index always matches,
   * since committed entries are the same on all members.
   */
  holds({ index, term }: LogPosition): boolean {
    return index <= this.#commit || this.termAt(index) === term;
  }

  /**
   * True if a log ending at (`lastIndex`, `lastTerm`) is at least as up to date as this one (Raft
   * paper 5.4.1).
   */
  isCoveredBy(last: { readonly lastIndex: LogIndex; readonly lastTerm: number }): boolean {
    return (
      last.lastTerm > this.lastTerm ||
      (last.lastTerm === this.lastTerm && last.lastIndex >= this.lastIndex)
    );
  }

  /** Appends a new entry on the leader. */
  append(term: number, data: Uint8Array): void {
    this.#entries.push({ index: this.lastIndex + 1, term, data });
  }

  /**
   * Appends the leader's entries after (`prevIndex`, `prevTerm`). Returns false, changing nothing,
   * if this log has no entry with that index and term. Matching entries are kept and the log is
   * truncated only at the first conflict, so a delayed message with fewer entries never shortens
   * the log. Compacted entries were committed, so they always match.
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
   * Returns the index from which the leader should retry after `accept` rejected (`prevIndex`,
   * `prevTerm`): the highest index below `prevIndex` whose term is at most `prevTerm`. The leader
   * thus skips whole conflicting terms in one round trip.
   */
  hintBelow(prevIndex: LogIndex, prevTerm: number): LogIndex {
    let index = Math.min(prevIndex - 1, this.lastIndex);
    while (index > this.#commit && (this.entry(index)?.term ?? 0) > prevTerm) index -= 1;
    return index;
  }

  /** Advances the commit index; it never decreases. */
  commitTo(index: LogIndex): void {
    assert(index <= this.lastIndex, `commit ${index} is beyond the log (${this.lastIndex})`);
    this.#commit = Math.max(this.#commit, index);
  }

  /**
   * Returns entries starting at `from`, limited to `countMax` entries and `bytesMax` bytes of data.
   * The first entry may exceed the byte limit.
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
   * Returns the entries added or replaced since the last call. The caller must overwrite the stored
   * log with them, starting at the index of the first returned entry.
   */
  takeUnstored(): readonly Entry[] {
    const taken = this.#entries.slice(this.#stored - this.#start.index);
    this.#stored = this.lastIndex;
    return taken;
  }

  /** Returns the entries committed since the last call. */
  takeCommitted(): readonly Entry[] {
    const { index } = this.#start;
    const taken = this.#entries.slice(this.#applied - index, this.#commit - index);
    this.#applied = this.#commit;
    return taken;
  }

  /** Discards the applied entries up to `index`. Returns false if they are already compacted. */
  forget(index: LogIndex): boolean {
    if (index <= this.#start.index) return false;
    const term = this.termAt(index);
    assert(
      index <= this.#applied && term !== null,
      `cannot compact entry ${index}: it has not been applied`,
    );
    this.#entries = this.#entries.slice(index - this.#start.index);
    this.#start = { index, term };
    return true;
  }

  /**
   * Replaces the log up to `at` with a snapshot. If the log has the entry at `at`, later entries
   * are kept, and are stored and applied again. Otherwise they are discarded.
   */
  restart(at: LogPosition): void {
    assert(
      at.index >= this.#start.index,
      `cannot reset the log to entry ${at.index}: it is already compacted`,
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
