/** Values of options that several commands have. Each throws commander's InvalidArgumentError. */
import { InvalidArgumentError } from "commander";
import { parseDuration } from "./duration.ts";

export function parseNumber(text: string): number {
  if (!/^\d{1,15}$/.test(text)) throw new InvalidArgumentError("Give a number.");
  return Number(text);
}

export function parseSeconds(text: string): number {
  const ms = parseDuration(text, { bareUnitMs: 1_000 });
  if (ms !== null && ms <= 86_400_000) return ms / 1_000;
  throw new InvalidArgumentError("Seconds between 0 and 86400 are expected, or a duration: 5min.");
}
