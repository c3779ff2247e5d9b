/** Resolves the resource and node arguments of crm_resource. */
import { type XmlElement, attribute, child, configuredNode, pathTo } from "@quorate/cib";
import { CommandFailure, EXIT } from "@quorate/cli";
import type { ResourceGiven } from "./parsed-flags.ts";

export function resourceId(given: ResourceGiven): string {
  const id = given.value("resource");
  if (id === null) throw new CommandFailure(EXIT.usage, "Must supply a resource id with -r");
  return id;
}

/**
 * Returns the elements from the outermost resource down to `id`. An instance such as `db:1`
 * resolves to the primitive `db`.
 */
export function resourcePath(root: XmlElement, id: string): readonly XmlElement[] {
  const resources = child(child(root, "configuration") ?? root, "resources");
  const path =
    resources === null
      ? null
      : (pathTo(resources, id) ?? pathTo(resources, id.replace(/:\d+$/, "")));
  if (path === null) throw noResource(id);
  return path;
}

export function configuredId(root: XmlElement, id: string): string {
  return attribute(resourcePath(root, id).at(-1)!, "id") ?? id;
}

export function noResource(id: string): CommandFailure {
  return new CommandFailure(
    EXIT.notFound,
    `Resource '${id}' not found. crm_resource -l lists them`,
  );
}

export function knownNode(root: XmlElement, node: string): string {
  if (configuredNode(root, node) !== null) return node;
  throw new CommandFailure(EXIT.notFound, `Node '${node}' not found. crm_node -l lists the nodes`);
}
