/** Lets a change wait for the running cluster. All effects are the host's. */
import { type Cib, type DcWork, compareVersions } from "@quorate/cib";
import { QUORATE_ERRORS, isQuorateError } from "@quorate/core";
import type { Plan } from "./plan.ts";
import type { Facts } from "./planning.ts";

export interface LiveCluster {
  /** Returns null while no DC answers, or the DC is still deciding. */
  work(this: void): Promise<DcWork | null>;
  /** Fails if the user may not make the change. */
  authorize(change: Pick<Plan, "changes" | "transient">): Promise<void>;
  /** A monotonic clock. */
  nowMs(): number;
  /** Fails if the user has stopped waiting. */
  pause(ms: number): Promise<void>;
}

export interface Observation {
  readonly cib: Cib;
  readonly facts: Facts;
  /** Must be read after `cib`. */
  readonly work: DcWork | null;
}

const PAUSE_MS = 250;

/** Returns the DC's work, unless it was decided on an older CIB than the observed one. */
export function currentWork({ cib, work }: Observation): DcWork | null {
  return compareVersions(work?.version ?? cib.version, cib.version) < 0 ? null : work;
}

/** Returns false if `isDone` is not true by `endMs`. An election does not end the wait. */
export async function pollLive(
  live: LiveCluster,
  endMs: number,
  isDone: () => Promise<boolean>,
): Promise<boolean> {
  for (;;) {
    try {
      if (await isDone()) return true;
    } catch (error) {
      if (!isQuorateError(error) || !QUORATE_ERRORS[error.code].retryable) throw error;
    }
    if (live.nowMs() >= endMs) return false;
    await live.pause(PAUSE_MS);
  }
}
