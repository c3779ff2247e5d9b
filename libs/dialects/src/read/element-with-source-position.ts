/** Builds elements that carry their position in the source text, for later error messages. */
import type { XmlElement } from "@quorate/cib";
import type { Place } from "@quorate/core";

interface Parts {
  readonly attributes?: Readonly<Record<string, string | null | undefined>>;
  readonly children?: readonly XmlElement[];
  readonly place: Place | null;
}

/**
 * Builds an XML element that records its position in the source text. Attributes whose value is
 * null or undefined are omitted.
 */
export function elementAt(
  name: string,
  { attributes = {}, children = [], place }: Parts,
): XmlElement {
  const given = Object.entries(attributes).filter(
    (entry): entry is [string, string] => typeof entry[1] === "string",
  );
  return { name, attributes: Object.fromEntries(given), children, place };
}
