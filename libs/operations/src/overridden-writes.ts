/** Warns of the values that a change writes, and that another set overrides. Pure. */
import {
  type DocumentPair,
  type XmlElement,
  attribute,
  child,
  configurationOf,
  findById,
  rankedSets,
  readNvpairs,
} from "@quorate/cib";

const KINDS = ["cluster_property_set", "meta_attributes", "instance_attributes", "utilization"];
const OWNERS =
  /^(?:crm_config|rsc_defaults|op_defaults|nodes?|resources|primitive|template|group|clone|master)$/;
const WARNINGS_MAX = 10;

/** The values of a new resource override no earlier ones, so they are left out. */
export function overriddenWrites({ before, after }: DocumentPair): readonly string[] {
  const resolve = (set: XmlElement): XmlElement => {
    const reference = attribute(set, "id-ref");
    return (reference === null ? null : findById(after, reference)) ?? set;
  };
  const visit = (old: XmlElement, owner: XmlElement): readonly string[] => {
    if (old === owner) return [];
    const earlier = new Map(old.children.map((one) => [keyOf(one), one]));
    const inner = owner.children.filter(({ name }) => OWNERS.test(name));
    return [
      ...KINDS.flatMap((kind) => {
        const sets = owner.children.filter(({ name }) => name === kind);
        if (sets.length < 2) return [];
        return warningsOf(rankedSets(sets.map(resolve), kind), (set) =>
          sets.includes(set) ? (earlier.get(keyOf(set)) ?? null) : set,
        );
      }),
      ...inner.flatMap((one) => visit(earlier.get(keyOf(one)) ?? one, one)),
    ];
  };
  return visit(configurationOf(before), configurationOf(after)).slice(0, WARNINGS_MAX);
}

function warningsOf(
  ranked: readonly XmlElement[],
  earlierOf: (set: XmlElement) => XmlElement | null,
): readonly string[] {
  return ranked.flatMap((set, at) => {
    const old = earlierOf(set);
    if (old === set) return [];
    const earlier = old === null ? new Map<string, string>() : readNvpairs(old);
    return [...readNvpairs(set)].flatMap(([name, value]) => {
      if (earlier.get(name) === value) return [];
      const higher = ranked.slice(0, at).filter((one) => readNvpairs(one).has(name));
      const plain = higher.findIndex((one) => child(one, "rule") === null);
      const rival = higher
        .slice(0, plain < 0 ? undefined : plain + 1)
        .findLast((one) => readNvpairs(one).get(name) !== value);
      if (rival === undefined) return [];
      const when = child(rival, "rule") === null ? "" : " while its rule applies";
      const [own, other] = [set, rival].map((one) => attribute(one, "id"));
      return `${name} in the set ${own} has no effect: the set ${other} overrides it${when}`;
    });
  });
}

function keyOf(element: XmlElement): string {
  return `${element.name} ${attribute(element, "id")}`;
}
