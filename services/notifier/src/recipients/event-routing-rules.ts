/**
 * Builds a recipient's route (which events it gets, and when) from the settings that all sink kinds
 * share.
 */
import {
  type HoldRules,
  type Limit,
  type QuietHours,
  type Route,
  WEEKDAYS,
  type Weekday,
} from "@quorate/notifier";
import { type CommonSinkConfig, QUIET_HOURS } from "@quorate/setup";
import { localClock } from "../cluster/local-clock.ts";

const MINUTE_MS = 60_000;
const DAY_MINUTES = 1_440;

/**
 * Builds a recipient's route from the sink's settings. `names` is needed only for a sink that can
 * have several recipients.
 */
export function routeOf(
  config: CommonSinkConfig,
  names: Pick<Route, "name" | "sink" | "alias"> = { name: config.name },
): Route {
  const { match, severity: severityMin = "info", nodes, resources } = config;
  const hold = holdRules(config);
  return {
    ...names,
    match,
    severityMin,
    ...(nodes && { nodes }),
    ...(resources && { resources }),
    ...(hold && { hold }),
  };
}

function holdRules({ quiet, limit, repeats }: CommonSinkConfig): HoldRules | null {
  if ([quiet, limit, repeats].every((rule) => rule === undefined)) return null;
  return {
    quiet: quiet?.hours.map(quietHours),
    localTime: quiet && localClock(quiet.timeZone),
    quietBelow: quiet?.unless,
    limit: limitOf(limit),
    repeats: limitOf(repeats),
  };
}

function limitOf(limit: CommonSinkConfig["limit"]): Limit | undefined {
  return limit && { events: limit.events, periodMs: limit.minutes * MINUTE_MS };
}

/** Parses text such as `mon-fri 12:00-13:00`. */
export function quietHours(text: string): QuietHours {
  const [, days, from = "", to = ""] = QUIET_HOURS.exec(text) ?? [];
  const hours = { from: minutesOf(from), to: minutesOf(to) };
  return days === undefined ? hours : { ...hours, days: daysOf(days.toLowerCase()) };
}

function minutesOf(time: string): number {
  const [hours = 0, minutes = 0] = time.split(":").map(Number);
  return (hours * 60 + minutes) % DAY_MINUTES;
}

function daysOf(text: string): readonly Weekday[] {
  return text.split(",").flatMap((range) => {
    const [first = 0, last = first] = range
      .split("-")
      .map((name) => WEEKDAYS.findIndex((one) => one === name));
    const count = ((last - first + 7) % 7) + 1;
    return Array.from({ length: count }, (_, at) => WEEKDAYS[(first + at) % 7]!);
  });
}
