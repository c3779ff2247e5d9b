/**
 * Notices a data disk that stalls only writes, although a resting node writes nothing else.
 *
 * The stall shows in this node's status and raises its direct alarm, but must reach neither the log
 * nor the heartbeats, from which peers would record it. Any entry would depose a DC whose disk
 * stalls, or block one of two nodes, and so end in a fencing.
 */
import { DiskWait, type MonotonicMs, type Written, reasonOf } from "@quorate/core";
import type { DiskStall } from "../problems/disk-stalls.ts";
import type { TaskContext } from "./task-context.ts";

/** Makes one small synced write to the data disk, outside the stores. */
export type ProbeDisk = (written: Written) => void;

const INTERVAL_MS = 180_000;
const RETRY_MS = 5_000;

export class WriteProbe {
  readonly #context: TaskContext;
  readonly #probe: ProbeDisk;
  readonly #wait: DiskWait;
  /** Ends the wait. Null unless a write is pending, or the last one has failed. */
  #endWait: Written | null = null;
  /** Infinite while a write is pending. */
  #dueMs: MonotonicMs;

  constructor(context: TaskContext, probe: ProbeDisk) {
    this.#context = context;
    this.#probe = probe;
    this.#wait = new DiskWait(context.timers);
    this.#dueMs = context.timers.nowMs() + INTERVAL_MS;
  }

  /** Adds this node to the stalls that the services have met, if its probe is stalled. */
  addTo(stalls: readonly DiskStall[]): readonly DiskStall[] {
    const { node } = this.#context;
    const waitMs = this.#wait.stalledMs;
    if (waitMs === 0 || stalls.some((stall) => stall.node === node)) return stalls;
    return [{ node, waitMs }, ...stalls];
  }

  tick(): void {
    const { timers, log } = this.#context;
    if (timers.nowMs() < this.#dueMs) return;
    this.#dueMs = Number.POSITIVE_INFINITY;
    const isRetry = this.#endWait !== null;
    this.#endWait ??= this.#wait.track(() => void (this.#endWait = null));
    this.#probe((failure) => {
      this.#dueMs = timers.nowMs() + (failure === null ? INTERVAL_MS : RETRY_MS);
      if (failure === null) this.#endWait?.(null);
      else if (!isRetry) log.warn({ why: reasonOf(failure) }, "cannot write to the data disk");
    });
  }
}
