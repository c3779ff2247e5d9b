/**
 * Reads the nodes to which `resource-discovery=exclusive` confines a resource. The result holds for
 * every status and time, so it may list more nodes than the scheduler would use, but never fewer.
 */
import { type XmlElement, child, configurationOf, parseWord } from "@quorate/cib";
import type { NodeName, ResourceId } from "@quorate/core";
import { resourceIndex } from "@quorate/replica";
import { type Indexed, constrainedResources } from "./constrained-resources.ts";
import { isSingle, topOf } from "./related-resources.ts";

/** The possible nodes of each primitive. A primitive without an entry may run anywhere. */
export type ExclusiveNodes = ReadonlyMap<ResourceId, ReadonlySet<NodeName>>;

export function exclusiveNodes(replica: Indexed): ExclusiveNodes {
  const locations = exclusiveLocations(replica);
  if (locations.length === 0 || locations.some(hasUnnamedResources)) return new Map();
  const names = unambiguousNodes(replica);
  const nodesOf = new Map<ResourceId, Set<NodeName>>();
  const confined = new Set<ResourceId>();
  const unknown = new Set<ResourceId>();
  for (const location of locations) {
    const { node = "", score } = location.attributes;
    const isFixed = names.has(node) && score !== undefined && isUnconditional(location);
    for (const id of constrainedResources(replica, location)) {
      const top = topOf(replica, id);
      nodesOf.set(top, (nodesOf.get(top) ?? new Set<NodeName>()).add(node));
      if (!isFixed) unknown.add(top);
      // On a group's member, the constraint restricts only the probes
      else if (id === top) confined.add(top);
    }
  }
  const { primitivesOf } = resourceIndex(replica);
  return new Map(
    [...confined]
      .filter((top) => !unknown.has(top) && isSingle(replica, top))
      .flatMap((top) => primitivesOf.get(top)!.map((id) => [id, nodesOf.get(top)!] as const)),
  );
}

function exclusiveLocations({ cib }: Indexed): readonly XmlElement[] {
  const constraints = child(configurationOf(cib.root), "constraints")?.children ?? [];
  return constraints.filter(
    ({ attributes }) => parseWord(attributes["resource-discovery"], ["exclusive"]) !== null,
  );
}

function hasUnnamedResources({ attributes, children }: XmlElement): boolean {
  return "rsc-pattern" in attributes || children.some((set) => "id-ref" in set.attributes);
}

/** False if a rule, a lifetime or a role decides whether the constraint applies. */
function isUnconditional({ attributes, children }: XmlElement): boolean {
  const isPlainSet = (part: XmlElement): boolean =>
    part.name === "resource_set" && !("role" in part.attributes) && !("rsc" in attributes);
  return !("role" in attributes) && children.every(isPlainSet);
}

/** The scheduler ignores the case of a node's name, and a constraint for an unknown node. */
function unambiguousNodes({ cib }: Indexed): ReadonlySet<NodeName> {
  const nodes = child(configurationOf(cib.root), "nodes")?.children ?? [];
  const names = nodes.flatMap(({ attributes }) => attributes["uname"] ?? []);
  const folded = new Set(names.map((name) => name.toLowerCase()));
  return new Set(folded.size === names.length ? names : []);
}
