/**
 * Helpers for commands that edit a resource or node: they look up elements in the current CIB and
 * build the XML for a `modify` operation. An existing nvpair is updated in place, whatever its id.
 * Pure.
 */
import { pairIn } from "../nvpair-edit.ts";
import type { XmlElement } from "../types.ts";
import { attribute, child, descendants, findById, makeElement } from "../xml/element.ts";
import { serializeXml } from "../xml/serialize-xml.ts";

const RESOURCE_NAMES: ReadonlySet<string> = new Set([
  "primitive",
  "group",
  "clone",
  "master",
  "bundle",
]);

interface MetaSetting {
  readonly resource: string;
  readonly name: string;
  readonly value: string;
}

/**
 * Returns the XML that sets the meta attribute, for the `resources` section, or null if the
 * resource does not exist.
 */
export function metaAttributeXml(root: XmlElement, setting: MetaSetting): string | null {
  const resource = findResource(root, setting.resource);
  if (resource === null) return null;
  const newSetId = `${setting.resource}-meta_attributes`;
  return serializeXml(
    makeElement(resource.name, { id: setting.resource }, [
      pairIn(root, resource, { ...setting, kind: "meta_attributes", newSetId }),
    ]),
  );
}

export function findResource(root: XmlElement, id: string): XmlElement | null {
  const resources = child(child(root, "configuration") ?? root, "resources");
  const found = resources === null ? null : findById(resources, id);
  return found !== null && RESOURCE_NAMES.has(found.name) ? found : null;
}

/** True if the node has a transient attribute with this name. */
export function hasTransientAttribute(root: XmlElement, node: string, name: string): boolean {
  const state = child(root, "status")?.children.find(
    (entry) => entry.name === "node_state" && attribute(entry, "uname") === node,
  );
  const transient = state === undefined ? null : child(state, "transient_attributes");
  return (
    transient !== null &&
    [...descendants(transient)].some(
      (pair) => pair.name === "nvpair" && attribute(pair, "name") === name,
    )
  );
}

export const PREFER_PREFIX = "cli-prefer-";
export const BAN_PREFIX = "cli-ban-";

/**
 * Returns the ids of the location constraints that `quorate resource move` (or crm_resource)
 * created for this resource.
 */
export function movesOf(root: XmlElement, resource: string): string[] {
  const constraints = child(child(root, "configuration") ?? root, "constraints");
  return (constraints?.children ?? []).flatMap((constraint) => {
    const id = attribute(constraint, "id") ?? "";
    const ours = id === PREFER_PREFIX + resource || id.startsWith(`${BAN_PREFIX}${resource}-on-`);
    return ours && attribute(constraint, "rsc") === resource ? [id] : [];
  });
}
