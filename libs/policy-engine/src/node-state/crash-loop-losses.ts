/**
 * Finds the nodes that were lost for a crash loop of their executors. The reason in the log is the
 * record, so every DC knows of them.
 */
import type { WallMs } from "@quorate/core";
import type { Replica } from "@quorate/replica";

/** Stored in the log, and so must not be reworded. */
export const CRASH_LOOP_REASON = "its executor kept restarting";

const HOUR_MS = 3_600_000;

/** Takes the record of a node or of a fencing. */
export function isForCrashLoop({ reason }: { readonly reason: string }): boolean {
  return reason.includes(CRASH_LOOP_REASON);
}

/** The clock of the DC that wrote a record may have been ahead. */
export function hasCrashLoopLossWithinHour({ nodes, fences }: Replica, wallMs: WallMs): boolean {
  const times = [
    ...[...nodes.values()].filter(isForCrashLoop).map(({ sinceMs }) => sinceMs),
    ...fences.filter(isForCrashLoop).map(({ startedAtMs }) => startedAtMs),
  ];
  return times.some((atMs) => Math.abs(wallMs - atMs) < HOUR_MS);
}
