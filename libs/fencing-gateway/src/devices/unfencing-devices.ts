/**
 * Finds fence devices with `provides=unfencing`. Such devices cut a node off from storage or a
 * network instead of power. The machine may keep running, so its access is restored only by
 * explicit unfencing.
 */
import { type XmlElement, attribute, child, children, findById, readNvpairs } from "@quorate/cib";

const HOLDERS: ReadonlySet<string> = new Set(["group", "clone", "master"]);

/**
 * Returns the primitives that have `provides=unfencing`, directly or inherited from a template,
 * group or clone.
 */
export function unfencingDevices(root: XmlElement): ReadonlySet<XmlElement> {
  const found = new Set<XmlElement>();
  const visit = (element: XmlElement, inherited: boolean): void => {
    const template = findTemplate(root, element);
    const general =
      template === null ? inherited : (providesUnfencing(root, template) ?? inherited);
    const provides = providesUnfencing(root, element) ?? general;
    if (element.name === "primitive" && provides) found.add(element);
    if (HOLDERS.has(element.name)) for (const inner of element.children) visit(inner, provides);
  };
  const configuration = child(root, "configuration");
  const resources = configuration === null ? null : child(configuration, "resources");
  for (const element of resources?.children ?? []) visit(element, false);
  return found;
}

function findTemplate(root: XmlElement, element: XmlElement): XmlElement | null {
  const name = attribute(element, "template");
  return name === null ? null : findById(root, name);
}

/**
 * Returns whether the element sets `provides=unfencing`, or null if it does not set `provides`. If
 * the element's attribute sets disagree, returns true, because it is safer to keep a node cut off
 * by mistake than to restore its access.
 */
function providesUnfencing(root: XmlElement, element: XmlElement): boolean | null {
  const values = children(element, "meta_attributes").flatMap((set) => {
    const reference = attribute(set, "id-ref");
    const referred = reference === null ? null : findById(root, reference);
    return readNvpairs(referred ?? set).get("provides") ?? [];
  });
  return values.length === 0 ? null : values.some((value) => value.toLowerCase() === "unfencing");
}
