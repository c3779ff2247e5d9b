import { type XmlElement, attribute, child, children, clusterValue, makeCib } from "@quorate/cib";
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

/** True if the CIB asks for two-node mode, and has no third node. */
export function isTwoNodeCib(root: XmlElement): boolean {
  return clusterValue(makeCib(root), "two-node") && clusterNodes(root).length <= 2;
}
