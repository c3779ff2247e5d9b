/** Filters the events that `quorate events` prints. */
import { parseDuration } from "@quorate/cli";
import type { ClusterEvent } from "@quorate/core";
import { matchesPattern } from "@quorate/notifier";

export interface EventFilter {
  /** The earliest event time to print, or null for no limit. */
  readonly sinceMs: number | null;
  /**
   * The event type patterns to print, where `*` matches any text (as in the `match` setting of a
   * notification recipient). An empty list matches all types.
   */
  readonly types: readonly string[];
  /** If not null, only events about this node are printed. */
  readonly node: string | null;
}

export function isWanted(event: ClusterEvent, { sinceMs, types, node }: EventFilter): boolean {
  if (sinceMs !== null && event.atMs < sinceMs) return false;
  if (node !== null && event.node?.toLowerCase() !== node.toLowerCase()) return false;
  return (
    types.length === 0 ||
    types.some((pattern) => matchesPattern(pattern.toLowerCase(), event.type.toLowerCase()))
  );
}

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
