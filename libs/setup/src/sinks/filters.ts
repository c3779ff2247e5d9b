/** The keys of a sink's configuration that filter out or delay events, apart from `match`. */
import { EVENT_SEVERITIES, type EventSeverity } from "@quorate/core";
import { z } from "zod";
import { integer, leaf, list, word } from "../value-schemas.ts";

export interface SinkFilters {
  /** Minimum severity. Defaults to info. */
  readonly severity?: EventSeverity | undefined;
  /**
   * If set, only events about these nodes or resources are sent. `*` is a wildcard, and a group's
   * name also matches its members.
   */
  readonly nodes?: readonly string[] | undefined;
  readonly resources?: readonly string[] | undefined;
  readonly quiet?: QuietConfig | undefined;
  /** The rate limit for all events. Events that exceed the limit are sent later, as a summary. */
  readonly limit?: LimitConfig | undefined;
  /** The rate limit for events that have the same type and concern the same node or resource. */
  readonly repeats?: LimitConfig | undefined;
}

export interface QuietConfig {
  /** Periods such as `22:00-07:00` or `sat,sun 00:00-24:00`. See QUIET_HOURS for the syntax. */
  readonly hours: readonly string[];
  readonly timeZone?: string | undefined;
  /** Events of at least this severity are sent even during quiet hours. */
  readonly unless: EventSeverity;
}

export interface LimitConfig {
  readonly events: number;
  readonly minutes: number;
}

export type FilterKeys = {
  readonly [K in keyof SinkFilters]-?: z.ZodOptional<z.ZodType<Exclude<SinkFilters[K], undefined>>>;
};

const DAY = "(?:sun|mon|tue|wed|thu|fri|sat)";
const DAYS = `${DAY}(?:-${DAY})?`;
const TIME = "(?:[01]?\\d|2[0-3]):[0-5]\\d|24:00";
/** Captures the days on which the period starts, the start time and the end time. */
export const QUIET_HOURS: RegExp = new RegExp(
  `^(?:(${DAYS}(?:,${DAYS})*) +)?(${TIME}) ?- ?(${TIME})$`,
  "i",
);

const PATTERN = /^[^\s\p{Cc}]+$/u;

const severity = (): z.ZodCustom<EventSeverity, EventSeverity> => word(EVENT_SEVERITIES);

const limit = z.strictObject({ events: integer(1, 10_000), minutes: integer(1, 1_440) });

const quiet = z.strictObject({
  hours: list('times such as "22:00-07:00" or "sat,sun 00:00-24:00"', QUIET_HOURS, 1),
  timeZone: leaf<string>("text", "time zone such as Europe/Berlin", isTimeZone).optional(),
  unless: severity().default("critical"),
});

export const filterKeys: FilterKeys = {
  severity: severity().optional(),
  nodes: list("names of nodes", PATTERN, 1).optional(),
  resources: list("names of resources", PATTERN, 1).optional(),
  quiet: quiet.optional(),
  limit: limit.optional(),
  repeats: limit.optional(),
};

function isTimeZone(value: unknown): boolean {
  if (typeof value !== "string") return false;
  try {
    // oxlint-disable-next-line no-restricted-globals -- only asks whether the zone exists
    return new Intl.DateTimeFormat("en", { timeZone: value }) instanceof Intl.DateTimeFormat;
  } catch {
    return false;
  }
}
