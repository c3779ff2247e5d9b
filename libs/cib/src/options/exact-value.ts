/**
 * Finds the durations and numbers that the lenient parsers read as another value than the written
 * one, such as `1m30s`, which counts as a minute.
 */
import { INFINITY_SCORE, leadingInteger, scoreText } from "../values.ts";
import type { OptionKind } from "./option-table.ts";
import { parseOption } from "./read-option.ts";

/** `amount` is a utilization: a signed integer of 32 bits. */
export type NumericKind = Extract<OptionKind, string> | "amount";

export interface Misreading {
  /** The value that takes effect, such as `60s`, or null if the default does. */
  readonly meaning: string | null;
  /** A valid spelling, of the intended value if that is clear. */
  readonly spelling: string;
}

const SECOND_MS = 1_000;
const UNITS: readonly (readonly [RegExp, number])[] = [
  [/^(?:us|usecs?|microseconds?)$/, 0.001],
  [/^(?:ms|msecs?|milliseconds?)$/, 1],
  [/^(?:|s|secs?|seconds?)$/, SECOND_MS],
  [/^(?:m|mins?|minutes?)$/, 60_000],
  [/^(?:h|hrs?|hours?)$/, 3_600_000],
  [/^(?:d|days?)$/, 86_400_000],
  [/^(?:w|weeks?)$/, 604_800_000],
];
const TERM = /(\d+(?:\.\d*)?)\s*([a-z]*)\s*/gy;
const ISO_DURATION = /^P(?:\d+W)?(?:\d+D)?(?:T(?:\d+H)?(?:\d+M)?(?:\d+S)?)?$/;
const TIME_KINDS: ReadonlySet<NumericKind> = new Set(["time", "timeout", "wait", "delay"]);
const SCORE_KINDS: ReadonlySet<NumericKind> = new Set(["score", "threshold", "number", "positive"]);
const AMOUNT_LIMIT = 2 ** 31;

/** Returns null if the text is read as it is written, or if the kind is no duration or number. */
export function misreading(kind: OptionKind | "amount", text: string): Misreading | null {
  if (typeof kind !== "string" || text.toLowerCase() === "#default") return null;
  if (TIME_KINDS.has(kind)) return misreadTime(kind, text);
  const isNumeric = SCORE_KINDS.has(kind) || ["integer", "percentage", "amount"].includes(kind);
  return isNumeric ? misreadNumber(kind, text) : null;
}

/** Says what a text counts as, and how to correct it. */
export function misreadingText({ meaning, spelling }: Misreading): string {
  return `${meaning === null ? "is ignored" : `counts as ${meaning}`}; write it like ${spelling}`;
}

function misreadTime(kind: NumericKind, text: string): Misreading | null {
  if (kind === "delay" && /^\s*-\d+\s*[a-z]*\s*$/i.test(text)) return null;
  const [read, written] = [readAs(kind, text), writtenMs(text)];
  if (read !== null && read === written) return null;
  const isClear = written !== null && readAs(kind, timeText(written)) === written;
  const meaning = read === null ? null : timeText(read);
  return { meaning, spelling: isClear ? timeText(written) : "90s, 10min or 24h" };
}

/** Adds up terms such as `1m` and `30s`. Returns null if any text is left over. */
function writtenMs(text: string): number | null {
  const terms = (
    ISO_DURATION.test(text) ? text.replaceAll(/[PT]/g, "") : text.trim()
  ).toLowerCase();
  const found = [...terms.matchAll(TERM)];
  if (terms === "" || found.map(([all]) => all).join("") !== terms) return null;
  let sum = 0;
  for (const [, amount, unit = ""] of found) {
    const unitMs = UNITS.find(([pattern]) => pattern.test(unit))?.[1];
    if (unitMs === undefined || (unit === "" && found.length > 1)) return null;
    sum += Number(amount) * unitMs;
  }
  // A decimal fraction has no exact binary form
  return Number(sum.toFixed(4));
}

function timeText(ms: number): string {
  if (ms % SECOND_MS !== 0) return `${ms}ms`;
  return ms > 0 && ms % 3_600_000 === 0 ? `${ms / 3_600_000}h` : `${ms / SECOND_MS}s`;
}

function misreadNumber(kind: NumericKind, text: string): Misreading | null {
  const isScore = SCORE_KINDS.has(kind);
  const isColour = /^(?:red|yellow|green|default)$/i.test(text);
  if (isColour && (kind === "score" || kind === "threshold")) return null;
  const read = readAs(kind, text);
  if (read !== null && read === writtenNumber(kind, text)) return null;
  const suffix = kind === "percentage" ? "%" : "";
  const ungrouped = text
    .replaceAll(/(?<=\d)[,_' ](?=\d{3}(?!\d))/g, "")
    .trim()
    .replace(/inf(?:inity)?$/i, "INFINITY");
  const isClear = readAs(kind, ungrouped) === (writtenNumber(kind, ungrouped) ?? Number.NaN);
  return {
    meaning: read === null ? null : `${isScore ? scoreText(read) : read}${suffix}`,
    spelling: isClear ? ungrouped : `100${suffix}${isScore ? " or INFINITY" : ""}`,
  };
}

/** By definition, a score beyond a million is infinite. */
function writtenNumber(kind: NumericKind, text: string): number | null {
  const isScore = SCORE_KINDS.has(kind);
  const digits = isScore ? text.replace("INFINITY", String(INFINITY_SCORE)) : text;
  const pattern = kind === "percentage" ? /^\s*(\+?\d+)%\s*$/ : /^\s*([+-]?\d+)\s*$/;
  const written = Number(pattern.exec(digits)?.[1]) + 0;
  if (Number.isNaN(written)) return null;
  return isScore ? Math.max(-INFINITY_SCORE, Math.min(INFINITY_SCORE, written)) : written;
}

function readAs(kind: NumericKind, text: string): number | null {
  if (kind !== "amount") return parseOption(kind, text) as number | null;
  return Math.max(-AMOUNT_LIMIT, Math.min(AMOUNT_LIMIT - 1, leadingInteger(text) ?? 0));
}
