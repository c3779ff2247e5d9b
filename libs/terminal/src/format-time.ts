/** Formats times in the style of crm_mon. */

const DAYS = ["Sun", "Mon", "Tue", "Wed", "Thu", "Fri", "Sat"];
const MONTHS = ["Jan", "Feb", "Mar", "Apr", "May", "Jun", "Jul", "Aug", "Sep", "Oct", "Nov", "Dec"];

/**
 * A function that formats a time given in milliseconds since the Unix epoch. Renderers take such a
 * function as an argument, so that they do not depend on the local time zone.
 */
export type TimeText = (atMs: number) => string;

/** Formats a time in the local time zone, such as `Tue Nov 24 00:47:27 2026`. */
export function localTimeText(atMs: number): string {
  const at = new Date(atMs);
  const two = (value: number): string => String(value).padStart(2, "0");
  const clock = [at.getHours(), at.getMinutes(), at.getSeconds()].map(two).join(":");
  return `${DAYS[at.getDay()]} ${MONTHS[at.getMonth()]} ${String(at.getDate()).padStart(2)} ${clock} ${at.getFullYear()}`;
}

/** Formats a duration, such as `332ms`, `12s` or `2m59s`. */
export function spanText(spanMs: number): string {
  if (spanMs < 1000) return `${spanMs}ms`;
  const seconds = spanMs / 1000;
  if (seconds < 60) return `${Number.isInteger(seconds) ? seconds : seconds.toFixed(1)}s`;
  return `${Math.floor(seconds / 60)}m${Math.floor(seconds % 60)}s`;
}

/**
 * A function that formats the time `atMs` briefly, omitting the date or year if `nowMs` has the
 * same date or year.
 */
export type MomentText = (atMs: number, nowMs: number) => string;

/**
 * Formats a local time as `14:05` if it is today, and otherwise as `Mon Dec 21 14:05`. Adds the
 * year if it is not the current year.
 */
export function localMomentText(atMs: number, nowMs: number): string {
  const [day, month, date, clock = "", year] = localTimeText(atMs).split(/ +/);
  const today = localTimeText(nowMs).split(/ +/);
  const isThisYear = year === today[4];
  const time = clock.slice(0, 5);
  if (isThisYear && month === today[1] && date === today[2]) return time;
  return `${day} ${month} ${date}${isThisYear ? "" : ` ${year}`} ${time}`;
}

/** The time formatters that renderers need. */
export interface Times {
  readonly time: TimeText;
  readonly moment: MomentText;
}

export const LOCAL_TIMES: Times = { time: localTimeText, moment: localMomentText };
