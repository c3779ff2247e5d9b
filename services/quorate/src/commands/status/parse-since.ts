/** Parses the `--since` option of `quorate events`. */
import { parseDuration } from "@quorate/cli";

/**
 * Parses the value of `--since` and returns a timestamp. The value is either a duration before
 * `nowMs` (`30m`, `2h`, `1d`) or a local time (`14:05`, `2026-12-21`, `2026-12-21 14:05`). Returns
 * null for anything else.
 */
export function readSince(text: string, nowMs: number): number | null {
  const agoMs = parseDuration(text);
  if (agoMs !== null) return nowMs - agoMs;
  const clock = /^(\d{1,2}):(\d{2})(?::(\d{2}))?$/.exec(text.trim());
  if (clock !== null) {
    const [hours = 0, minutes = 0, seconds = 0] = clock.slice(1).map((part) => Number(part ?? 0));
    if (hours > 23 || minutes > 59 || seconds > 59) return null;
    const today = new Date(nowMs).setHours(hours, minutes, seconds, 0);
    return today > nowMs ? new Date(today).setDate(new Date(today).getDate() - 1) : today;
  }
  // Date.parse would read a bare date as midnight UTC instead of local time
  const isDate = /^\d{4}-\d{2}-\d{2}$/.test(text.trim());
  const atMs = Date.parse(isDate ? `${text.trim()}T00:00` : text.trim());
  return Number.isNaN(atMs) ? null : atMs;
}
