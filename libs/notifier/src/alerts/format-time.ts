/**
 * Formats times like date(1), for an alert's `timestamp-format`. Day and month names are English,
 * as in the C locale. Source: POSIX `strftime`; GNU coreutils, "date: Conversion specifiers" (`%N`,
 * flags).
 */
import type { WallMs } from "@quorate/core";

export interface LocalTime {
  readonly atMs: WallMs;
  /** How far local time is ahead of UTC. */
  readonly offsetMinutes: number;
}

/** Matches one conversion specifier: flag, width and letter. */
const CONVERSION = /%([-_0^#]?)(\d*)([A-Za-z%])/g;
const FRACTION_DIGITS = 9;
const WEEKDAYS = ["Sunday", "Monday", "Tuesday", "Wednesday", "Thursday", "Friday", "Saturday"];
const MONTHS = [
  "January",
  "February",
  "March",
  "April",
  "May",
  "June",
  "July",
  "August",
  "September",
  "October",
  "November",
  "December",
];
const DAY_MS = 86_400_000;
const SHORT = 3;

/**
 * Formats a time with a date(1) format string. Unknown specifiers and other text are copied
 * unchanged.
 */
export function formatTime(format: string, time: LocalTime): string {
  const date = new Date(time.atMs + time.offsetMinutes * 60_000);
  return format.replaceAll(
    CONVERSION,
    (whole: string, flag: string, width: string, letter: string) => {
      if (letter === "N") return fraction(time.atMs, Number(width));
      const long = LONG[letter];
      if (long !== undefined) return formatTime(long, time);
      const field = fieldOf(letter, date, time);
      if (field === null) return whole;
      const isName = typeof field === "string";
      return isName ? named(field, flag) : numbered(field, flag, Number(width));
    },
  );
}

/** Specifiers that are shorthand for other formats. */
const LONG: Readonly<Record<string, string>> = {
  c: "%a %b %e %H:%M:%S %Y",
  D: "%m/%d/%y",
  F: "%Y-%m-%d",
  h: "%b",
  R: "%H:%M",
  r: "%I:%M:%S %p",
  T: "%H:%M:%S",
  x: "%m/%d/%y",
  X: "%H:%M:%S",
};

interface NumberField {
  readonly value: number;
  readonly width: number;
  readonly fill: "0" | " ";
}

function fieldOf(letter: string, date: Date, time: LocalTime): string | NumberField | null {
  const weekday = WEEKDAYS[date.getUTCDay()] ?? "";
  const month = MONTHS[date.getUTCMonth()] ?? "";
  switch (letter) {
    case "%":
      return "%";
    case "n":
      return "\n";
    case "t":
      return "\t";
    case "A":
      return weekday;
    case "a":
      return weekday.slice(0, SHORT);
    case "B":
      return month;
    case "b":
      return month.slice(0, SHORT);
    case "p":
      return date.getUTCHours() < 12 ? "AM" : "PM";
    case "P":
      return date.getUTCHours() < 12 ? "am" : "pm";
    case "z":
      return zoneText(time.offsetMinutes);
    case "Z":
      return time.offsetMinutes === 0 ? "UTC" : zoneText(time.offsetMinutes);
    default:
      return numberOf(letter, date, time);
  }
}

function numberOf(letter: string, date: Date, { atMs }: LocalTime): NumberField | null {
  const two = (value: number): NumberField => ({ value, width: 2, fill: "0" });
  const blank = (value: number): NumberField => ({ value, width: 2, fill: " " });
  const plain = (value: number): NumberField => ({ value, width: 1, fill: "0" });
  const hour = date.getUTCHours();
  const year = date.getUTCFullYear();
  switch (letter) {
    case "C":
      return two(Math.floor(year / 100));
    case "d":
      return two(date.getUTCDate());
    case "e":
      return blank(date.getUTCDate());
    case "G":
      return plain(isoWeek(date).year);
    case "g":
      return two(isoWeek(date).year % 100);
    case "H":
      return two(hour);
    case "I":
      return two(hour % 12 || 12);
    case "j":
      return { value: dayOfYear(date) + 1, width: 3, fill: "0" };
    case "k":
      return blank(hour);
    case "l":
      return blank(hour % 12 || 12);
    case "M":
      return two(date.getUTCMinutes());
    case "m":
      return two(date.getUTCMonth() + 1);
    case "S":
      return two(date.getUTCSeconds());
    case "s":
      return plain(Math.floor(atMs / 1_000));
    case "U":
      return two(Math.floor((dayOfYear(date) + 7 - date.getUTCDay()) / 7));
    case "u":
      return plain(date.getUTCDay() || 7);
    case "V":
      return two(isoWeek(date).week);
    case "W":
      return two(Math.floor((dayOfYear(date) + 7 - ((date.getUTCDay() + 6) % 7)) / 7));
    case "w":
      return plain(date.getUTCDay());
    case "Y":
      return plain(year);
    case "y":
      return two(year % 100);
    default:
      return null;
  }
}

function named(text: string, flag: string): string {
  return flag === "^" ? text.toUpperCase() : text;
}

function numbered({ value, width, fill }: NumberField, flag: string, asked: number): string {
  if (flag === "-") return String(value);
  const filler = flag === "_" ? " " : fill;
  return String(value).padStart(Math.max(width, asked), flag === "0" ? "0" : filler);
}

/** Returns the first `digits` digits of the fractional second, or all nine if `digits` is 0. */
function fraction(atMs: WallMs, digits: number): string {
  const all = String(Math.floor(atMs) % 1_000)
    .padStart(3, "0")
    .padEnd(FRACTION_DIGITS, "0");
  return all.slice(0, digits || FRACTION_DIGITS);
}

function zoneText(offsetMinutes: number): string {
  const minutes = Math.abs(offsetMinutes);
  const hours = String(Math.floor(minutes / 60)).padStart(2, "0");
  return `${offsetMinutes < 0 ? "-" : "+"}${hours}${String(minutes % 60).padStart(2, "0")}`;
}

/** Returns the day of the year, where 1 January is 0. */
function dayOfYear(date: Date): number {
  return Math.floor((date.getTime() - Date.UTC(date.getUTCFullYear(), 0, 1)) / DAY_MS);
}

/**
 * Returns the ISO 8601 year and week number. A week belongs to the year that contains its Thursday.
 */
function isoWeek(date: Date): { readonly year: number; readonly week: number } {
  const thursday = new Date(date.getTime() + (4 - (date.getUTCDay() || 7)) * DAY_MS);
  return { year: thursday.getUTCFullYear(), week: Math.floor(dayOfYear(thursday) / 7) + 1 };
}
