/** Which events `quorate events` prints. */
import { parseDuration } from "@quorate/cli";
import type { ClusterEvent } from "@quorate/core";
import { matchesPattern } from "@quorate/notifier";

export interface EventFilter {
  /** Events from then on; null: all that are kept. */
  readonly sinceMs: number | null;
  /** `*` stands for any text, as in `match` of a recipient. None: all types. */
  readonly types: readonly string[];
  /** Events that are about it; null: about anything. */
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
 * `30m`, `2h`, `1d` before `nowMs`, or a time as `quorate events` and journalctl write it: `14:05`,
 * `2026-12-21`, `2026-12-21 14:05`. Null: none of these.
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
  // A date alone would be taken for midnight in UTC
  const isDate = /^\d{4}-\d{2}-\d{2}$/.test(text.trim());
  const atMs = Date.parse(isDate ? `${text.trim()}T00:00` : text.trim());
  return Number.isNaN(atMs) ? null : atMs;
}
