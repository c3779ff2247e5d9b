/**
 * Parses the lifetime of a move constraint, given in ISO 8601 (`PT8H`) or in short form (`8h`).
 * Pure.
 */
import { parseDuration } from "../duration.ts";

const MINUTE_MS = 60_000;

/**
 * Returns the end time of a duration such as `PT8H` or `8h`, or null if `text` is invalid. Rounds
 * up to a full minute, because the time is displayed without seconds.
 */
export function endOfSpan(text: string, nowMs: number): number | null {
  const spanMs = parseDuration(text);
  // Months and years have no fixed length, so they need calendar arithmetic.
  const endMs = spanMs === null ? endOfLifetime(text.trim().toUpperCase(), nowMs) : nowMs + spanMs;
  if (endMs === null || endMs <= nowMs || endMs >= END_MAX) return null;
  return Math.ceil(endMs / MINUTE_MS) * MINUTE_MS;
}

const DURATION =
  /^P(?:(\d+)Y)?(?:(\d+)M)?(?:(\d+)W)?(?:(\d+)D)?(?:T(?:(\d+)H)?(?:(\d+)M)?(?:(\d+)S)?)?$/;

/**
 * Returns the end time of an ISO 8601 duration, as `crm_resource --lifetime` takes it, or null if
 * `text` is invalid.
 */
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

/** Upper limit for end times: dates in a CIB have four-digit years. */
const END_MAX = Date.UTC(9999, 0);
