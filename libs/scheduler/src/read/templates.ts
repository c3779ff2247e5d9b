/**
 * Expands resource templates. In the expanded primitive, the template's child elements come before
 * the primitive's own child elements (see libs/scheduler/rules/1-state.md E2).
 */
import type { XmlElement } from "@quorate/cib";

/** Returns the primitive with its template expanded, or null if the template does not exist. */
export function expandTemplate(root: XmlElement, primitive: XmlElement): XmlElement | null {
  const name = primitive.attributes["template"];
  if (name === undefined) return primitive;
  const template = findTemplate(root, name);
  if (template === null) return null;
  const own = primitive.children.find((child) => child.name === "operations");
  const inherited = template.children.find((child) => child.name === "operations");
  const bothOperations = own !== undefined && inherited !== undefined;
  const operations = bothOperations
    ? { ...own, children: [...own.children, ...missingOperations(own, inherited)] }
    : null;
  return {
    ...template,
    name: "primitive",
    attributes: { ...template.attributes, id: primitive.attributes["id"] ?? "" },
    children: [
      ...template.children.filter((child) => child !== inherited || !bothOperations),
      ...primitive.children.map((child) =>
        child === own && operations !== null ? operations : child,
      ),
    ],
  };
}

function findTemplate(element: XmlElement, id: string): XmlElement | null {
  if (element.name === "template" && element.attributes["id"] === id) return element;
  for (const child of element.children) {
    if (child.name === "status") continue;
    const found = findTemplate(child, id);
    if (found !== null) return found;
  }
  return null;
}

function missingOperations(own: XmlElement, inherited: XmlElement): XmlElement[] {
  const keys = new Set(own.children.map(operationKey));
  return inherited.children.filter((operation) => !keys.has(operationKey(operation)));
}

/**
 * Returns the key used to match a primitive's `<op>` with the template's `<op>` that it overrides.
 * The interval is ignored, and Unpromoted counts as Started.
 */
function operationKey(operation: XmlElement): string {
  const role = (operation.attributes["role"] ?? "started").toLowerCase();
  return `${operation.attributes["name"] ?? ""} ${role === "unpromoted" || role === "slave" ? "started" : role}`;
}
