/** Reads XML elements. The judge has its own reader, so that it repeats no mistake of the product. */
import type { XmlElement } from "@quorate/cib";

export function named(
  { children }: XmlElement,
  ...names: readonly string[]
): readonly XmlElement[] {
  return children.filter(({ name }) => names.includes(name));
}

/** Returns the element and everything inside it, in document order. */
export function descendants(element: XmlElement, found: XmlElement[] = []): readonly XmlElement[] {
  found.push(element);
  for (const child of element.children) descendants(child, found);
  return found;
}

export function idOf({ attributes }: XmlElement): string {
  return attributes["id"] ?? "";
}

/** Returns the values in the element's sets of this kind. */
export function pairsOf(element: XmlElement, set: string): Readonly<Record<string, string>> {
  const pairs = named(element, set).flatMap((one) => named(one, "nvpair"));
  return Object.fromEntries(
    pairs.map(({ attributes }) => [attributes["name"], attributes["value"]]),
  );
}
