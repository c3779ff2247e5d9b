/** Looks up the resources, moves and transient attributes that commands act on. Pure. */
import type { XmlElement } from "../types.ts";
import { attribute, child, descendants, findById } from "../xml/element.ts";

const RESOURCE_NAMES: ReadonlySet<string> = new Set([
  "primitive",
  "group",
  "clone",
  "master",
  "bundle",
]);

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
