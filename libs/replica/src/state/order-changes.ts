/** Tells cheaply that a change has removed no order, so that most changes need no comparison. */
import { type XmlElement, child, memoized, ownMeta } from "@quorate/cib";

const RESOURCES: ReadonlySet<string> = new Set(["primitive", "group", "clone", "master", "bundle"]);

/** Both are configuration sections. Unchanged elements are the same objects in both. */
export function keepsAllOrders(before: XmlElement, after: XmlElement): boolean {
  const added = (from: XmlElement, to: XmlElement, name: string): readonly XmlElement[] => {
    const [old, now] = [child(from, name), child(to, name)];
    if (old === now) return [];
    const known = new Set(old?.children);
    return (now?.children ?? []).filter((one) => !known.has(one));
  };
  // An order may refer to a set of another constraint
  const isOrder = (one: XmlElement): boolean =>
    one.name === "rsc_order" || child(one, "resource_set") !== null;
  const shapes = new Set(added(before, after, "resources").map(shapeOf));
  return (
    ["tags", "rsc_defaults"].every((name) => child(before, name) === child(after, name)) &&
    !added(after, before, "constraints").some(isOrder) &&
    added(after, before, "resources").every((one) => shapes.has(shapeOf(one)))
  );
}

/** Returns a text with all that decides the links of a resource. */
const shapeOf: (resource: XmlElement) => string = memoized((resource) => {
  const { id, template } = resource.attributes;
  const members = resource.children.filter(({ name }) => RESOURCES.has(name)).map(shapeOf);
  return `${resource.name} ${id} ${template} ${ownMeta(resource, "ordered")} (${members.join()})`;
});
