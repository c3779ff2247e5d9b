/**
 * Whether a change of the CIB stays within what a user may write. What is removed or changed must
 * be writable in the document before; what is new or changed must be so in the one after. Elements
 * that only hold others, with no attribute but an id, may be made by everybody, except among the
 * lists themselves. Pure.
 */
import { type XmlElement, attribute, equalElements } from "@quorate/cib";
import { type Access, type AccessMap, accessBelow, accessMap } from "./access-map.ts";
import type { Permission } from "./permissions.ts";

interface Side {
  readonly element: XmlElement;
  /** What the user has on it. */
  readonly access: Access;
}

interface Maps {
  readonly before: AccessMap;
  readonly after: AccessMap;
}

/** Written by the cluster with every change. */
const ROOT_ATTRIBUTES =
  /^(?:admin_epoch|epoch|num_updates|cib-last-written|update-(?:origin|client|user)|crm_feature_set|have-quorum|dc-uuid|validate-with)$/;

/** The path of the first element that the user may not change so; null: all of it is allowed. */
export function refusedChange(
  before: XmlElement,
  after: XmlElement,
  permissions: readonly Permission[],
): string | null {
  const maps = { before: accessMap(before, permissions), after: accessMap(after, permissions) };
  const [was, is] = [before, after].map(withoutRootAttributes) as [XmlElement, XmlElement];
  const access = (map: AccessMap, root: XmlElement): Access => accessBelow(map, root, "none");
  return changeOf(
    { element: was, access: access(maps.before, before) },
    { element: is, access: access(maps.after, after) },
    maps,
    "",
  );
}

function withoutRootAttributes(root: XmlElement): XmlElement {
  const kept = Object.entries(root.attributes).filter(([name]) => !ROOT_ATTRIBUTES.test(name));
  return { ...root, attributes: Object.fromEntries(kept) };
}

function changeOf(was: Side, is: Side, maps: Maps, above: string): string | null {
  if (equalElements(was.element, is.element)) return null;
  const path = above + stepOf(is.element);
  const isChanged =
    !sameAttributes(was.element, is.element) || isReordered(was.element, is.element);
  if (isChanged && (was.access !== "write" || is.access !== "write")) return path;
  const [olds, news] = [byKey(was.element), byKey(is.element)];
  for (const [key, element] of olds) {
    const side = { element, access: accessBelow(maps.before, element, was.access) };
    const successor = news.get(key);
    const refused =
      successor === undefined
        ? wholeOf(side, maps.before, path, false)
        : changeOf(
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
    const refused = wholeOf(side, maps.after, path, !isAmongLists(path));
    if (refused !== null) return refused;
  }
  return null;
}

/** An element that comes or goes with all that is in it. */
function wholeOf(
  { element, access }: Side,
  map: AccessMap,
  above: string,
  mayHold: boolean,
): string | null {
  const path = above + stepOf(element);
  const isHolder =
    mayHold &&
    !isAmongLists(path) &&
    Object.keys(element.attributes).every((name) => name === "id");
  if (access !== "write" && !isHolder) return path;
  for (const one of element.children) {
    const refused = wholeOf(
      { element: one, access: accessBelow(map, one, access) },
      map,
      path,
      mayHold,
    );
    if (refused !== null) return refused;
  }
  return null;
}

function isAmongLists(path: string): boolean {
  return path.includes("/acls");
}

function stepOf(element: XmlElement): string {
  const id = attribute(element, "id");
  return `/${element.name}${id === null ? "" : `[@id='${id}']`}`;
}

function sameAttributes(a: XmlElement, b: XmlElement): boolean {
  const names = new Set([...Object.keys(a.attributes), ...Object.keys(b.attributes)]);
  return [...names].every((name) => attribute(a, name) === attribute(b, name));
}

/** What stayed stands in another order: for the members of a group that is a change. */
function isReordered(was: XmlElement, is: XmlElement): boolean {
  const [olds, news] = [[...byKey(was).keys()], [...byKey(is).keys()]];
  const [inBoth, also] = [new Set(news), new Set(olds)];
  const [stayed, now] = [
    olds.filter((key) => inBoth.has(key)),
    news.filter((key) => also.has(key)),
  ];
  return stayed.some((key, at) => key !== now[at]);
}

/** By name and id; elements without one by their number among their like. */
function byKey({ children }: XmlElement): ReadonlyMap<string, XmlElement> {
  const keyed = new Map<string, XmlElement>();
  for (const one of children) {
    const key = `${one.name} ${attribute(one, "id") ?? ""}`;
    let number = 0;
    while (keyed.has(`${key} ${number}`)) number += 1;
    keyed.set(`${key} ${number}`, one);
  }
  return keyed;
}
