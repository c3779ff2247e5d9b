/**
 * Evaluates increments such as `epoch="epoch++"` and `value="value+=5"` against the current CIB.
 * Pure.
 */
import { type XmlElement, attribute, descendants, sameIdentity, withAttribute } from "@quorate/cib";

export function expandCounters(root: XmlElement, xml: XmlElement): XmlElement {
  let result = xml;
  for (const [name, value] of Object.entries(xml.attributes)) {
    const step = stepOf(name, value);
    if (step === null) continue;
    const present = [...descendants(root)].find((element) => sameIdentity(element, xml));
    const now = Number(present === undefined ? 0 : attribute(present, name)) || 0;
    result = withAttribute(result, name, String(now + step));
  }
  return { ...result, children: result.children.map((inner) => expandCounters(root, inner)) };
}

function stepOf(name: string, value: string): number | null {
  if (value === `${name}++`) return 1;
  const added = value.startsWith(`${name}+=`) ? value.slice(name.length + 2) : "";
  return /^-?\d{1,9}$/.test(added) ? Number(added) : null;
}
