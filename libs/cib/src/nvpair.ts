/**
 * Name-value sets: `cluster_property_set`, `instance_attributes`, `meta_attributes`, `utilization`
 * and their nvpairs.
 */
import type { Cib, XmlElement } from "./types.ts";
import { parseScore } from "./values.ts";
import { attribute, children, makeElement } from "./xml/element.ts";

/**
 * Returns the pairs of one set in document order. The first pair of each name wins. Rules,
 * references to other sets, and pairs without a name or value are ignored. An inner `attributes`
 * wrapper (Heartbeat 2.0) is accepted.
 */
export function readNvpairs(set: XmlElement): ReadonlyMap<string, string> {
  const values = new Map<string, string>();
  const pairs = set.children.flatMap((inner) =>
    inner.name === "attributes"
      ? children(inner, "nvpair")
      : inner.name === "nvpair"
        ? [inner]
        : [],
  );
  for (const pair of pairs) {
    const name = attribute(pair, "name");
    const value = attribute(pair, "value");
    if (name !== null && value !== null && !values.has(name)) values.set(name, value);
  }
  return values;
}

/**
 * Returns the attribute sets with the given element name, in order of precedence. A higher score
 * comes first. Among equal scores, the set that is later in the document comes first.
 */
export function setsByPrecedence(parent: XmlElement, name: string): readonly XmlElement[] {
  return children(parent, name)
    .map((set, at) => ({ set, at, score: parseScore(attribute(set, "score")) }))
    .toSorted((a, b) => b.score - a.score || b.at - a.at)
    .map(({ set }) => set);
}

/**
 * Returns the raw value of a cluster option, or null if it is not set. `cib-bootstrap-options`
 * wins, then the other sets by score. Sets with rules are skipped, because only the scheduler
 * evaluates time-dependent rules.
 */
export function clusterOption(cib: Pick<Cib, "root">, name: string): string | null {
  const configuration = cib.root.children.find((section) => section.name === "configuration");
  const config = configuration?.children.find((section) => section.name === "crm_config");
  if (config === undefined) return null;
  const sets = rankedSets(config.children, "cluster_property_set").filter(
    (set) => children(set, "rule").length === 0,
  );
  let found: string | null = null;
  for (const set of sets) {
    const value = readNvpairs(set).get(name) ?? null;
    // `#default` cancels the value from a higher-precedence set (scheduler rule 1-state B3)
    if (value?.toLowerCase() === "#default") found = null;
    else found ??= value;
  }
  return found;
}

/** Like `setsByPrecedence`, but among properties, `cib-bootstrap-options` always comes first. */
export function rankedSets(sets: readonly XmlElement[], kind: string): readonly XmlElement[] {
  const ranked = setsByPrecedence(makeElement("owner", {}, sets), kind);
  const isFirst = (set: XmlElement): boolean =>
    kind === "cluster_property_set" && attribute(set, "id") === "cib-bootstrap-options";
  return [...ranked.filter(isFirst), ...ranked.filter((set) => !isFirst(set))];
}
