/** Adds the remembered definitions of deleted primitives to a resources section, disabled. */
import {
  RESTORED_PREFIX,
  type XmlElement,
  attribute,
  child,
  makeElement,
  withAttribute,
  withChild,
  withChildren,
  withSection,
} from "@quorate/cib";
import type { ResourceId } from "@quorate/core";
import { type DeletedPrimitive, elementOf } from "@quorate/replica";
import type { OrderPair } from "./remembered-orders.ts";

/** As in Pacemaker, a deleted resource stops even if it was unmanaged or blocked. */
const SWITCHES: ReadonlySet<string | null> = new Set([
  "target-role",
  "is-managed",
  "maintenance",
  "multiple-active",
]);

const RESTORED = new WeakMap<DeletedPrimitive["definition"], XmlElement>();

interface Relations {
  readonly binding: ReadonlySet<ResourceId>;
  readonly unmanaged: ReadonlySet<ResourceId>;
  readonly pairs: readonly OrderPair[];
}

/**
 * No constraint can order the members of a cloned group, so such a member returns to its position.
 * It joins remaining members only if it is in `binding`, because the later ones then stop.
 */
export function withRestored(
  resources: XmlElement,
  newestFirst: readonly DeletedPrimitive[],
  { binding, unmanaged, pairs }: Relations,
): XmlElement {
  const tops = [...resources.children];
  for (const { id, definition, clone } of newestFirst) {
    const disabled = restored(definition, id);
    const primitive = unmanaged.has(id) ? withMeta(disabled, "is-managed", "false") : disabled;
    // A plain group may have been cloned since
    const members = clone?.members ?? groupAround(id, pairs);
    const from = binding.has(id) ? 0 : resources.children.length;
    const hasSibling = (top: XmlElement): boolean =>
      child(top, "group")?.children.some((one) => members.includes(idOf(one))) === true;
    const at = tops.findIndex((top, position) => position >= from && hasSibling(top));
    if (at >= 0) {
      tops[at] = withChild(tops[at]!, withMember(child(tops[at]!, "group")!, primitive, members));
      continue;
    }
    if (clone === undefined) {
      tops.push(primitive);
      continue;
    }
    const group = makeElement("group", { id: `${RESTORED_PREFIX}${id}-group` }, [primitive]);
    const shell = restored(clone.definition, `${RESTORED_PREFIX}${id}-clone`);
    tops.push(withChild(shell, members.length > 1 ? group : primitive));
  }
  return withChildren(resources, tops);
}

/** Returns the members of the primitive's former group, or none if it was the first or last one. */
function groupAround(id: ResourceId, pairs: readonly OrderPair[]): readonly ResourceId[] {
  const earlier = pairs.filter(({ kind, user }) => kind === "group" && user.id === id);
  const later = pairs.filter(({ kind, provider }) => kind === "group" && provider.id === id);
  if (earlier.length === 0 || later.length === 0) return [];
  return [...earlier.map(({ provider }) => provider.id), id, ...later.map(({ user }) => user.id)];
}

/** Inserts the primitive before the first member that used to follow it. */
function withMember(
  group: XmlElement,
  primitive: XmlElement,
  members: readonly ResourceId[],
): XmlElement {
  const later = members.slice(members.indexOf(idOf(primitive)) + 1);
  const at = group.children.findIndex((one) => later.includes(idOf(one)));
  return withChildren(group, group.children.toSpliced(at < 0 ? Infinity : at, 0, primitive));
}

function restored(definition: DeletedPrimitive["definition"], id: ResourceId): XmlElement {
  const known = RESTORED.get(definition);
  if (known !== undefined) return known;
  // The configuration may use the old ids, and a reference to a duplicate id finds nothing
  let count = 0;
  const copy = (element: XmlElement): XmlElement =>
    withChildren(
      withAttribute(element, "id", `${RESTORED_PREFIX}${id}.${(count += 1)}`),
      element.children.filter((inner) => !isObsolete(inner, element)).map(copy),
    );
  const named = withAttribute(copy(unblocked(elementOf(definition))), "id", id);
  const element = withMeta(named, "target-role", "Stopped");
  RESTORED.set(definition, element);
  return element;
}

function withMeta(resource: XmlElement, name: string, value: string): XmlElement {
  const id = `${RESTORED_PREFIX}${idOf(resource)}.${name}`;
  const pair = makeElement("nvpair", { id: `${id}.value`, name, value });
  return withChildren(resource, [
    ...resource.children,
    makeElement("meta_attributes", { id }, [pair]),
  ]);
}

/** Only a failed stop blocks a deleted resource, whatever `op_defaults` says. */
function unblocked(definition: XmlElement): XmlElement {
  const operations = child(definition, "operations");
  if (operations === null) return definition;
  const missing = ["start", "promote"]
    .filter((name) => !operations.children.some((one) => attribute(one, "name") === name))
    .map((name) => makeElement("op", { name, interval: "0", "on-fail": "restart" }));
  const own = operations.children.map((one) =>
    attribute(one, "name") !== "stop" && blocks(one)
      ? withAttribute(one, "on-fail", "restart")
      : one,
  );
  return withSection(definition, withChildren(operations, [...own, ...missing]));
}

function blocks({ attributes, children }: XmlElement): boolean {
  const value = attributes[attributes["name"] === "on-fail" ? "value" : "on-fail"];
  return value === undefined ? children.some(blocks) : value.toLowerCase() === "block";
}

function isObsolete(element: XmlElement, parent: XmlElement): boolean {
  if (parent.name === "meta_attributes") return SWITCHES.has(attribute(element, "name"));
  return element.name === "op" && attribute(element, "role") === "Stopped";
}

function idOf(element: XmlElement): ResourceId {
  return attribute(element, "id") ?? "";
}
