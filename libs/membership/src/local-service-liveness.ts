/** Tracks the liveness of this node's policy-engine and executor, as heartbeats report it. */
import type { MonotonicMs } from "@quorate/core";
import type { Progress } from "./types.ts";

type Part = "policyEngine" | "executor";

interface LivenessSignal {
  atMs: MonotonicMs;
  readonly diskWaitMs: number;
  readonly isIdle: boolean;
}

/**
 * A daemon that is blocked on a disk write reports the wait periodically. If these reports stop for
 * this long, the daemon counts as hung.
 */
const DISK_WAIT_VALID_MS = 3_000;
/** A service that has not signalled for this long may hang, which ends idle mode. */
const IDLE_SIGNAL_MS_MAX = { policyEngine: 1_000, executor: 1_500 };

export class LocalProgress {
  readonly #signs: Record<Part, LivenessSignal | null> = { policyEngine: null, executor: null };

  note(part: Part, diskWaitMs: number, atMs: MonotonicMs, isIdle: boolean = false): void {
    this.#signs[part] = { atMs, diskWaitMs, isIdle };
  }

  /** True if the local services allow idle mode. A witness has no executor. */
  isIdle(nowMs: MonotonicMs): boolean {
    const { policyEngine, executor } = this.#signs;
    if (policyEngine?.isIdle !== true || this.diskWaitMs(nowMs) > 0) return false;
    if (nowMs - policyEngine.atMs > IDLE_SIGNAL_MS_MAX.policyEngine) return false;
    return executor === null || nowMs - executor.atMs <= IDLE_SIGNAL_MS_MAX.executor;
  }

  /** Call when the daemon's process has exited. */
  ended(part: Part): void {
    this.#signs[part] = null;
  }

  /** Discounts time in which this process was paused and so could not observe any progress. */
  excludePause(pausedMs: number, nowMs: MonotonicMs): void {
    for (const sign of Object.values(this.#signs))
      if (sign !== null) sign.atMs = Math.min(sign.atMs + pausedMs, nowMs);
  }

  /**
   * Returns how long the policy-engine or the executor has been waiting for the disk, whichever is
   * longer; 0 if neither is waiting.
   */
  diskWaitMs(nowMs: MonotonicMs): number {
    const { policyEngine, executor } = this.#signs;
    return Math.max(diskWaitOf(policyEngine, nowMs), diskWaitOf(executor, nowMs));
  }

  at(nowMs: MonotonicMs): Progress {
    const { policyEngine, executor } = this.#signs;
    const ages = {
      policyEngineAgeMs: policyEngine === null ? null : nowMs - policyEngine.atMs,
      executorAgeMs: executor === null ? null : nowMs - executor.atMs,
    };
    const diskWaitMs = this.diskWaitMs(nowMs);
    return diskWaitMs === 0 ? ages : { ...ages, diskWaitMs };
  }
}

function diskWaitOf(sign: LivenessSignal | null, nowMs: MonotonicMs): number {
  return sign === null || nowMs - sign.atMs > DISK_WAIT_VALID_MS ? 0 : sign.diskWaitMs;
}
