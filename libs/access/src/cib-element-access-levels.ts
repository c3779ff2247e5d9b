/**
 * Computes the access that a list of permissions gives to each element of a document. A permission
 * applies to an element and its descendants, unless a permission on a descendant overrides it. On
 * the same element, deny wins over write, and write over read. Without a permission there is no
 * access. Pure.
 */
import { type XmlElement, XpathError, findByXpath } from "@quorate/cib";

export type PermissionKind = "read" | "write" | "deny";

export interface Permission {
  readonly kind: PermissionKind;
  readonly xpath: string;
  /**
   * If set, the permission allows writing only elements that pass this test. An existing element
   * that fails the test may still be removed or corrected. Only built-in roles set this field.
   */
  readonly accepts?: (element: XmlElement) => boolean;
}

/** `none` (no permission applies) and `deny` have the same effect. */
export type Access = PermissionKind | "none";

export interface AccessMap {
  /**
   * Returns the permission set directly on this element, or null if it inherits from its parent.
   */
  own(element: XmlElement): PermissionKind | null;
}

const ORDER: readonly PermissionKind[] = ["read", "write", "deny"];

/**
 * Computes the user's access to the elements of `root`. Pass "proposed" as `document` if `root` is
 * the CIB as it would be after the user's change.
 */
export function accessMap(
  root: XmlElement,
  permissions: readonly Permission[],
  document: "current" | "proposed" = "current",
): AccessMap {
  const kinds = new Map<XmlElement, PermissionKind>();
  for (const { kind, xpath, accepts } of permissions) {
    const found = cachedMatches(root, xpath);
    // A deny rule with an invalid XPath denies everything, because we cannot know which elements it
    // was meant to protect
    if (found === null && kind === "deny") return { own: () => "deny" };
    for (const element of found ?? []) {
      if (document === "proposed" && accepts?.(element) === false) continue;
      const present = kinds.get(element);
      const wins = present === undefined || ORDER.indexOf(kind) > ORDER.indexOf(present);
      if (wins) kinds.set(element, kind);
    }
  }
  return { own: (element) => kinds.get(element) ?? null };
}

export function accessBelow(map: AccessMap, element: XmlElement, above: Access): Access {
  return map.own(element) ?? above;
}

export function mayRead(access: Access): boolean {
  return access === "read" || access === "write";
}

/** One call checks the same permissions several times, and documents are immutable. */
const cache = new WeakMap<XmlElement, Map<string, readonly XmlElement[] | null>>();

function cachedMatches(root: XmlElement, xpath: string): readonly XmlElement[] | null {
  const known = cache.get(root) ?? new Map<string, readonly XmlElement[] | null>();
  if (!known.has(xpath)) cache.set(root, known.set(xpath, matches(root, xpath)));
  return known.get(xpath) ?? null;
}

/** Returns null if the XPath is invalid or unsupported. */
function matches(root: XmlElement, xpath: string): readonly XmlElement[] | null {
  try {
    return findByXpath(root, xpath).map(({ element }) => element);
  } catch (error) {
    if (error instanceof XpathError) return null;
    throw error;
  }
}
