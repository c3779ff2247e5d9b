/** Sets individual nvpairs in existing sets: cluster options, defaults and node attributes. */
import { type XmlElement, attribute, makeElement } from "@quorate/cib";

/** True if an nvpair set is unconditional, meaning that it has no rule and no `id-ref`. */
export function isPlainSet(set: XmlElement): boolean {
  return attribute(set, "id-ref") === null && set.children.every(({ name }) => name === "nvpair");
}

interface Wanted {
  /** The element name of the sets, such as `meta_attributes`. */
  readonly name: string;
  /**
   * The id of the nvpair set to which new pairs are preferably added. If a set must be created, it
   * gets this id. Null means no preference.
   */
  readonly id: string | null;
}

/**
 * Writes `pairs` into the nvpair `sets`. A pair whose name already exists is updated in place, and
 * a new pair is added to a set. Sets with a rule or an `id-ref` are never changed.
 */
export function withPairs(
  sets: readonly XmlElement[],
  pairs: readonly XmlElement[],
  { name, id }: Wanted,
): XmlElement[] {
  const result = [...sets];
  const isOpen = (set: XmlElement): boolean => set.name === name && isPlainSet(set);
  for (const pair of pairs) {
    const known = result.findIndex((set) => isOpen(set) && pairNamed(set, pair) !== undefined);
    const preferred = result.findIndex((set) => isOpen(set) && attribute(set, "id") === id);
    const at = [known, preferred, result.findIndex(isOpen)].find((found) => found >= 0) ?? -1;
    const set = result[at];
    if (set !== undefined) result[at] = withPair(set, pair);
    else result.push(makeElement(name, id === null ? {} : { id }, [pair]));
  }
  return result;
}

/** Gives the values of `given` to every plain set of its kind that has their names. */
export function withPairsEverywhere(sets: readonly XmlElement[], given: XmlElement): XmlElement[] {
  return sets.map((set) => {
    if (set.name !== given.name || !isPlainSet(set)) return set;
    const shared = given.children.filter((pair) => pairNamed(set, pair) !== undefined);
    const values = shared.map(({ attributes: { name = "", value = "" } }) =>
      makeElement("nvpair", { name, value }),
    );
    return values.reduce(withPair, set);
  });
}

export function withPair(set: XmlElement, pair: XmlElement): XmlElement {
  const old = pairNamed(set, pair);
  if (old === undefined) return { ...set, children: [...set.children, pair] };
  if (attribute(old, "value") === attribute(pair, "value")) return set;
  const changed = {
    ...old,
    attributes: { ...old.attributes, ...pair.attributes },
    place: pair.place,
  };
  return { ...set, children: set.children.map((inner) => (inner === old ? changed : inner)) };
}

function pairNamed(set: XmlElement, pair: XmlElement): XmlElement | undefined {
  const name = attribute(pair, "name");
  return set.children.find((inner) => inner.name === "nvpair" && attribute(inner, "name") === name);
}
