/** Filters the CIB down to the parts that a non-administrator may read. Pure. */
import {
  type PrivateParameters,
  type XmlElement,
  attribute,
  maskSecrets,
  withChildren,
} from "@quorate/cib";
import { type Access, type AccessMap, accessBelow, mayRead } from "./cib-element-access-levels.ts";

export interface ReadableCib {
  /** The filtered CIB, or null if the user may read nothing. */
  readonly root: XmlElement | null;
  /** True if elements were left out because the user may not read them. */
  readonly isPartial: boolean;
}

/**
 * Masks secrets and leaves out unreadable elements. An unreadable element that has a readable
 * descendant is kept, but with `id` as its only attribute.
 */
export function readablePart(
  root: XmlElement,
  map: AccessMap,
  privateParameters: PrivateParameters,
): ReadableCib {
  let isPartial = false;
  // Walk the original and the masked tree together. Both trees have the same shape, but access can
  // be looked up only for elements of the original
  const visit = (original: XmlElement, masked: XmlElement, above: Access): XmlElement | null => {
    const access = accessBelow(map, original, above);
    const kept = original.children.flatMap(
      (inner, at) => visit(inner, masked.children[at]!, access) ?? [],
    );
    if (mayRead(access)) return withChildren(masked, kept);
    isPartial = true;
    if (kept.length === 0) return null;
    const id = attribute(original, "id");
    return { ...masked, attributes: id === null ? {} : { id }, children: kept };
  };
  const part = visit(root, maskSecrets(root, { privateParameters }), "none");
  return { root: part, isPartial };
}

/** Returns the elements that the user may not read. */
export function unreadableElements(root: XmlElement, map: AccessMap): ReadonlySet<XmlElement> {
  const found = new Set<XmlElement>();
  const visit = (element: XmlElement, above: Access): void => {
    const access = accessBelow(map, element, above);
    if (!mayRead(access)) found.add(element);
    for (const inner of element.children) visit(inner, access);
  };
  visit(root, "none");
  return found;
}
