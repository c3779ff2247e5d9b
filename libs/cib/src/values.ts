/**
 * Parses attribute values exactly as Pacemaker's scheduler does, including the malformed values
 * that it tolerates. The rules were derived from Pacemaker's regression cases and are listed in
 * values.test.ts.
 */

/** The score that means "always". Its negative means "never". */
export const INFINITY_SCORE = 1_000_000;

/** The timeout that applies if the configured one is missing or unparsable. */
export const DEFAULT_TIMEOUT_MS = 20_000;

/** The upper limit for intervals. */
export const INTERVAL_MS_MAX = 4_294_967_295;

const TRUE_WORDS = new Set(["true", "on", "yes", "y", "1"]);
const FALSE_WORDS = new Set(["false", "off", "no", "n", "0"]);

/**
 * Parses any of Pacemaker's boolean spellings, ignoring case. Returns null for anything else,
 * including missing or empty text.
 */
export function parseBoolean(text: string | null): boolean | null {
  if (text === null) return null;
  const word = text.toLowerCase();
  if (TRUE_WORDS.has(word)) return true;
  return FALSE_WORDS.has(word) ? false : null;
}

/** Returns the entry of `words` that matches the text, ignoring case, or null if none does. */
export function parseWord<T extends string>(
  text: string | null | undefined,
  words: readonly T[],
): T | null {
  const lower = text?.toLowerCase();
  return words.find((word) => word.toLowerCase() === lower) ?? null;
}

/** Like `parseBoolean`, but invalid text counts as false. */
export function isTrue(text: string | null): boolean {
  return parseBoolean(text) === true;
}

/** Scores of the node-health colours (options `node-health-red` and so on). */
export interface HealthScores {
  readonly red: number;
  readonly yellow: number;
  readonly green: number;
}

const NO_HEALTH: HealthScores = { red: 0, yellow: 0, green: 0 };

/**
 * Parses a score in the range -1000000 to 1000000. `INFINITY` must be in capitals, and a
 * node-health colour such as `red` gives the score configured for that colour. Otherwise the
 * leading integer is used. The result is 0 if the text is missing, has no leading integer, or
 * exceeds 64 bits.
 */
export function parseScore(text: string | null, health: HealthScores = NO_HEALTH): number {
  if (text === null) return 0;
  if (text === "INFINITY" || text === "+INFINITY") return INFINITY_SCORE;
  if (text === "-INFINITY") return -INFINITY_SCORE;
  const colour = text.toLowerCase();
  if (colour === "red" || colour === "yellow" || colour === "green") return clip(health[colour]);
  return clip(leadingInteger(text) ?? 0);
}

/** Formats a score, writing the extremes as INFINITY and -INFINITY. */
export function scoreText(score: number): string {
  if (score >= INFINITY_SCORE) return "INFINITY";
  return score <= -INFINITY_SCORE ? "-INFINITY" : String(score);
}

/**
 * True if a cluster option accepts the text as a number: it starts with an integer, or is
 * `INFINITY` in capitals with an optional sign.
 */
export function isNumber(text: string): boolean {
  return /^[+-]?INFINITY$/.test(text) || leadingInteger(text) !== null;
}

/** Adds scores. -INFINITY overrides INFINITY, and both override any finite score. */
export function addScores(a: number, b: number): number {
  if (a <= -INFINITY_SCORE || b <= -INFINITY_SCORE) return -INFINITY_SCORE;
  if (a >= INFINITY_SCORE || b >= INFINITY_SCORE) return INFINITY_SCORE;
  return clip(a + b);
}

/**
 * Parses a duration with an optional unit (`20`, `20s`, `5 min`, `100ms`) to milliseconds.
 * Fractions are dropped. Signs and ISO 8601 durations are not accepted. Returns null if the text is
 * unparsable.
 */
export function parseTimeMs(text: string | null): number | null {
  const [, plain, unit] = /^(\d{1,9})(m?s)?$/.exec(text ?? "") ?? [];
  if (plain !== undefined) return Number(plain) * (unit === "ms" ? 1 : 1000);
  const ms = readTime(text);
  return ms === null ? null : Number(ms);
}

/**
 * Like `parseTimeMs`, but keeps the fraction of `1.5s`, rounded to milliseconds. For the parameters
 * of fence devices, where a delay of `0.5` must not become no delay. The spellings must not differ
 * between releases: two nodes that disagree about a delay can fence each other.
 */
export function parseFractionalTimeMs(text: string): number | null {
  const isExact = /^\d+(\.\d+)?\s*(s|sec|ms|msec|us|usec|m|min|h|hr)?$/i.test(text.trim());
  const time = isExact ? splitTime(text.trim()) : null;
  if (time === null) return null;
  return Math.round(Number(time.whole + time.fraction) * (Number(time.unitUs) / 1000));
}

/**
 * Parses an operation timeout to milliseconds. As in Pacemaker 3, the maximum is 24.8 days, which
 * agents can hold. Returns 20 s if the text is unparsable.
 */
export function parseTimeoutMs(text: string | null): number {
  return Math.min(parseTimeMs(text) ?? DEFAULT_TIMEOUT_MS, INT32_MAX);
}

