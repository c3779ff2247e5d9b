/** When a snapshot is made, and how much of the log goes then. */
import type { LogIndex } from "@quorate/core";
import type { SnapshotLimits } from "../io/engine-config.ts";

/** A start applies as much again as lies behind the last snapshot: well below a second. */
export const SNAPSHOT_LIMITS: SnapshotLimits = { entries: 10_000, bytes: 8 * 1_048_576 };

/**
 * The log keeps what lies between the last two snapshots: a node that was away for a while then
 * needs entries only.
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
   * It is durable, or could not be written and is made again after as much as before. Gives how far
   * the log may forget.
   */
  end(index: LogIndex, isStored: boolean): LogIndex {
    this.#isInProgress = false;
    const before = this.#last;
    this.#last = Math.max(before, index);
    return isStored ? before : 0;
  }

  /** A leader's snapshot took the place of the log. */
  installed(index: LogIndex): void {
    this.#last = index;
    this.#bytes = 0;
  }
}
