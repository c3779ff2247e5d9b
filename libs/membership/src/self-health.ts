/**
 * Whether this process itself ran late. A process that was stopped, swapped out or starved sees
 * silence that nobody kept: it must distrust itself before it suspects others. Source: decision D3;
 * Dadgar et al., "Lifeguard: Local Health Awareness" (2018).
 *
 * Two measures, both only from the gaps between ticks:
 * - a gap counts as silence for at most the time that was planned for it and one beat, because in
 *  between nobody listened (the rest is `pausedMs`);
 * - lateness makes `graceMs`, by which every deadline is later. It is at most the dead time and
 *  goes down while ticks are on time.
 * So even a process that is late for ever notices silence in the end: after `deadTimeMs` of gaps
 * that each count for one beat.
 *
 * After a gap longer than the dead time, beats have waited that were sent while nobody listened.
 * What they say of other nodes may be over, and they do not tell their age: only what is read from
 * `wordsCountFromMs` on is of now.
 */
import type { MonotonicMs } from "@quorate/core";

export interface SelfHealthConfig {
  /** Precision of ticks: one that comes by more than this after its time is late. */
  readonly tickMs: number;
  readonly beatIntervalMs: number;
  readonly deadTimeMs: number;
}

/** Part of the passing time by which grace goes down while ticks are on time. */
const GRACE_DECAY = 0.5;
/**
 * After so many long gaps in a row words count at once: a process that is late for ever must still
 * learn of the dead.
 */
const LONG_GAPS_MAX = 8;

export class SelfHealth {
  readonly #config: SelfHealthConfig;
  #lastTickMs: MonotonicMs | null = null;
  #graceMs = 0;
  #longGaps = 0;
  #wordsCountFromMs: MonotonicMs = Number.NEGATIVE_INFINITY;

  constructor(config: SelfHealthConfig) {
    this.#config = config;
  }

  /** By how much every deadline is later now. */
  get graceMs(): number {
    return this.#graceMs;
  }

  get wordsCountFromMs(): MonotonicMs {
    return this.#wordsCountFromMs;
  }

  /** Whether the tick that is due would come after a long gap. */
  isBehind(nowMs: MonotonicMs): boolean {
    return nowMs - (this.#lastTickMs ?? nowMs) > this.#config.deadTimeMs;
  }

  /**
   * `dueMs`: when the tick was to come. Returns the part of the gap before it that must not count as
   * anybody's silence.
   */
  tick(nowMs: MonotonicMs, dueMs: MonotonicMs): number {
    const { tickMs, beatIntervalMs, deadTimeMs } = this.#config;
    const gapMs = nowMs - (this.#lastTickMs ?? nowMs);
    const lateMs = this.#lastTickMs === null ? 0 : nowMs - dueMs;
    if (this.isBehind(nowMs)) {
      this.#longGaps += 1;
      if (this.#longGaps <= LONG_GAPS_MAX) this.#wordsCountFromMs = nowMs + beatIntervalMs;
    } else if (nowMs >= this.#wordsCountFromMs) this.#longGaps = 0;
    this.#lastTickMs = nowMs;
    this.#graceMs =
      lateMs > tickMs
        ? Math.min(this.#graceMs + lateMs, deadTimeMs)
        : Math.max(this.#graceMs - GRACE_DECAY * gapMs, 0);
    return Math.max(lateMs - beatIntervalMs, 0);
  }
}
