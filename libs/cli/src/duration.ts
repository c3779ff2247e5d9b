/** Parses durations on the command line. Times in the CIB use a different syntax. Pure. */

const UNITS: readonly (readonly [names: string, ms: number])[] = [
  ["ms msec msecs millisecond milliseconds", 1],
  ["s sec secs second seconds", 1_000],
  ["m min mins minute minutes", 60_000],
  ["h hr hrs hour hours", 3_600_000],
  ["d day days", 86_400_000],
  ["w week weeks", 604_800_000],
];
const UNIT_MS: ReadonlyMap<string, number> = new Map(
  UNITS.flatMap(([names, ms]) => names.split(" ").map((name) => [name, ms] as const)),
);

const NUMBER = String.raw`\d{1,9}(?:\.\d{1,9})?|\.\d{1,9}`;
const BARE = new RegExp(`^(?:${NUMBER})$`);
const PART = new RegExp(`(${NUMBER}) *([a-z]+) *`, "gy");
/**
 * Matches an ISO 8601 duration. Years and months are not accepted, because they have no fixed
 * length.
 */
const ISO = /^p((?:\d+w)?(?:\d+d)?)(?:t(?=\d)((?:\d+h)?(?:\d+m)?(?:\d+s)?))?$/;

/**
 * Parses `90s`, `3min`, `1.5 hours`, `1h30min` or `PT8H` into milliseconds. Returns null if `text`
 * is not a duration. A number without a unit is accepted only if `bareUnitMs` is given.
 */
export function parseDuration(
  text: string,
  { bareUnitMs }: { readonly bareUnitMs?: number } = {},
): number | null {
  const plain = text.trim().toLowerCase().replace(ISO, "$1$2");
  if (BARE.test(plain)) {
    return bareUnitMs === undefined ? null : Math.round(Number(plain) * bareUnitMs);
  }
  let [totalMs, readLength] = [0, 0];
  for (const [part, count, unit = ""] of plain.matchAll(PART)) {
    const unitMs = UNIT_MS.get(unit);
    if (unitMs === undefined) return null;
    totalMs += Number(count) * unitMs;
    readLength += part.length;
  }
  return readLength > 0 && readLength === plain.length ? Math.round(totalMs) : null;
}
