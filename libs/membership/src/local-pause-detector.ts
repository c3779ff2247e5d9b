/**
 * Detects that this process itself ran late. A process that was stopped, swapped out or starved of
 * CPU sees silence that its peers did not cause, and must allow for that before it suspects a peer.
 * Source: decision "Failure detection"; Dadgar et al., "Lifeguard: Local Health Awareness" (2018).
 *
 * Two corrections are derived from the gaps between ticks:
 * - A gap counts as silence of peers only for its planned length plus one heartbeat interval. The
 *   rest is `pausedMs`, in which this process was not listening.
 * - Late ticks build up `graceMs`, which extends every deadline. `graceMs` decays while ticks are
 *   on time. It is capped at the dead time, so even a process that is always late detects a silent
 *   peer eventually.
 *
 * After a gap longer than the dead time, buffered heartbeats of unknown age may carry outdated
 * suspicions. Only suspicions received from `suspicionsValidFromMs` on are trusted.
 */
import type { MonotonicMs } from "@quorate/core";

export interface SelfHealthConfig {
  /** Tick precision. A tick is late if it comes more than this after its due time. */
  readonly tickMs: number;
  readonly beatIntervalMs: number;
  readonly deadTimeMs: number;
}

/** While ticks are on time, the grace period shrinks by this fraction of the elapsed time. */
const GRACE_DECAY = 0.5;
/**
 * After a long pause of this process, the suspicions in received heartbeats are distrusted for a
 * while. After this many long pauses in a row they are trusted at once, so that a process that
 * always runs late still learns of dead peers.
 */
const LONG_GAPS_MAX = 8;

export class SelfHealth {
  readonly #config: SelfHealthConfig;
  #lastTickMs: MonotonicMs | null = null;
  #graceMs = 0;
  #longGaps = 0;
  #suspicionsValidFromMs: MonotonicMs = Number.NEGATIVE_INFINITY;

  constructor(config: SelfHealthConfig) {
    this.#config = config;
  }

  /** Extra time added to the dead time because this process has recently been running late. */
  get graceMs(): number {
    return this.#graceMs;
  }

  get suspicionsValidFromMs(): MonotonicMs {
    return this.#suspicionsValidFromMs;
  }

  /** True if more than the dead time has passed since the last tick. */
  isBehind(nowMs: MonotonicMs): boolean {
    return nowMs - (this.#lastTickMs ?? nowMs) > this.#config.deadTimeMs;
  }

  /**
   * Records a tick that was due at `dueMs`. Returns how much of the time since the previous tick
   * counts as a pause of this process rather than as silence of its peers.
   */
  tick(nowMs: MonotonicMs, dueMs: MonotonicMs): number {
    const { tickMs, beatIntervalMs, deadTimeMs } = this.#config;
    const gapMs = nowMs - (this.#lastTickMs ?? nowMs);
    const lateMs = this.#lastTickMs === null ? 0 : nowMs - dueMs;
    if (this.isBehind(nowMs)) {
      this.#longGaps += 1;
      if (this.#longGaps <= LONG_GAPS_MAX) this.#suspicionsValidFromMs = nowMs + beatIntervalMs;
    } else if (nowMs >= this.#suspicionsValidFromMs) this.#longGaps = 0;
    this.#lastTickMs = nowMs;
    this.#graceMs =
      lateMs > tickMs
        ? Math.min(this.#graceMs + lateMs, deadTimeMs)
        : Math.max(this.#graceMs - GRACE_DECAY * gapMs, 0);
    return Math.max(lateMs - beatIntervalMs, 0);
  }
}
