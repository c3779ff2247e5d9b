/**
 * A bounded record of near misses (heartbeat gaps and scheduling delays). It keeps the longest and
 * the latest ones of the last 24 hours. Pure.
 */
import type { MonotonicMs, NodeName } from "@quorate/core";
import type { Delay } from "./delay-cause.ts";

/** A gap in the heartbeats of the peer `node`. If `node` is this node, a local scheduling delay. */
export interface NearMiss extends Delay {
  readonly node: NodeName;
  /** Time since the silence or delay ended. */
  readonly ageMs: number;
}

interface Entry extends Delay {
  readonly node: NodeName;
  readonly endedAtMs: MonotonicMs;
}

export const NEAR_MISSES_MAX = 32;
/** Number of most recent near misses that are always kept, however short their duration. */
const LATEST_KEPT = 8;
const AGE_MS_MAX = 24 * 3_600_000;

export class NearMissRecord {
  /** The near misses, in the order in which they were added. */
  #entries: Entry[] = [];

  add(node: NodeName, { durationMs, cause }: Delay, endedAtMs: MonotonicMs): void {
    this.#entries = [...this.#current(endedAtMs), { node, durationMs, cause, endedAtMs }];
    if (this.#entries.length <= NEAR_MISSES_MAX) return;
    const durations = this.#entries.slice(0, -LATEST_KEPT).map((entry) => entry.durationMs);
    this.#entries.splice(durations.indexOf(Math.min(...durations)), 1);
  }

  list(nowMs: MonotonicMs): readonly NearMiss[] {
    return this.#current(nowMs).map(({ node, durationMs, cause, endedAtMs }) => ({
      node,
      durationMs,
      cause,
      ageMs: nowMs - endedAtMs,
    }));
  }

  #current(nowMs: MonotonicMs): Entry[] {
    return this.#entries.filter(({ endedAtMs }) => nowMs - endedAtMs <= AGE_MS_MAX);
  }
}
