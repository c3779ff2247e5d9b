/** Resolves the names in a constraint, which may stand for tags and templates, to resources. */
import { type XmlElement, attribute, readTags } from "@quorate/cib";
import type { ResourceId } from "@quorate/core";
import { type Replica, resourceIndex } from "@quorate/replica";

export type Indexed = Pick<Replica, "cib" | "index">;

/** The returned function lists the resources that a constraint names. It ignores patterns. */
export function constrainedResources(
  replica: Indexed,
): (constraint: XmlElement) => readonly ResourceId[] {
  const tags = readTags(replica.cib.root);
  const derived = new Map<string, ResourceId[]>();
  for (const [id, element] of resourceIndex(replica).elementOf) {
    const template = attribute(element, "template");
    if (template === null) continue;
    if (!derived.has(template)) derived.set(template, []);
    derived.get(template)!.push(id);
  }
  return (constraint) =>
    namesIn(constraint).flatMap((name) => tags.get(name) ?? derived.get(name) ?? [name]);
}

function namesIn(element: XmlElement): ResourceId[] {
  const names = element.name === "resource_ref" ? ["id"] : ["first", "then", "rsc", "with-rsc"];
  return [
    ...names.flatMap((name) => attribute(element, name) ?? []),
    ...element.children.flatMap(namesIn),
  ];
}
