/**
 * Times of day at which somebody wants to be left alone, in the time of a place, also when clocks
 * change.
 */
import type { WallMs } from "@quorate/core";

export interface QuietHours {
  /** Minutes since midnight. `to` before `from`: until the next day; both equal: the whole day. */
  readonly from: number;
  readonly to: number;
  /** On which they begin; absent: every day. */
  readonly days?: readonly Weekday[] | undefined;
}

export const WEEKDAYS = ["sun", "mon", "tue", "wed", "thu", "fri", "sat"] as const;
export type Weekday = (typeof WEEKDAYS)[number];

/** Of the place where the recipient is. */
export interface LocalTime {
  readonly day: Weekday;
  /** Since midnight. */
  readonly minute: number;
}

export type LocalClock = (atMs: WallMs) => LocalTime;

const MINUTE_MS = 60_000;
const DAY_MINUTES = 1_440;
/** Quiet times that follow each other are one, up to a week of them. */
const JOINED_MAX = 14;

/** Says when the quiet time ends that a moment lies in; null: it lies in none. */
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
  // Clocks may have changed on the way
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
