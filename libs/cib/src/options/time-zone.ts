/**
 * The cluster property `time-zone`, in which rules read hours and dates. Pacemaker uses the local
 * time of the DC; a property gives the same result on every node. Without it, rules use UTC.
 */
import { type Issue, zoneAbbreviationWarning } from "@quorate/core";
import { liveIssue } from "../check/issue-for-element.ts";
import type { XmlElement } from "../types.ts";
import { attribute, child, descendants } from "../xml/element.ts";
import { memoized } from "../xml/memoize.ts";

export const TIME_ZONE = "time-zone";

const DAY_MS = 86_400_000;
const UTC_NAMES = /^(?:Etc\/)?(?:UTC|UCT|GMT[-+]?0?|Universal|Zulu|Greenwich)$/i;
const FORMATS = new Map<string, Intl.DateTimeFormat | null>();
const FORMATS_MAX = 64;

/** Returns null if the zone is unknown. */
function formatOf(timeZone: string): Intl.DateTimeFormat | null {
  const known = FORMATS.get(timeZone);
  if (known !== undefined) return known;
  if (FORMATS.size >= FORMATS_MAX) FORMATS.clear();
  try {
    FORMATS.set(
      timeZone,
      // oxlint-disable-next-line no-restricted-globals -- the language and the zone are explicit
      new Intl.DateTimeFormat("en-US", { timeZone, timeZoneName: "longOffset" }),
    );
  } catch (error) {
    if (!(error instanceof RangeError)) throw error;
    FORMATS.set(timeZone, null);
  }
  return FORMATS.get(timeZone) ?? null;
}

export function isUtc(zone: string): boolean {
  return UTC_NAMES.test(zone);
}

export function isTimeZone(zone: string): boolean {
  return isUtc(zone) || formatOf(zone) !== null;
}

/** Returns how far the zone's clocks are ahead of UTC at a time. No or an unknown zone gives 0. */
export function zoneOffsetMs(zone: string | null, atMs: number): number {
  const format = zone === null || isUtc(zone) ? null : formatOf(zone);
  if (format === null || Number.isNaN(new Date(atMs).getTime())) return 0;
  const [, sign, hours = "0", minutes = "0"] =
    /GMT([-+])(\d+):(\d+)/.exec(format.format(atMs)) ?? [];
  const offsetMs = (Number(hours) * 60 + Number(minutes)) * 60_000;
  return sign === "-" ? -offsetMs : offsetMs;
}

/**
 * Returns the time at which the zone's clocks show `clockMs`. A reading that occurs twice means the
 * first time, and one that daylight saving skips is moved forward.
 */
export function timeOfClock(zone: string | null, clockMs: number): number {
  const [before, after] = [
    zoneOffsetMs(zone, clockMs - DAY_MS),
    zoneOffsetMs(zone, clockMs + DAY_MS),
  ];
  if (before === after) return clockMs - before;
  const fits = (offsetMs: number): boolean => zoneOffsetMs(zone, clockMs - offsetMs) === offsetMs;
  return clockMs - (fits(before) || !fits(after) ? before : after);
}

/** Returns an error for each `time-zone` that names no zone. */
export function timeZoneErrors(root: XmlElement): Issue[] {
  return zonePairs(root).flatMap((pair) => {
    const value = attribute(pair, "value");
    if (value === null || value.toLowerCase() === "#default" || isTimeZone(value)) return [];
    const advice = "expected a zone such as Europe/Berlin or UTC; see `timedatectl list-timezones`";
    return [
      liveIssue("error", pair, `${TIME_ZONE}=${JSON.stringify(value.slice(0, 60))}: ${advice}`),
    ];
  });
}

/** Warns about a `time-zone` such as BST, which means Bangladesh and not British Summer Time. */
export function abbreviatedZoneWarnings(root: XmlElement): Issue[] {
  return zonePairs(root).flatMap((pair) => {
    const value = attribute(pair, "value") ?? "";
    const warning = isTimeZone(value) ? zoneAbbreviationWarning(value) : null;
    return warning === null ? [] : liveIssue("warning", pair, `${TIME_ZONE}=${warning}`);
  });
}

/**
 * Warns if rules would be read in UTC on a machine in another zone. `machineZone` is called only if
 * a rule depends on the zone, and returns null for UTC.
 */
export function timeZoneWarnings(root: XmlElement, machineZone: () => string | null): Issue[] {
  const [first] = localDates(child(root, "configuration") ?? root);
  const zone = first === undefined || zonePairs(root).length > 0 ? null : machineZone();
  if (first === undefined || zone === null) return [];
  const message =
    `hours and dates in rules are read as UTC, but this machine is in ${zone}. ` +
    `For local time: quorate property set ${TIME_ZONE}=${zone}`;
  return [liveIssue("warning", first, message)];
}

/** Returns the `date_spec` elements, and the date expressions with a time of day but no offset. */
export const localDates: (element: XmlElement) => readonly XmlElement[] = memoized((element) => {
  const isLocal =
    element.name === "date_spec" ||
    (element.name === "date_expression" &&
      ["start", "end"].some((name) =>
        /(?:[T ]|^\d\d:)[\d:]+$/.test(attribute(element, name) ?? ""),
      ));
  return isLocal ? [element] : element.children.flatMap(localDates);
});

function zonePairs(root: XmlElement): XmlElement[] {
  const options = child(child(root, "configuration") ?? root, "crm_config");
  return options === null ? [] : [...descendants(options)].filter(isZonePair);
}

function isZonePair(element: XmlElement): boolean {
  return element.name === "nvpair" && attribute(element, "name") === TIME_ZONE;
}
