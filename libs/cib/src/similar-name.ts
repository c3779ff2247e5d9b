/** Suggests the existing name that a misspelt name probably means. */
import { editDistance } from "@quorate/core";

/**
 * The maximum length of a name that is compared. Longer names are unlikely to be typos, and the
 * cost is quadratic in the length.
 */
const LENGTH_MAX = 64;
/** Minimum length for a substring match. Shorter substrings occur in too many names. */
const PART_MIN = 4;

/**
 * Returns the name closest to `given`, ignoring case, `_` and `-`. If no name is within a few
 * typos, falls back to a substring match, so that `netmask` finds `cidr_netmask`. Returns null if
 * that fails too.
 */
export function similarName(given: string, names: Iterable<string>): string | null {
  const plain = plainOf(given);
  if (plain === "" || given.length > LENGTH_MAX) return null;
  const known = [...names];
  const [nearest] = known
    .map((name) => ({ name, distance: distanceOf(plainOf(name), plain) }))
    .filter(({ name, distance }) => distance <= typosAllowed(plainOf(name), plain))
    .toSorted((a, b) => a.distance - b.distance);
  if (nearest !== undefined) return nearest.name;
  return plain.length < PART_MIN
    ? null
    : (known.find((name) => plainOf(name).includes(plain)) ?? null);
}

function plainOf(name: string): string {
  return name.toLowerCase().replaceAll(/[_-]/g, "");
}

/** Edit distance, where swapping two adjacent letters counts as one edit. */
function distanceOf(name: string, given: string): number {
  let at = 0;
  while (at < name.length && name[at] === given[at]) at += 1;
  const swapped = name.slice(0, at) + (name[at + 1] ?? "") + (name[at] ?? "") + name.slice(at + 2);
  return swapped === given && name !== given ? 1 : editDistance(name, given);
}

/**
 * Returns the number of typos to tolerate. A name shorter than three letters is suggested only if
 * the input starts with that name: `ipp` suggests `ip`, but `io` does not.
 */
function typosAllowed(name: string, given: string): number {
  if (name.length < 3) return given.startsWith(name) ? 1 : 0;
  return Math.min(2, Math.floor(name.length / 3));
}
