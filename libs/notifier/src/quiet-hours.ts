/**
 * Quiet hours: local times of day at which a recipient's events are held back. Handles daylight
 * saving changes.
 */
import type { WallMs } from "@quorate/core";

export interface QuietHours {
  /**
   * The start and end of the quiet period, in minutes since midnight. If `to` is before `from`, the
   * period ends the next day. If the two are equal, the period lasts 24 hours.
   */
  readonly from: number;
  readonly to: number;
  /** The days on which the period starts. Default: every day. */
  readonly days?: readonly Weekday[] | undefined;
}

export const WEEKDAYS = ["sun", "mon", "tue", "wed", "thu", "fri", "sat"] as const;
export type Weekday = (typeof WEEKDAYS)[number];

/** A time in the recipient's time zone. */
export interface LocalTime {
  readonly day: Weekday;
  /** Minutes since midnight. */
  readonly minute: number;
}

export type LocalClock = (atMs: WallMs) => LocalTime;

const MINUTE_MS = 60_000;
const DAY_MINUTES = 1_440;
/** Maximum number of consecutive quiet periods that are merged (about a week). */
const JOINED_MAX = 14;

/** Returns the end of the quiet period that contains `atMs`, or null if there is none. */
export function quietUntil(
  all: readonly QuietHours[],
  localTime: LocalClock,
  atMs: WallMs,
): WallMs | null {
  let endMs = atMs;
  for (let times = 0; times < JOINED_MAX; times += 1) {
    const ends = all.flatMap((hours) => endOf(hours, localTime, endMs) ?? []);
    if (ends.length === 0) break;
    endMs = Math.max(...ends);
  }
  return endMs === atMs ? null : endMs;
}

function endOf(hours: QuietHours, localTime: LocalClock, atMs: WallMs): WallMs | null {
  const { day, minute } = localTime(atMs);
  if (!isQuiet(hours, WEEKDAYS.indexOf(day), minute)) return null;
  const begin = Math.floor(atMs / MINUTE_MS) * MINUTE_MS;
  const left = (hours.to - minute + DAY_MINUTES) % DAY_MINUTES || DAY_MINUTES;
  const endMs = begin + left * MINUTE_MS;
  // Correct for a daylight saving change during the period.
  const off = (hours.to - localTime(endMs).minute + DAY_MINUTES) % DAY_MINUTES;
  return endMs + (off > DAY_MINUTES / 2 ? off - DAY_MINUTES : off) * MINUTE_MS;
}

function isQuiet({ from, to, days }: QuietHours, day: number, minute: number): boolean {
  const begins = (on: number): boolean => {
    const name = WEEKDAYS[(on + 7) % 7];
    return days === undefined || days.some((one) => one === name);
  };
  if (from < to) return minute >= from && minute < to && begins(day);
  return (minute >= from && begins(day)) || (minute < to && begins(day - 1));
}
