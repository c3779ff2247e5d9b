/** Values of options that several commands have. Each throws commander's InvalidArgumentError. */
import { InvalidArgumentError } from "commander";

export function parseNumber(text: string): number {
  if (!/^\d{1,15}$/.test(text)) throw new InvalidArgumentError("Give a number.");
  return Number(text);
}

export function parseSeconds(text: string): number {
  const seconds = Number(text);
  if (text.trim() !== "" && seconds >= 0 && seconds <= 86_400) return seconds;
  throw new InvalidArgumentError("Seconds between 0 and 86400 are expected.");
}
