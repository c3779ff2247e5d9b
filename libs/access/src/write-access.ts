/**
 * Decides whether a CIB change stays within what a user may write. A removed or changed element
 * must be writable in the old document, and a new or changed element must be writable in the new
 * document. Pure.
 */
import { type XmlElement, attribute, equalElements, withAttributes } from "@quorate/cib";
import {
  type Access,
  type AccessMap,
  type Permission,
  accessBelow,
  accessMap,
} from "./cib-element-access-levels.ts";

interface Side {
  readonly element: XmlElement;
  /** The user's access to the element. */
  readonly access: Access;
}

interface Maps {
  readonly before: AccessMap;
  readonly after: AccessMap;
}

/** Returns the path of the first element whose change is forbidden, or null. */
export function refusedChange(
  before: XmlElement,
  after: XmlElement,
  permissions: readonly Permission[],
): string | null {
  const maps = {
    before: accessMap(before, permissions),
    after: accessMap(after, permissions, "proposed"),
  };
  return refusedEdit(
    { element: withoutCounters(before), access: accessBelow(maps.before, before, "none") },
    { element: withoutCounters(after), access: accessBelow(maps.after, after, "none") },
    maps,
    "",
  );
}

/** Removes the version counters that the cluster increments with every change. */
export function withoutCounters(root: XmlElement): XmlElement {
  return withAttributes(root, { epoch: null, num_updates: null });
}

function refusedEdit(was: Side, is: Side, maps: Maps, above: string): string | null {
  if (equalElements(was.element, is.element)) return null;
  const path = above + pathStep(is.element);
  const [olds, news] = [byKey(was.element), byKey(is.element)];
  const isChanged = !sameAttributes(was.element, is.element) || isReordered(olds, news);
  if (isChanged && (was.access !== "write" || is.access !== "write")) return path;
  // Refuse the change if the element was writable before but is no longer writable afterwards,
  // which removing a child can cause
  if (was.access === "write" && is.access !== "write") return path;
  for (const [key, element] of olds) {
    const side = { element, access: accessBelow(maps.before, element, was.access) };
    const successor = news.get(key);
    const refused =
      successor === undefined
        ? refusedSubtree(side, maps.before, path, "removed")
        : refusedEdit(
            side,
            { element: successor, access: accessBelow(maps.after, successor, is.access) },
            maps,
            path,
          );
    if (refused !== null) return refused;
  }
  for (const [key, element] of news) {
    if (olds.has(key)) continue;
    const side = { element, access: accessBelow(maps.after, element, is.access) };
    const refused = refusedSubtree(side, maps.after, path, "added");
    if (refused !== null) return refused;
  }
  return null;
}

function refusedSubtree(
  { element, access }: Side,
  map: AccessMap,
  above: string,
  change: "added" | "removed",
): string | null {
  const path = above + pathStep(element);
  const isAllowed = access === "write" || (change === "added" && isScaffolding(element, path));
  if (!isAllowed) return path;
  for (const inner of element.children) {
    const side = { element: inner, access: accessBelow(map, inner, access) };
    const refused = refusedSubtree(side, map, path, change);
    if (refused !== null) return refused;
  }
  return null;
}

/**
 * True if a new element is only a container: it has children and no attribute other than an id,
 * like the set around a new `nvpair`. Creating a container needs no permission, because its
 * children are checked instead.
 */
function isScaffolding(element: XmlElement, path: string): boolean {
  return (
    element.children.length > 0 &&
    !path.startsWith("/cib/configuration/acls") &&
    Object.keys(element.attributes).every((name) => name === "id")
  );
}

function pathStep(element: XmlElement): string {
  const id = attribute(element, "id");
  return `/${element.name}${id === null ? "" : `[@id='${id}']`}`;
}

function sameAttributes(a: XmlElement, b: XmlElement): boolean {
  const names = new Set([...Object.keys(a.attributes), ...Object.keys(b.attributes)]);
  return [...names].every((name) => attribute(a, name) === attribute(b, name));
}

type Keyed = ReadonlyMap<string, XmlElement>;

/**
 * True if the children that exist both before and after the change are in a different order. The
 * order matters for the members of a group.
 */
function isReordered(olds: Keyed, news: Keyed): boolean {
  const before = [...olds.keys()].filter((key) => news.has(key));
  const after = [...news.keys()].filter((key) => olds.has(key));
  return before.some((key, at) => key !== after[at]);
}

/**
 * Indexes an element's children by name and id. Children with the same name and id are numbered in
 * document order.
 */
function byKey({ children }: XmlElement): Keyed {
  const keyed = new Map<string, XmlElement>();
  const counts = new Map<string, number>();
  for (const one of children) {
    const key = `${one.name} ${attribute(one, "id") ?? ""}`;
    const number = counts.get(key) ?? 0;
    counts.set(key, number + 1);
    keyed.set(`${key} ${number}`, one);
  }
  return keyed;
}
