/**
 * Commits the batches that wait together as one group, and one group at a time. lmdb can group
 * writes itself (`eventTurnBatching`), but not safely on a failing disk: it rejects a promise that
 * it gives to nobody, which ends the process, and it commits later groups after one has failed.
 */
import { setImmediate as nextTurn } from "node:timers/promises";

export interface GroupCommit<Batch> {
  /**
   * Resolves when the batch and all earlier ones are committed. Once a commit has failed, no other
   * begins, and all calls reject with its error.
   */
  add(batch: Batch): Promise<void>;
  /** Resolves when the batches added so far are committed or have failed. Never rejects. */
  settled(): Promise<void>;
}

export function createGroupCommit<Batch>(
  commit: (group: readonly Batch[]) => Promise<void>,
): GroupCommit<Batch> {
  /** The group whose commit has not begun. */
  let waiting: Batch[] | null = null;
  /** The commit of the newest group. */
  let last: Promise<void> = Promise.resolve();

  async function commitAfter(previous: Promise<void>, group: readonly Batch[]): Promise<void> {
    try {
      await previous;
      await nextTurn(); // other callbacks of this turn of the event loop may add to the group
    } finally {
      waiting = null;
    }
    await commit(group);
  }

  return {
    add(batch) {
      if (waiting === null) {
        waiting = [];
        last = commitAfter(last, waiting);
      }
      waiting.push(batch);
      return last;
    },
    settled: () => last.catch(() => undefined), // the callers of `add` get the error
  };
}
