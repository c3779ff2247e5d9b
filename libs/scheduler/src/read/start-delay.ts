/**
 * Computes the start-delay of an operation for the executor (see libs/scheduler/rules/1-state.md
 * E9).
 */
import { readOperationOption } from "@quorate/cib";
import { parseDate } from "./dates.ts";

export interface Recurrence {
  /** 0 for a non-recurring operation. */
  readonly intervalMs: number;
  readonly nowMs: number;
  /** The zone of an `interval-origin` without an offset. Default: UTC. */
  readonly timeZone?: string | null;
}

/**
 * Normalizes `start-delay` in `meta` to whole milliseconds; an invalid value becomes 0. If
 * `start-delay` is absent, derives the delay from the `interval-origin` of a recurring operation.
 */
export function normalizeStartDelay(meta: Map<string, string>, recurrence: Recurrence): void {
  const given = meta.get("start-delay");
  const origin = meta.get("interval-origin");
  if (given !== undefined) {
    meta.set("start-delay", String(readOperationOption("start-delay", given)));
  } else if (origin !== undefined) {
    const delayMs = untilNextRun(origin, recurrence);
    if (delayMs !== null) meta.set("start-delay", String(delayMs));
  }
}

/**
 * Returns the time until the next run of a recurring operation whose runs are aligned to the date
 * `origin`. The origin may be in the future, and the calculation uses whole seconds. Returns null
 * if `origin` is invalid or the interval is under a second.
 */
function untilNextRun(origin: string, { intervalMs, nowMs, timeZone }: Recurrence): number | null {
  const originMs = parseDate(origin, nowMs, timeZone);
  const interval = Math.floor(intervalMs / 1000);
  if (originMs === null || interval === 0) return null;
  const sinceOrigin = Math.floor(nowMs / 1000) - Math.floor(originMs / 1000);
  const sinceTurn = ((sinceOrigin % interval) + interval) % interval;
  return sinceTurn === 0 ? 0 : (interval - sinceTurn) * 1000;
}
