/** Which resources a constraint ties together, directly or through others. */
import { type XmlElement, attribute, child } from "@quorate/cib";
import type { ResourceId } from "@quorate/core";
import type { Replica } from "./replica.ts";
import { configuredId, resourceIndex } from "./resource-index.ts";

const TYING: ReadonlySet<string> = new Set(["rsc_order", "rsc_colocation"]);
/** Elements that name a resource by their id. */
const REFERENCES: ReadonlySet<string> = new Set(["resource_ref", "obj_ref"]);

/** The top-level resource; of what is not configured any more, the resource itself. */
export function topOf(replica: Replica, id: ResourceId): ResourceId {
  const configured = configuredId(id);
  return resourceIndex(replica).topOf.get(configured) ?? configured;
}

/** These and all that orders and colocations tie to them, by their top-level ids. */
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
  const configuration = child(replica.cib.root, "configuration");
  const section = (name: string): readonly XmlElement[] =>
    (configuration === null ? null : child(configuration, name))?.children ?? [];
  // A constraint may name a tag instead of the resources that have it
  const tagged = new Map(
    section("tags").map((tag) => [attribute(tag, "id") ?? "", tag.children.flatMap(namesIn)]),
  );
  return section("constraints")
    .filter(({ name }) => TYING.has(name))
    .map((constraint) =>
      namesIn(constraint)
        .flatMap((name) => tagged.get(name) ?? [name])
        .map((id) => topOf(replica, id)),
    );
}

function namesIn(element: XmlElement): ResourceId[] {
  const names = REFERENCES.has(element.name) ? ["id"] : ["first", "then", "rsc", "with-rsc"];
  return [
    ...names.flatMap((name) => attribute(element, name) ?? []),
    ...element.children.flatMap(namesIn),
  ];
}
