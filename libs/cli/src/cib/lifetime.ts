/** How long the constraint of a move lasts: ISO 8601 durations, and short forms of them. Pure. */
import { parseDuration } from "../duration.ts";

const MINUTE_MS = 60_000;

/**
 * When it is over, for `PT8H` as for `8h`: at the full minute after that, so that a clock without
 * seconds tells it. Null: it is no duration.
 */
export function endOfSpan(text: string, nowMs: number): number | null {
  const spanMs = parseDuration(text);
  // Months and years depend on the calendar
  const endMs = spanMs === null ? endOfLifetime(text.trim().toUpperCase(), nowMs) : nowMs + spanMs;
  if (endMs === null || endMs <= nowMs || endMs >= END_MAX) return null;
  return Math.ceil(endMs / MINUTE_MS) * MINUTE_MS;
}

const DURATION =
  /^P(?:(\d+)Y)?(?:(\d+)M)?(?:(\d+)W)?(?:(\d+)D)?(?:T(?:(\d+)H)?(?:(\d+)M)?(?:(\d+)S)?)?$/;

/** When it is over, as `crm_resource --lifetime` has it; null: it is no duration. */
export function endOfLifetime(text: string, nowMs: number): number | null {
  const parts = DURATION.exec(text);
  if (parts === null || !/\d[YMWDHS]$/.test(text)) return null;
  const [years, months, weeks, days, hours, minutes, seconds] = parts
    .slice(1)
    .map((part) => Number(part ?? 0)) as [number, number, number, number, number, number, number];
  const end = new Date(nowMs);
  end.setUTCFullYear(end.getUTCFullYear() + years, end.getUTCMonth() + months);
  const dayCount = weeks * 7 + days;
  const endMs = end.getTime() + (((dayCount * 24 + hours) * 60 + minutes) * 60 + seconds) * 1_000;
  return Number.isFinite(endMs) && endMs > nowMs && endMs < END_MAX ? endMs : null;
}

/** Later years have five digits, which no date in a CIB has. */
const END_MAX = Date.UTC(9999, 0);
