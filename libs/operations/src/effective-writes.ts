/** Makes the options that a text writes take effect, although other sets have them too. Pure. */
import { type XmlElement, attribute, makeElement, rankedSets, readNvpairs } from "@quorate/cib";
import { isPlainSet, withPair } from "./merge-nvpairs.ts";

/**
 * Gives each written value to the plain sets that would override it. `written` has the ids of the
 * sets to which the input has written each name; among those, the usual precedence decides.
 */
export function withWritesInEffect(
  sets: readonly XmlElement[],
  kind: string,
  written: ReadonlyMap<string, ReadonlySet<string | null>>,
): readonly XmlElement[] {
  const changed = new Map(sets.map((set) => [set, set]));
  const ranked = rankedSets(sets, kind).filter(isPlainSet);
  for (const [name, ids] of written) {
    const naming = ranked.filter((set) => readNvpairs(set).has(name));
    const at = naming.findIndex((set) => ids.has(attribute(set, "id")));
    if (at <= 0) continue;
    const pair = makeElement("nvpair", { name, value: readNvpairs(naming[at]!).get(name)! });
    for (const set of naming.slice(0, at)) changed.set(set, withPair(changed.get(set)!, pair));
  }
  return [...changed.values()];
}
