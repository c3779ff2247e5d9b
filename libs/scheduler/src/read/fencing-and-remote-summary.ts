/**
 * Returns a summary of the configured resources (fence devices, unfencing, remote nodes). The
 * summary is cached for each configuration.
 */
import type { XmlElement } from "@quorate/cib";
import { child } from "@quorate/cib";
import type { ConfigurationOutline, Definitions } from "../model/resource-definition-types.ts";
import { connectionElement } from "./remote-nodes.ts";

export function outlineOf(
  definitions: Definitions,
  configuration: XmlElement,
): ConfigurationOutline {
  return (definitions.outline ??= readOutline(configuration));
}

function readOutline(configuration: XmlElement): ConfigurationOutline {
  const resources = child(configuration, "resources"),
    defaults = child(configuration, "rsc_defaults");
  return {
    hasFenceDevice: resources !== null && hasFenceDevice(resources),
    usesUnfencing: [resources, defaults].some(
      (section) => section !== null && usesUnfencing(section),
    ),
    ...readRemoteNodes(resources?.children ?? []),
  };
}

function hasFenceDevice(element: XmlElement): boolean {
  return (
    (element.name === "primitive" && element.attributes["class"] === "stonith") ||
    element.children.some(hasFenceDevice)
  );
}

function usesUnfencing(section: XmlElement): boolean {
  return section.children.some(
    (element) =>
      usesUnfencing(element) || (section.name === "meta_attributes" && isUnfencing(element)),
  );
}

function isUnfencing({ name, attributes }: XmlElement): boolean {
  return (
    name === "nvpair" &&
    (attributes["name"] === "requires" || attributes["name"] === "provides") &&
    attributes["value"] === "unfencing"
  );
}

function readRemoteNodes(
  resources: readonly XmlElement[],
): Pick<ConfigurationOutline, "remoteNodes" | "connections"> {
  const taken = new Set(
    resources
      .flatMap((element) => [element, ...element.children])
      .flatMap((element) => element.attributes["id"] ?? []),
  );
  const remoteNodes: string[] = [],
    connections: XmlElement[] = [];
  for (const element of resources) {
    if (isRemotePrimitive(element)) {
      remoteNodes.push(element.attributes["id"] ?? "");
      continue;
    }
    for (const holder of element.name === "group" ? element.children : [element]) {
      const connection = guestConnection(holder, taken);
      if (connection === null) continue;
      connections.push(connection);
      remoteNodes.push(connection.attributes["id"] ?? "");
    }
  }
  return { remoteNodes, connections };
}

function isRemotePrimitive({ name, attributes }: XmlElement): boolean {
  return (
    name === "primitive" &&
    attributes["class"] === "ocf" &&
    attributes["provider"] === "pacemaker" &&
    attributes["type"] === "remote"
  );
}

/**
 * Returns the implicit connection resource for a primitive's guest node, or null if the primitive
 * defines no guest. Only literal values in the primitive's own meta attributes are considered.
 */
function guestConnection(primitive: XmlElement, taken: ReadonlySet<string>): XmlElement | null {
  if (primitive.name !== "primitive") return null;
  const meta = new Map<string, string>();
  for (const set of primitive.children) {
    if (set.name !== "meta_attributes") continue;
    for (const {
      attributes: { name, value },
    } of set.children)
      if (name !== undefined && value !== undefined) meta.set(name, value);
  }
  const node = meta.get("remote-node"),
    container = primitive.attributes["id"];
  if (node === undefined || container === undefined || taken.has(node)) return null;
  return connectionElement(node, {
    container,
    allowMigrate: meta.get("remote-allow-migrate"),
    managed: meta.get("is-managed"),
    addr: meta.get("remote-addr"),
    port: meta.get("remote-port"),
    startTimeout: meta.get("remote-connect-timeout") ?? "60s",
  });
}
