/** How long an operation waits before it is done, as whoever does it reads it (1-state E9). */
import { readOperationOption } from "@quorate/cib";
import { parseDate } from "./dates.ts";

export interface Recurrence {
  /** 0: it does not recur. */
  readonly intervalMs: number;
  readonly nowMs: number;
}

/**
 * Writes `start-delay` in whole milliseconds into the meta options of an operation; one that cannot
 * be read is 0. Without it, `interval-origin` of a recurring operation gives the time until its
 * next turn.
 */
export function settleStartDelay(meta: Map<string, string>, recurrence: Recurrence): void {
  const given = meta.get("start-delay");
  const origin = meta.get("interval-origin");
  if (given !== undefined) {
    meta.set("start-delay", String(readOperationOption("start-delay", given)));
  } else if (origin !== undefined) {
    const delayMs = untilNextTurn(origin, recurrence);
    if (delayMs !== null) meta.set("start-delay", String(delayMs));
  }
}

/**
 * Turns are counted in whole seconds from the origin, which may lie in the future. Null when there
 * are none.
 */
function untilNextTurn(origin: string, { intervalMs, nowMs }: Recurrence): number | null {
  const originMs = parseDate(origin, nowMs);
  const interval = Math.floor(intervalMs / 1000);
  if (originMs === null || interval === 0) return null;
  const sinceOrigin = Math.floor(nowMs / 1000) - Math.floor(originMs / 1000);
  const sinceTurn = ((sinceOrigin % interval) + interval) % interval;
  return sinceTurn === 0 ? 0 : (interval - sinceTurn) * 1000;
}
