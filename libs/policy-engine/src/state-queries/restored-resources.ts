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
} from "@quorate/cib";
import type { ResourceId } from "@quorate/core";
import { type DeletedPrimitive, elementOf } from "@quorate/replica";

/** As in Pacemaker, a deleted resource stops even if it was unmanaged. */
const SWITCHES: ReadonlySet<string | null> = new Set(["target-role", "is-managed", "maintenance"]);

const RESTORED = new WeakMap<DeletedPrimitive["definition"], XmlElement>();

/**
 * No constraint can order the members of a cloned group, so such a member returns to its position.
 * It joins remaining members only if it is in `binding`, because the later ones then stop.
 */
export function withRestored(
  resources: XmlElement,
  newestFirst: readonly DeletedPrimitive[],
  binding: ReadonlySet<ResourceId>,
): XmlElement {
  const tops = [...resources.children];
  for (const { id, definition, clone } of newestFirst) {
    const primitive = restored(definition, id);
    if (clone === undefined) {
      tops.push(primitive);
      continue;
    }
    const { members } = clone;
    const from = binding.has(id) ? 0 : resources.children.length;
    const hasSibling = (top: XmlElement): boolean =>
      child(top, "group")?.children.some((one) => members.includes(idOf(one))) === true;
    const at = tops.findIndex((top, position) => position >= from && hasSibling(top));
    if (at >= 0) {
      tops[at] = withChild(tops[at]!, withMember(child(tops[at]!, "group")!, primitive, members));
      continue;
    }
    const group = makeElement("group", { id: `${RESTORED_PREFIX}${id}-group` }, [primitive]);
    const shell = restored(clone.definition, `${RESTORED_PREFIX}${id}-clone`);
    tops.push(withChild(shell, members.length > 1 ? group : primitive));
  }
  return withChildren(resources, tops);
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
  const role = copy(makeElement("nvpair", { name: "target-role", value: "Stopped" }));
  const disabling = withChild(copy(makeElement("meta_attributes")), role);
  const element = withAttribute(withChild(copy(elementOf(definition)), disabling), "id", id);
  RESTORED.set(definition, element);
  return element;
}

function isObsolete(element: XmlElement, parent: XmlElement): boolean {
  if (parent.name === "meta_attributes") return SWITCHES.has(attribute(element, "name"));
  return element.name === "op" && attribute(element, "role") === "Stopped";
}

function idOf(element: XmlElement): ResourceId {
  return attribute(element, "id") ?? "";
}
