/** The deadlines of the checkers that depend on a run's timeouts and options. */
import { FIXED_OPTIONS } from "../world/cluster-options.ts";
import { QUICK_TIMING, type Timing } from "../world/timing.ts";
import type { World } from "../world.ts";

/**
 * The time to converge with the shortened timeouts, which is four times the longest time measured
 * over many seeds.
 */
const CONVERGE_MS = 60_000;
/** A command to a device may hang, and so may the status query after it, on each of two levels. */
const HUNG_DEVICE_CALLS = 4;
/** The longest `pause-tolerance` that `CONVERGE_MS` covers. */
const COVERED_TOLERANCE_MS = 10_000;

/** The time within which the cluster must converge once the faults have ended. */
export function convergenceMs(world: World): number {
  return CONVERGE_MS + extraRecoveryMs(world);
}

/** How much longer a recovery may take than with the shortened timeouts and the fixed options. */
export function extraRecoveryMs({
  timing,
  options,
  extraWaitMs,
  pauseToleranceMs,
  workload,
}: World): number {
  const extra = (read: (one: Timing) => number): number => read(timing) - read(QUICK_TIMING);
  return (
    // A node that its watchdog resets late may need a fencing of its own
    2 * (extraWaitMs + extra(({ bootMs }) => bootMs.least + bootMs.more)) +
    extra(({ initialDeadTimeMs }) => initialDeadTimeMs) +
    extra(({ fenceTimeoutMs }) => HUNG_DEVICE_CALLS * fenceTimeoutMs) +
    extra(({ monitorIntervalMs }) => monitorIntervalMs) +
    extra(({ deliveryRetryMsMax }) => deliveryRetryMsMax) +
    Math.max(0, pauseToleranceMs - COVERED_TOLERANCE_MS) +
    Math.max(0, options.failureTimeoutMs - FIXED_OPTIONS.failureTimeoutMs) +
    options.priorityFencingDelayMs +
    (workload?.allowance.timeMs ?? 0)
  );
}
