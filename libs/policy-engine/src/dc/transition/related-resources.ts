/** Finds the resources that constraints tie together, directly or transitively. */
import { type XmlElement, attribute, child, readTags } from "@quorate/cib";
import type { ResourceId } from "@quorate/core";
import { type Replica, configuredId, resourceIndex } from "@quorate/replica";

const TYING: ReadonlySet<string> = new Set(["rsc_order", "rsc_colocation"]);

/** Returns the top-level resource that contains `id`, or `id` itself for an orphan. */
export function topOf(replica: Replica, id: ResourceId): ResourceId {
  const configured = configuredId(id);
  return resourceIndex(replica).topOf.get(configured) ?? configured;
}

/**
 * Returns the top-level resources that contain `ids`, and all top-level resources that are tied to
 * those by order or colocation constraints.
 */
export function tiedTo(replica: Replica, ids: Iterable<ResourceId>): ReadonlySet<ResourceId> {
  const tied = new Set(Array.from(ids, (id) => topOf(replica, id)));
  if (tied.size === 0) return tied;
  const ties = readTies(replica);
  for (let before = -1; tied.size > before;) {
    before = tied.size;
    for (const tie of ties) {
      if (tie.some((id) => tied.has(id))) for (const id of tie) tied.add(id);
    }
  }
  return tied;
}

function readTies(replica: Replica): readonly (readonly ResourceId[])[] {
  const { root } = replica.cib;
  const constraints = child(child(root, "configuration") ?? root, "constraints");
  // A constraint may name a tag instead of the tagged resources
  const tagged = readTags(root);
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
