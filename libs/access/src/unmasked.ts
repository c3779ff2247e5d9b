/** Documents that come back with their passwords masked. Pure. */
import {
  type Cib,
  SECRET_MASK,
  type XmlElement,
  attribute,
  findById,
  isSecretName,
  parseXml,
  serializeXml,
  withAttribute,
  withChildren,
} from "@quorate/cib";

/**
 * The text with every masked password as the CIB has it, so that a change of something else keeps
 * it.
 */
export function unmasked(xml: string, { root }: Cib): string {
  if (!xml.includes(SECRET_MASK)) return xml;
  const parsed = parseXml(xml);
  return parsed.ok ? serializeXml(unmaskedIn(parsed.value, root)) : xml;
}

/**
 * The same, for the judgement alone: a password that is written out differs from the present one,
 * also when it is the same. Else whoever may not read it could find it by guessing.
 */
export function judgedText(xml: string, cib: Cib): string {
  const parsed = parseXml(xml);
  return parsed.ok ? unmasked(serializeXml(markedAsGiven(parsed.value)), cib) : xml;
}

function markedAsGiven(element: XmlElement): XmlElement {
  const value = attribute(element, "value");
  const isGiven = value !== null && value !== SECRET_MASK;
  if (element.name === "nvpair" && isGiven && isSecretName(attribute(element, "name") ?? "")) {
    return withAttribute(element, "value", `${value} (given)`);
  }
  return withChildren(element, element.children.map(markedAsGiven));
}

/** Only for the pair that has it: another id or another name gets nothing. */
function unmaskedIn(element: XmlElement, root: XmlElement): XmlElement {
  const [id, name] = [attribute(element, "id"), attribute(element, "name")];
  const isMasked = element.name === "nvpair" && attribute(element, "value") === SECRET_MASK;
  if (isMasked && id !== null && name !== null && isSecretName(name)) {
    const present = findById(root, id);
    const isSame = present?.name === "nvpair" && attribute(present, "name") === name;
    return isSame ? withAttribute(element, "value", attribute(present, "value")) : element;
  }
  return withChildren(
    element,
    element.children.map((one) => unmaskedIn(one, root)),
  );
}
