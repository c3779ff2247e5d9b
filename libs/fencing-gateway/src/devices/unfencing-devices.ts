/**
 * Fence devices that cut a node off from something else than its power (`provides=unfencing`). What
 * they cut off is a machine that may go on running: they let it in again only when the cluster says
 * so.
 */
import { type XmlElement, attribute, child, children, findById, readNvpairs } from "@quorate/cib";

const HOLDERS: ReadonlySet<string> = new Set(["group", "clone", "master"]);

/** The primitives for which the meta attribute holds: their own, or that of what they are in. */
export function unfencingDevices(root: XmlElement): ReadonlySet<XmlElement> {
  const found = new Set<XmlElement>();
  const look = (element: XmlElement, inherited: boolean): void => {
    const template = findTemplate(root, element);
    const general = template === null ? inherited : (wordOf(root, template) ?? inherited);
    const provides = wordOf(root, element) ?? general;
    if (element.name === "primitive" && provides) found.add(element);
    if (HOLDERS.has(element.name)) for (const inner of element.children) look(inner, provides);
  };
  const configuration = child(root, "configuration");
  const resources = configuration === null ? null : child(configuration, "resources");
  for (const element of resources?.children ?? []) look(element, false);
  return found;
}

function findTemplate(root: XmlElement, element: XmlElement): XmlElement | null {
  const name = attribute(element, "template");
  return name === null ? null : findById(root, name);
}

/** Null when it says nothing of it. Of several sets one is enough: a node too many is kept out. */
function wordOf(root: XmlElement, element: XmlElement): boolean | null {
  const values = children(element, "meta_attributes").flatMap((set) => {
    const reference = attribute(set, "id-ref");
    const referred = reference === null ? null : findById(root, reference);
    return readNvpairs(referred ?? set).get("provides") ?? [];
  });
  return values.length === 0 ? null : values.some((value) => value.toLowerCase() === "unfencing");
}