/**
 * Parses an interval to milliseconds, from a time or an ISO 8601 duration such as `PT30S`. Returns
 * 0 if the text is unparsable.
 */
export function parseIntervalMs(text: string | null): number {
  return Math.min(readIntervalMs(text) ?? 0, INTERVAL_MS_MAX);
}

/**
 * Like `parseIntervalMs`, but without the upper limit, and returns null if the text is unparsable.
 */
export function readIntervalMs(text: string | null): number | null {
  return text?.startsWith("P") === true ? readDurationMs(text) : parseTimeMs(text);
}

function clip(value: number): number {
  return Math.max(-INFINITY_SCORE, Math.min(INFINITY_SCORE, value));
}

const INT64_MAX = 2n ** 63n - 1n;

/**
 * Returns the integer at the start of the text, after any whitespace, or null if there is none or
 * it exceeds 64 bits.
 */
export function leadingInteger(text: string): number | null {
  if (/^-?\d{1,15}$/.test(text)) return Number(text) + 0; // `+ 0` turns -0 into 0
  const found = /^[ \t\r\n\v\f]*([+-]?)(\d+)/.exec(text);
  if (found?.[2] === undefined) return null;
  const size = readDigits(found[2]);
  if (size > INT64_MAX) return null;
  return found[1] === "-" ? -Number(size) : Number(size);
}

/**
 * Parses digits, capping the result at the largest 20-digit number. Longer numbers are slow to
 * parse and overflow 64 bits anyway.
 */
function readDigits(digits: string): bigint {
  const start = /^0*/.exec(digits)![0].length;
  return BigInt(digits.length - start > 20 ? "9".repeat(20) : digits.slice(start));
}

/** Parses a time to milliseconds, saturating at the 64-bit maximum. */
function readTime(text: string | null): bigint | null {
  const time = splitTime(text ?? "");
  if (time === null) return null;
  const ms = (readDigits(time.whole) * time.unitUs) / 1000n;
  return ms > INT64_MAX ? INT64_MAX : ms;
}

/** Splits `1.5s` into `1`, `.5` and its unit in microseconds. Returns null if it is no time. */
function splitTime(text: string): { whole: string; fraction: string; unitUs: bigint } | null {
  const [, whole, fraction = "", unit = ""] =
    /^[ \t]*(\d+)(\.\d*)?[\d.]*[ \t]*(.*)$/s.exec(text) ?? [];
  const unitUs = unitFactor(unit.toLowerCase());
  return whole === undefined || unitUs === null ? null : { whole, fraction, unitUs };
}

/**
 * Returns the number of microseconds in a time unit. A unit is recognized by its first letters, so
 * `seconds` means `s`. An empty unit means seconds.
 */
function unitFactor(unit: string): bigint | null {
  if (unit === "") return 1_000_000n;
  if (unit.startsWith("ms")) return 1000n;
  if (unit.startsWith("us")) return 1n;
  if (unit.startsWith("s")) return 1_000_000n;
  if (unit.startsWith("m")) return 60_000_000n;
  if (unit.startsWith("h")) return 3_600_000_000n;
  return null;
}

const DAY_MS = 86_400_000;
const INT32_MAX = 2 ** 31 - 1;

/**
 * Parses an ISO 8601 duration with Pacemaker's quirks:
 * - One is subtracted from the number of days, so `P1D` is 0 and `P1W` is six days.
 * - A month has 30 days, and one is subtracted from the number of years.
 * - Parts may come in any order; `T` only decides whether `M` means months or minutes.
 * - Parsing stops at whitespace.
 */
function readDurationMs(text: string): number | null {
  const parts = (/^P([^\s]+)/.exec(text)?.[1] ?? "").match(/T|\+?\d+[YMWDHS]|./gs);
  if (parts === null) return null;
  const sums = { years: 0, months: 0, days: 0, seconds: 0 };
  let inTime = false;
  for (const part of parts) {
    if (part === "T") inTime = true;
    else if (!addDurationPart(sums, part, inTime)) return null;
  }
  const wholeDays = daysOfYearsBefore(sums.years) + sums.months * 30 + Math.max(0, sums.days - 1);
  return wholeDays * DAY_MS + sums.seconds * 1000;
}

/** Adds one part, such as `5M`, to `sums`. Returns false if the part is invalid. */
function addDurationPart(
  sums: { years: number; months: number; days: number; seconds: number },
  part: string,
  inTime: boolean,
): boolean {
  const amount = Number(part.slice(0, -1));
  if (part.length < 2 || amount > INT32_MAX) return false;
  const unit = part.slice(-1);
  if (unit === "Y") sums.years = amount;
  else if (unit === "M" && !inTime) sums.months = amount;
  else if (unit === "M") sums.seconds += amount * 60;
  else if (unit === "W") sums.days += amount * 7;
  else if (unit === "D") sums.days += amount;
  else if (unit === "H") sums.seconds += amount * 3600;
  else sums.seconds += amount;
  return true;
}

function daysOfYearsBefore(year: number): number {
  if (year < 1) return 0;
  const before = year - 1;
  return (
    before * 365 + Math.floor(before / 4) - Math.floor(before / 100) + Math.floor(before / 400)
  );
}
