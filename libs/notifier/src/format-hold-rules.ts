/** Formats a recipient's quiet hours and rate limits for display. */
import type { HoldRules, Limit } from "./hold-rules.ts";
import type { QuietHours } from "./quiet-hours.ts";

const MINUTE_MS = 60_000;

/** Returns texts such as `quiet hours 22:00-07:00` or `at most 20 events in 10 min`. */
export function holdTexts({ quiet = [], limit, repeats }: HoldRules): readonly string[] {
  return [
    ...(quiet.length === 0 ? [] : [`quiet hours ${quiet.map(hoursText).join(", ")}`]),
    ...(limit === undefined ? [] : [limitText(limit, "events")]),
    ...(repeats === undefined ? [] : [limitText(repeats, "of the same kind")]),
  ];
}

function limitText({ events, periodMs }: Limit, what: string): string {
  return `at most ${events} ${what} in ${periodMs / MINUTE_MS} min`;
}

function hoursText({ days, from, to }: QuietHours): string {
  const span = `${clockText(from)}-${clockText(to)}`;
  return days === undefined ? span : `${days.join(",")} ${span}`;
}

function clockText(minutes: number): string {
  const [hour, minute] = [Math.floor(minutes / 60), minutes % 60];
  return [hour, minute].map((part) => String(part).padStart(2, "0")).join(":");
}
