/**
 * Reads and rebuilds XML trees. All functions are pure: a change returns a new element that shares
 * the unchanged parts. Names are case-sensitive, as in XML.
 */
import type { XmlElement } from "../types.ts";

/** Builds an element without a source position. */
export function makeElement(
  name: string,
  attributes: Readonly<Record<string, string>> = {},
  childElements: readonly XmlElement[] = [],
): XmlElement {
  return { name, attributes, children: childElements, place: null };
}

/** Returns the first child with this name, or null. */
export function child(element: XmlElement, name: string): XmlElement | null {
  for (const candidate of element.children) if (candidate.name === name) return candidate;
  return null;
}

/** Returns the children with this name in document order, or all children if `name` is omitted. */
export function children(element: XmlElement, name?: string): readonly XmlElement[] {
  return name === undefined
    ? element.children
    : element.children.filter((candidate) => candidate.name === name);
}

/** Returns an attribute's value, or null if it is absent. An empty value is returned as "". */
export function attribute(element: XmlElement, name: string): string | null {
  return Object.hasOwn(element.attributes, name) ? (element.attributes[name] ?? null) : null;
}

/** Yields the element and all its descendants, in document order. */
export function* descendants(element: XmlElement): Generator<XmlElement> {
  const open: XmlElement[] = [element];
  for (let next = open.pop(); next !== undefined; next = open.pop()) {
    yield next;
    for (let at = next.children.length - 1; at >= 0; at -= 1)
      open.push(next.children[at] as XmlElement);
  }
}

/** Returns the first element with this id, including the root, or null. */
export function findById(root: XmlElement, id: string): XmlElement | null {
  for (const element of descendants(root)) if (attribute(element, "id") === id) return element;
  return null;
}

/**
 * Returns a copy of the element with the attribute set to `value`, or without the attribute if
 * `value` is null. An existing attribute keeps its position, and a new attribute is appended.
 */
export function withAttribute(element: XmlElement, name: string, value: string | null): XmlElement {
  if (attribute(element, name) === value) return element;
  const entries = Object.entries(element.attributes).filter(
    ([key]) => value !== null || key !== name,
  );
  const attributes: Record<string, string> = {};
  for (const [key, old] of entries)
    setAttribute(attributes, key, key === name ? (value ?? "") : old);
  if (value !== null && !Object.hasOwn(attributes, name)) setAttribute(attributes, name, value);
  return { ...element, attributes };
}

/** Applies `withAttribute` for each entry, in order. */
export function withAttributes(
  element: XmlElement,
  values: Readonly<Record<string, string | null>>,
): XmlElement {
  let result = element;
  for (const [name, value] of Object.entries(values)) result = withAttribute(result, name, value);
  return result;
}

export function withChildren(
  element: XmlElement,
  childElements: readonly XmlElement[],
): XmlElement {
  return { ...element, children: childElements };
}

/** Replaces the child with the same name and id, or appends the new child if there is none. */
export function withChild(element: XmlElement, replacement: XmlElement): XmlElement {
  const at = element.children.findIndex((old) => sameIdentity(old, replacement));
  if (at < 0) return { ...element, children: [...element.children, replacement] };
  if (element.children[at] === replacement) return element;
  return { ...element, children: element.children.with(at, replacement) };
}

/**
 * Replaces the first child with the same name, or appends the section if there is none. Use this
 * for elements that occur only once in their parent.
 */
export function withSection(element: XmlElement, section: XmlElement): XmlElement {
  const at = element.children.findIndex((old) => old.name === section.name);
  if (at < 0) return { ...element, children: [...element.children, section] };
  return element.children[at] === section
    ? element
    : { ...element, children: element.children.with(at, section) };
}

/** Removes the child with this name and id. A null id matches a child without an id. */
export function withoutChild(element: XmlElement, name: string, id: string | null): XmlElement {
  const kept = element.children.filter((old) => old.name !== name || attribute(old, "id") !== id);
  return kept.length === element.children.length ? element : { ...element, children: kept };
}

/**
 * Strips the source positions (line and column) from a tree. Use this if the tree was parsed from
 * text that the user has not seen. Subtrees without positions are shared.
 */
export function withoutPlaces(element: XmlElement): XmlElement {
  const inner = element.children.map(withoutPlaces);
  const isSame = element.place === null && inner.every((one, at) => one === element.children[at]);
  return isSame ? element : makeElement(element.name, element.attributes, inner);
}

/**
 * True if both elements have the same name and id (or no id). Modify and replace match elements
 * this way.
 */
export function sameIdentity(a: XmlElement, b: XmlElement): boolean {
  return a.name === b.name && attribute(a, "id") === attribute(b, "id");
}

/**
 * Compares names, attributes (in any order) and children (in order). Source positions are ignored.
 */
export function equalElements(a: XmlElement, b: XmlElement): boolean {
  if (a === b) return true;
  if (a.name !== b.name || a.children.length !== b.children.length) return false;
  const names = Object.keys(a.attributes);
  if (names.length !== Object.keys(b.attributes).length) return false;
  if (names.some((name) => attribute(a, name) !== attribute(b, name))) return false;
  return a.children.every((own, at) => equalElements(own, b.children[at] as XmlElement));
}

/** Sets an attribute safely. A plain assignment would lose an attribute named `__proto__`. */
export function setAttribute(
  attributes: Record<string, string>,
  name: string,
  value: string,
): void {
  if (name === "__proto__")
    Object.defineProperty(attributes, name, {
      value,
      enumerable: true,
      configurable: true,
      writable: true,
    });
  else attributes[name] = value;
}
