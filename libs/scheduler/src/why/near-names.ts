/** Names that somebody may have meant who wrote one that does not exist. Pure. */
import { editDistance } from "@quorate/core";

const SHOWN_MAX = 3;

/** `; did you mean web_ip or web_fs?`, nearest first; "" when nothing is near. */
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

/** The beginning or the end of a name (`web` of `web_ip`) is as near as one wrong letter. */
function distanceOf(wanted: string, name: string): number {
  return wanted.length > 1 && (name.startsWith(wanted) || name.endsWith(wanted))
    ? 1
    : editDistance(wanted, name);
}
