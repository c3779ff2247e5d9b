/** The source of the timestamps that are passed to pure code. */
import type { MonotonicMs, WallMs } from "@quorate/core";

export interface Clock {
  /** Fractional monotonic milliseconds, used for all timeouts and ages. Only differences matter. */
  nowMs(): MonotonicMs;
  /** Milliseconds since the Unix epoch, for display and for the CIB. */
  wallMs(): WallMs;
}

export const systemClock: Clock = {
  nowMs: () => performance.now(),
  wallMs: () => Date.now(),
};
