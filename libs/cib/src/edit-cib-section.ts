/**
 * Implements replace, modify, create and delete within one CIB section. Each function returns the
 * original section object if nothing changes.
 */
import type { Issue, Result } from "@quorate/core";
import { err, ok } from "@quorate/core";
import { definesId } from "./schema/schema-configuration.ts";
import type { CibError, XmlElement } from "./types.ts";
import { attribute, descendants, findById, sameIdentity, setAttribute } from "./xml/element.ts";

export type TreeChange = Result<XmlElement, CibError>;

/** Replaces the whole section, or the descendant with the same name and id as `xml`. */
export function replaceIn(section: XmlElement, xml: XmlElement): TreeChange {
  return xml.name === section.name ? ok(xml) : changeMatch(section, xml, () => xml);
}

/** Merges attributes, and merges children by name and id. New children are appended. */
export function modifyIn(section: XmlElement, xml: XmlElement, allowCreate: boolean): TreeChange {
  if (xml.name === section.name) return ok(merge(section, xml));
  const merged = changeMatch(section, xml, (element) => merge(element, xml));
  if (merged.ok || merged.error.code !== "QUORATE_NOT_FOUND" || !allowCreate) return merged;
  return ok({ ...section, children: [...section.children, xml] });
}

/**
 * Adds `xml` under the parent, which defaults to the section. If `xml` is the section element
 * itself, the children of `xml` are added. If a new element defines an id, that id must be unique
 * within `scope`. An element that defines no id must be unique among its siblings.
 */
export function createIn(
  section: XmlElement,
  xml: XmlElement,
  where: { readonly parentId: string | null; readonly scope: XmlElement },
): TreeChange {
  const { parentId, scope } = where;
  const parent = parentId === null ? section : findById(section, parentId);
  if (parent === null)
    return failure(
      "QUORATE_NOT_FOUND",
      section,
      `no element with id ${parentId} in <${section.name}>`,
    );
  const added = parentId === null && xml.name === section.name ? xml.children : [xml];
  const siblings = new Set(parent.children.map(describe));
  const owners = section.name === "status" ? null : ownersOfIds(scope, added);
  for (const element of added) {
    if (siblings.has(describe(element)))
      return failure(
        "QUORATE_EXISTS",
        element,
        `${describe(element)} already exists in <${section.name}>`,
      );
    const owner = definesId(element.name) ? owners?.get(attribute(element, "id")) : undefined;
    if (owner !== undefined)
      return failure(
        "QUORATE_EXISTS",
        element,
        `${describe(element)}: the id is already used by an element <${owner.name}>`,
      );
  }
  const grown: XmlElement = { ...parent, children: [...parent.children, ...added] };
  return ok(replaceElement(section, parent, grown));
}

/** Maps the ids of the `added` elements to the first element in `scope` that defines them. */
function ownersOfIds(
  scope: XmlElement,
  added: readonly XmlElement[],
): ReadonlyMap<string | null, XmlElement> {
  const ids = new Set(added.map((element) => attribute(element, "id")));
  const owners = new Map<string | null, XmlElement>();
  for (const old of descendants(scope)) {
    const id = attribute(old, "id");
    if (id !== null && ids.has(id) && definesId(old.name) && !owners.has(id)) owners.set(id, old);
  }
  return owners;
}

/**
 * Removes the elements that match `xml` by name and id, or by name and attributes if `xml` has no
 * id. If `xml` is the section element itself, each child of `xml` is matched instead.
 */
export function deleteIn(section: XmlElement, xml: XmlElement): TreeChange {
  const patterns = xml.name === section.name ? xml.children : [xml];
  if (patterns.length === 0)
    return failure(
      "QUORATE_CIB_INVALID",
      xml,
      `<${section.name}> itself cannot be deleted: specify the elements to delete`,
    );
  let result = section;
  for (const pattern of patterns) {
    if (Object.keys(pattern.attributes).length === 0)
      return failure(
        "QUORATE_CIB_INVALID",
        pattern,
        `<${pattern.name}> without id or attributes would match everything`,
      );
    const remaining = removeMatches(result, pattern);
    if (remaining === result) return notFound(section, pattern);
    result = remaining;
  }
  return ok(result);
}

function removeMatches(element: XmlElement, pattern: XmlElement): XmlElement {
  let changed = false;
  const children: XmlElement[] = [];
  for (const inner of element.children) {
    const kept = matches(inner, pattern) ? null : removeMatches(inner, pattern);
    changed ||= kept !== inner;
    if (kept !== null) children.push(kept);
  }
  return changed ? { ...element, children } : element;
}

function matches(element: XmlElement, pattern: XmlElement): boolean {
  if (element.name !== pattern.name) return false;
  const names = attribute(pattern, "id") === null ? Object.keys(pattern.attributes) : ["id"];
  return names.every((name) => attribute(element, name) === attribute(pattern, name));
}

/**
 * Changes the element with the same name and id as `xml`. The shallowest match wins, and several
 * matches at that depth are an error.
 */
function changeMatch(
  section: XmlElement,
  xml: XmlElement,
  change: (element: XmlElement) => XmlElement,
): TreeChange {
  let level: readonly XmlElement[] = section.children;
  while (level.length > 0) {
    const found = level.filter((element) => sameIdentity(element, xml));
    const [match] = found;
    if (found.length > 1)
      return failure(
        "QUORATE_CIB_INVALID",
        xml,
        `${describe(xml)} matches ${found.length} elements: include its parent element`,
      );
    if (match !== undefined) return ok(replaceElement(section, match, change(match)));
    level = level.flatMap((element) => element.children);
  }
  return notFound(section, xml);
}

/** Returns the tree with `old` replaced. The element is matched by identity, not by equality. */
function replaceElement(tree: XmlElement, old: XmlElement, replacement: XmlElement): XmlElement {
  if (tree === old) return replacement;
  for (const [at, inner] of tree.children.entries()) {
    const changed =
      inner === old
        ? replacement
        : inner.children.length === 0
          ? inner
          : replaceElement(inner, old, replacement);
    if (changed !== inner) return { ...tree, children: tree.children.with(at, changed) };
  }
  return tree;
}

/**
 * Merges `update` into `target`. On a conflict, the attributes of `update` win. Children are merged
 * by name and id.
 */
function merge(target: XmlElement, update: XmlElement): XmlElement {
  let attributes = target.attributes;
  for (const name of Object.keys(update.attributes)) {
    const value = update.attributes[name] ?? "";
    if (attribute(target, name) === value) continue;
    const copy: Record<string, string> = { ...attributes };
    setAttribute(copy, name, value);
    attributes = copy;
  }
  let children = target.children;
  for (const inner of update.children) {
    const at = children.findIndex((old) => sameIdentity(old, inner));
    const old = children[at];
    const merged = old === undefined ? inner : merge(old, inner);
    if (merged !== old)
      children = old === undefined ? [...children, inner] : children.with(at, merged);
  }
  return attributes === target.attributes && children === target.children
    ? target
    : { ...target, attributes, children };
}

function notFound(section: XmlElement, xml: XmlElement): TreeChange {
  return failure("QUORATE_NOT_FOUND", xml, `${describe(xml)} does not exist in <${section.name}>`);
}

function describe(element: XmlElement): string {
  const id = attribute(element, "id");
  return id === null ? `<${element.name}>` : `<${element.name} id="${id}">`;
}

function failure(
  code: CibError["code"],
  element: XmlElement,
  message: string,
): Result<never, CibError> {
  const issue: Issue = {
    severity: "error",
    path: `/${element.name}`,
    place: element.place,
    message,
  };
  return err({ code, issues: [issue] });
}
