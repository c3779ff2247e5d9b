/** Decides when to take a snapshot and how far to compact the log. */
import type { LogIndex } from "@quorate/core";
import type { SnapshotLimits } from "../io/engine-config.ts";

/**
 * With these limits, a restart replays so little of the log that the replay takes well under a
 * second. They also bound memory, because a node holds up to twice as much of the log.
 */
export const SNAPSHOT_LIMITS: SnapshotLimits = { entries: 5_000, bytes: 8 * 1_048_576 };

/**
 * The log keeps the entries between the last two snapshots, so that a briefly absent node can catch
 * up without a snapshot.
 */
export class SnapshotSchedule {
  readonly #limits: SnapshotLimits;
  #last: LogIndex;
  #bytes = 0;
  #isInProgress = false;

  constructor(limits: SnapshotLimits, last: LogIndex) {
    this.#limits = limits;
    this.#last = last;
  }

  onApplied(bytes: number): void {
    this.#bytes += bytes;
  }

  isDue(applied: LogIndex): boolean {
    if (this.#isInProgress) return false;
    const { entries, bytes } = this.#limits;
    return applied - this.#last >= entries || this.#bytes >= bytes;
  }

  begin(): void {
    this.#isInProgress = true;
    this.#bytes = 0;
  }

  /**
   * Records the end of a snapshot write, and returns the index up to which the log may be
   * compacted. After a failed write, the next snapshot is attempted at the usual interval.
   */
  end(index: LogIndex, isStored: boolean): LogIndex {
    this.#isInProgress = false;
    const before = this.#last;
    this.#last = Math.max(before, index);
    return isStored ? before : 0;
  }

  /** Call when a leader's snapshot has replaced the log. */
  installed(index: LogIndex): void {
    this.#last = index;
    this.#bytes = 0;
  }
}
