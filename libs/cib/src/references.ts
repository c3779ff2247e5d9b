/** Resolves `id-ref` attributes. A reference names an element of the same type. Pure. */
import type { XmlElement } from "./types.ts";
import { attribute, descendants, withChildren } from "./xml/element.ts";

/**
 * Returns the target of the element's `id-ref`, or null if the target does not exist. An element
 * without `id-ref` is returned unchanged.
 */
export type ResolveReference = (element: XmlElement) => XmlElement | null;

export function referenceResolver(root: XmlElement): ResolveReference {
  let index: Map<string, XmlElement> | null = null;
  return (element) => {
    const reference = attribute(element, "id-ref");
    if (reference === null) return element;
    index ??= indexById(root);
    return index.get(`${element.name} ${reference}`) ?? null;
  };
}

function indexById(root: XmlElement): Map<string, XmlElement> {
  const index = new Map<string, XmlElement>();
  for (const element of descendants(root)) {
    const id = attribute(element, "id");
    const key = `${element.name} ${id}`;
    if (id !== null && !index.has(key)) index.set(key, element);
  }
  return index;
}

export function hasReferences(root: XmlElement): boolean {
  for (const element of descendants(root)) if (attribute(element, "id-ref") !== null) return true;
  return false;
}

/**
 * Replaces each `id-ref` reference in `element` by a copy of its target. An `nvpair` reference may
 * override attributes of its target. References inside a referenced rule are not expanded, because
 * rules can refer to each other in a cycle. Every element of the result is a new object.
 */
export function expandReferences(element: XmlElement, resolve: ResolveReference): XmlElement {
  const target = resolve(element) ?? element;
  if (target === element || element.name === "nvpair") {
    const { "id-ref": reference, ...own } = element.attributes;
    const isResolved = reference !== undefined && target !== element;
    const attributes = isResolved ? { ...target.attributes, ...own } : element.attributes;
    const expanded = element.children.map((inner) => expandReferences(inner, resolve));
    return { ...element, attributes, children: expanded };
  }
  const inner: ResolveReference = element.name === "rule" ? () => null : resolve;
  const copies = target.children.map((one) => expandReferences(one, inner));
  return withChildren(target, copies);
}
