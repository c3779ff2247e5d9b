/** Measures how long a daemon's loop has been blocked by a write to its store. */
import type { MonotonicMs } from "./ids.ts";
import type { Timers, Written } from "./io-interfaces.ts";

/** A write that takes at least this long is reported to the cluster as a disk stall. */
export const DISK_STALL_MS = 1_000;

export class DiskWait {
  readonly #clock: Pick<Timers, "nowMs">;
  #sinceMs: MonotonicMs | null = null;

  constructor(clock: Pick<Timers, "nowMs">) {
    this.#clock = clock;
  }

  /**
   * Call this when a write begins. Returns a wrapper of the `written` callback that also records
   * the end of the write; pass the wrapper to the store.
   */
  track(written: Written): Written {
    this.#sinceMs = this.#clock.nowMs();
    return (failure) => {
      this.#sinceMs = null;
      written(failure);
    };
  }

  /**
   * How long the pending write has taken so far, if that is at least `DISK_STALL_MS`; otherwise 0.
   */
  get stalledMs(): number {
    const waitedMs = this.#sinceMs === null ? 0 : this.#clock.nowMs() - this.#sinceMs;
    return waitedMs >= DISK_STALL_MS ? Math.round(waitedMs) : 0;
  }
}
