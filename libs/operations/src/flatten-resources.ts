/**
 * Converts between nested resources and a flat list in which a group or clone refers to its members
 * by id, as in crmsh. In the flat form, each resource can be defined, changed and removed
 * separately, in any order.
 */
import { type XmlElement, attribute } from "@quorate/cib";
import type { Issue } from "@quorate/core";
import { suggestion } from "./refusal.ts";
import { MEMBER } from "./statement.ts";

const CONTAINERS: ReadonlySet<string> = new Set(["group", "clone", "master", "bundle"]);
const MEMBERS: ReadonlySet<string> = new Set(["primitive", "group"]);

/** Flattens the resources. Each group or clone is followed by its members. */
export function flattenResources(resources: readonly XmlElement[]): XmlElement[] {
  return resources.flatMap((resource) => {
    if (!CONTAINERS.has(resource.name)) return [resource];
    const inside = resource.children.filter(({ name }) => MEMBERS.has(name));
    const children = resource.children.map((inner) => {
      const attributes = { id: attribute(inner, "id") ?? "" };
      return MEMBERS.has(inner.name) ? { ...inner, name: MEMBER, attributes, children: [] } : inner;
    });
    return [{ ...resource, children }, ...flattenResources(inside)];
  });
}

export function membersOf({ children }: XmlElement): readonly string[] {
  return children
    .filter(({ name }) => name === MEMBER)
    .map((inner) => attribute(inner, "id") ?? "");
}

/**
 * Moves members back into their groups and clones; other resources keep their order. Invalid
 * memberships are added to `issues`, and stay references.
 */
export function nestResources(resources: readonly XmlElement[], issues: Issue[]): XmlElement[] {
  const byId = new Map(resources.map((resource) => [attribute(resource, "id") ?? "", resource]));
  const holders = new Map<string, string>();
  const addError = (member: XmlElement, message: string): void => {
    issues.push({ severity: "error", path: "", place: member.place, message });
  };
  for (const holder of resources) {
    const holderId = attribute(holder, "id") ?? "";
    for (const member of holder.children.filter(({ name }) => name === MEMBER)) {
      const id = attribute(member, "id") ?? "";
      const other = holders.get(id);
      if (!byId.has(id)) {
        const hint = suggestion(id, byId.keys()) || ": define it too";
        addError(member, `${holderId}: there is no resource ${id}${hint}`);
      } else if (other !== undefined) {
        addError(member, `${id} cannot be in both ${other} and ${holderId}`);
      } else if (isWithin(holderId, id, holders)) {
        addError(holder, `${id} would contain itself`);
      } else {
        holders.set(id, holderId);
      }
    }
  }
  const inside = (resource: XmlElement): XmlElement => {
    if (!resource.children.some(({ name }) => name === MEMBER)) return resource;
    const children = resource.children.map((inner) => {
      const id = attribute(inner, "id") ?? "";
      const isHeld = inner.name === MEMBER && holders.get(id) === attribute(resource, "id");
      return isHeld ? inside(byId.get(id) as XmlElement) : inner;
    });
    return { ...resource, children };
  };
  return resources.filter((one) => !holders.has(attribute(one, "id") ?? "")).map(inside);
}

function isWithin(id: string, outer: string, holders: ReadonlyMap<string, string>): boolean {
  const holder = holders.get(id);
  return id === outer || (holder !== undefined && isWithin(holder, outer, holders));
}
