/** Finds the resources that constraints tie together, directly or transitively. */
import { type XmlElement, attribute, child, readTags } from "@quorate/cib";
import type { ResourceId } from "@quorate/core";
import { type Replica, configuredId, resourceIndex } from "@quorate/replica";

type Indexed = Pick<Replica, "cib" | "index">;

const TYING: ReadonlySet<string> = new Set(["rsc_order", "rsc_colocation"]);

/** Returns the top-level resource that contains `id`, or `id` itself for an orphan. */
export function topOf(replica: Indexed, id: ResourceId): ResourceId {
  const configured = configuredId(id);
  return resourceIndex(replica).topOf.get(configured) ?? configured;
}

/**
 * Returns the top-level resources that contain `ids`, and all top-level resources that are tied to
 * those by order or colocation constraints.
 */
export function tiedTo(replica: Indexed, ids: Iterable<ResourceId>): ReadonlySet<ResourceId> {
  const tops = Array.from(ids, (id) => topOf(replica, id));
  if (tops.length === 0) return new Set();
  const setOf = tiedSets(replica);
  const sets = new Set(tops.map(setOf));
  const all = [...tops, ...resourceIndex(replica).topOf.values()];
  return new Set(all.filter((top) => sets.has(setOf(top))));
}

/**
 * Partitions the top-level resources by their ties. The returned function gives the same resource
 * for all members of one set.
 */
export function tiedSets(replica: Indexed): (top: ResourceId) => ResourceId {
  const sets = new Map<ResourceId, ResourceId[]>();
  for (const tie of readTies(replica)) {
    const parts = new Set(Array.from(new Set(tie), (id) => sets.get(id) ?? [id]));
    const [largest, ...others] = [...parts].sort((a, b) => b.length - a.length);
    if (largest === undefined) continue;
    sets.set(largest[0]!, largest);
    for (const id of others.flat()) {
      largest.push(id);
      sets.set(id, largest);
    }
  }
  return (top) => sets.get(top)?.[0] ?? top;
}

/** The returned function lists the other primitives in a resource's group, or tied to it. */
export function tiedPrimitives(replica: Indexed): (id: ResourceId) => readonly ResourceId[] {
  const setOf = tiedSets(replica);
  const keyOf = (id: ResourceId): ResourceId => setOf(topOf(replica, id));
  const primitives = [...resourceIndex(replica).elementOf].flatMap(([id, { name }]) =>
    name === "primitive" ? [{ id, key: keyOf(id) }] : [],
  );
  return (resource) => {
    const [own, set] = [configuredId(resource), keyOf(resource)];
    return primitives.filter(({ id, key }) => key === set && id !== own).map(({ id }) => id);
  };
}

function readTies(replica: Indexed): readonly (readonly ResourceId[])[] {
  const { root } = replica.cib;
  const constraints = child(child(root, "configuration") ?? root, "constraints");
  // A constraint may name a tag or a template instead of the resources that have it
  const tagged = new Map<string, readonly ResourceId[]>(readTags(root));
  for (const [id, element] of resourceIndex(replica).elementOf) {
    const template = attribute(element, "template");
    if (template !== null) tagged.set(template, [...(tagged.get(template) ?? []), id]);
  }
  return (constraints?.children ?? [])
    .filter(({ name }) => TYING.has(name))
    .map((constraint) =>
      namesIn(constraint)
        .flatMap((name) => tagged.get(name) ?? [name])
        .map((id) => topOf(replica, id)),
    );
}

function namesIn(element: XmlElement): ResourceId[] {
  const names = element.name === "resource_ref" ? ["id"] : ["first", "then", "rsc", "with-rsc"];
  return [
    ...names.flatMap((name) => attribute(element, name) ?? []),
    ...element.children.flatMap(namesIn),
  ];
}
