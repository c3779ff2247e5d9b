/**
 * Parsers for option values that several commands share. On invalid input, each parser throws
 * commander's InvalidArgumentError.
 */
import { InvalidArgumentError } from "commander";
import { parseDuration } from "./duration.ts";

export function parseNumber(text: string): number {
  if (!/^\d{1,15}$/.test(text)) throw new InvalidArgumentError("Give a number.");
  return Number(text);
}

export function parseSeconds(text: string): number {
  const ms = parseDuration(text, { bareUnitMs: 1_000 });
  if (ms !== null && ms <= 86_400_000) return ms / 1_000;
  throw new InvalidArgumentError("Give 0 to 86400 seconds, or a duration such as 5min.");
}

/** Collects the values of an option that may be repeated. */
export function collectValues(value: string, before: readonly string[] = []): readonly string[] {
  return [...before, value];
}
