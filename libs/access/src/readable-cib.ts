/** A document as one user may read it. Pure. */
import { type XmlElement, attribute, maskSecrets, withChildren } from "@quorate/cib";
import { type Access, type AccessMap, accessBelow, mayRead } from "./access-map.ts";

/**
 * Elements that may not be read are left out. One that stands above a readable one stays, with
 * nothing but its id. Passwords are masked. Null: nothing is readable.
 */
export function readablePart(root: XmlElement, map: AccessMap): XmlElement | null {
  const part = readableOf(root, map, "none");
  return part === null ? null : maskSecrets(part);
}

function readableOf(element: XmlElement, map: AccessMap, above: Access): XmlElement | null {
  const access = accessBelow(map, element, above);
  const kept = element.children.flatMap((one) => readableOf(one, map, access) ?? []);
  const isWhole =
    kept.length === element.children.length &&
    kept.every((one, at) => one === element.children[at]);
  if (mayRead(access)) return isWhole ? element : withChildren(element, kept);
  if (kept.length === 0) return null;
  const id = attribute(element, "id");
  return { ...element, attributes: id === null ? {} : { id }, children: kept };
}
