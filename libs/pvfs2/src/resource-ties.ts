/** Reads which primitives always run on one node, and which start after which. */
import {
  type XmlElement,
  INFINITY_SCORE,
  attribute,
  child,
  children,
  descendants,
  dependenciesOf,
  ordersIn,
  ownMeta,
  parseBoolean,
  parseScore,
  readTags,
} from "@quorate/cib";

export interface ResourceTies {
  /** True if a group or mandatory colocations, also through other resources, join the two. */
  readonly isColocated: (one: string, other: string) => boolean;
  /** Returns the primitives that groups and mandatory orders start before this one. */
  readonly predecessorsOf: (id: string) => ReadonlySet<string>;
}

interface Resources {
  readonly groups: readonly XmlElement[];
  readonly constraints: (name: string) => readonly XmlElement[];
  /** Returns the primitives of a resource, a template or a tag. */
  readonly primitivesOf: (id: string) => readonly string[];
  readonly cloned: ReadonlySet<string>;
}

export function resourceTies(configuration: XmlElement): ResourceTies {
  const resources = readResources(configuration);
  const neighbours = linksOf(colocatedPairs(resources).flatMap(bothWays));
  const earlier = linksOf(orderedPairs(resources).map(([first, then]) => [then, first]));
  // Two resources that are colocated with one clone may use different instances of it
  const isSingle = (id: string): boolean => !resources.cloned.has(id);
  return {
    isColocated: (one, other) => reachable(one, neighbours, isSingle).has(other),
    predecessorsOf: (id) => reachable(id, earlier, () => true),
  };
}

type Pair = readonly [string, string];

function readResources(configuration: XmlElement): Resources {
  const tops = child(configuration, "resources")?.children ?? [];
  const all = tops.flatMap((top) => [...descendants(top)]);
  const members = new Map<string, string[]>();
  for (const one of all.filter(({ name }) => RESOURCES.has(name))) {
    members.set(idOf(one), primitivesIn(one));
  }
  for (const one of all.filter(({ name }) => name === "primitive")) {
    members.get(attribute(one, "template") ?? "")?.push(idOf(one));
  }
  const tags = readTags(configuration);
  const section = child(configuration, "constraints");
  return {
    groups: all.filter(({ name }) => name === "group"),
    constraints: (name) => (section === null ? [] : children(section, name)),
    primitivesOf: (id) => (tags.get(id) ?? [id]).flatMap((one) => members.get(one) ?? []),
    cloned: new Set(
      tops.filter(({ name }) => name !== "primitive" && name !== "group").flatMap(primitivesIn),
    ),
  };
}

const RESOURCES: ReadonlySet<string> = new Set([
  "primitive",
  "template",
  "group",
  "clone",
  "master",
  "bundle",
]);

function colocatedPairs({ groups, constraints, primitivesOf }: Resources): readonly Pair[] {
  const ofGroups = groups.filter((group) => !isOff(group, "collocated")).map(primitivesIn);
  const ofConstraints = constraints("rsc_colocation")
    .filter((one) => parseScore(attribute(one, "score") ?? "INFINITY") === INFINITY_SCORE)
    .flatMap((one) => {
      const side = (name: string): readonly string[] => primitivesOf(attribute(one, name) ?? "");
      const inSets = [...descendants(one)]
        .filter(({ name }) => name === "resource_ref")
        .flatMap((reference) => primitivesOf(idOf(reference)));
      return [...pairs(side("rsc"), side("with-rsc")), ...pairs(inSets, inSets)];
    });
  return [...ofGroups.flatMap(consecutive), ...ofConstraints];
}

function orderedPairs({ groups, constraints, primitivesOf }: Resources): readonly Pair[] {
  const ofGroups = groups.filter((group) => !isOff(group, "ordered")).map(primitivesIn);
  const ofConstraints = dependenciesOf(
    constraints("rsc_order").flatMap((one) => ordersIn(one)),
  ).filter(
    ({ ordersStarts, order, providers, users }) =>
      ordersStarts && !order.isAnyOf && providers.role === "started" && users.role === "started",
  );
  return [
    ...ofGroups.flatMap(consecutive),
    ...ofConstraints.flatMap(({ providers, users }) =>
      pairs(providers.names.flatMap(primitivesOf), users.names.flatMap(primitivesOf)),
    ),
  ];
}

function isOff(group: XmlElement, name: string): boolean {
  return parseBoolean(ownMeta(group, name)) === false;
}

/** Returns the ids that links lead to from `start`, passing only through those that may be. */
function reachable(
  start: string,
  links: ReadonlyMap<string, readonly string[]>,
  mayPass: (id: string) => boolean,
): ReadonlySet<string> {
  const found = new Set(links.get(start));
  for (const id of found) {
    if (mayPass(id)) for (const next of links.get(id) ?? []) found.add(next);
  }
  return found;
}

function linksOf(all: readonly Pair[]): ReadonlyMap<string, readonly string[]> {
  const links = new Map<string, string[]>();
  for (const [from, to] of all) {
    if (!links.has(from)) links.set(from, []);
    links.get(from)!.push(to);
  }
  return links;
}

function bothWays([one, other]: Pair): readonly Pair[] {
  return [
    [one, other],
    [other, one],
  ];
}

function consecutive(ids: readonly string[]): readonly Pair[] {
  return ids.slice(1).map((id, at) => [ids[at]!, id]);
}

function pairs(firsts: readonly string[], seconds: readonly string[]): readonly Pair[] {
  return firsts.flatMap((first) => seconds.map((second): Pair => [first, second]));
}

function primitivesIn(resource: XmlElement): string[] {
  return [...descendants(resource)].filter(({ name }) => name === "primitive").map(idOf);
}

function idOf(element: XmlElement): string {
  return attribute(element, "id") ?? "";
}
