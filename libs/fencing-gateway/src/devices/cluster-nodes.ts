import { type XmlElement, attribute, child, children } from "@quorate/cib";
import type { NodeName } from "@quorate/core";

/** Returns the CIB's node elements, except remote and ping nodes. */
export function clusterNodes(root: XmlElement): readonly XmlElement[] {
  const configuration = child(root, "configuration");
  const nodes = configuration === null ? null : child(configuration, "nodes");
  const all = nodes === null ? [] : children(nodes, "node");
  const isFull = (element: XmlElement): boolean =>
    !["remote", "ping"].includes(attribute(element, "type") ?? "");
  return all.filter((element) => nameOfNode(element) !== "" && isFull(element));
}

export function nameOfNode(node: XmlElement): NodeName {
  return attribute(node, "uname") ?? "";
}
