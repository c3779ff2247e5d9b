/** Suggests similar names for a mistyped name. Pure. */
import { editDistance } from "@quorate/core";

const SHOWN_MAX = 3;

/**
 * Returns a suffix such as `; did you mean web_ip or web_fs?`, closest first, or "" if no name is
 * close.
 */
export function didYouMean(wanted: string, names: Iterable<string>): string {
  const near = [...new Set(names)]
    .map((name) => ({ name, distance: distanceOf(wanted.toLowerCase(), name.toLowerCase()) }))
    .filter(({ distance }) => distance <= Math.max(1, wanted.length / 3));
  const shown = near
    .toSorted((a, b) => a.distance - b.distance || (a.name < b.name ? -1 : 1))
    .slice(0, SHOWN_MAX)
    .map(({ name }) => name);
  return shown.length === 0 ? "" : `; did you mean ${shown.join(" or ")}?`;
}

/** Returns the edit distance. A prefix or suffix of the name (`web` for `web_ip`) counts as 1. */
function distanceOf(wanted: string, name: string): number {
  return wanted.length > 1 && (name.startsWith(wanted) || name.endsWith(wanted))
    ? 1
    : editDistance(wanted, name);
}
