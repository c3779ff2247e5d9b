/** Elements that a text defines know where they stand in it, so that later checks can say it. */
import type { XmlElement } from "@quorate/cib";
import type { Place } from "@quorate/core";

interface Parts {
  readonly attributes?: Readonly<Record<string, string | null | undefined>>;
  readonly children?: readonly XmlElement[];
  readonly place: Place | null;
}

/** Attributes without a value are left out. */
export function elementAt(
  name: string,
  { attributes = {}, children = [], place }: Parts,
): XmlElement {
  const given = Object.entries(attributes).filter(
    (entry): entry is [string, string] => typeof entry[1] === "string",
  );
  return { name, attributes: Object.fromEntries(given), children, place };
}

/** Stands in a group or clone for the resource with this id, which is defined by itself. */
export const MEMBER = "resource-member";
