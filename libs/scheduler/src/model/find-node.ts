/** Looks up nodes by name or id. */
import type { XmlElement } from "@quorate/cib";
import type { Node } from "./working-types.ts";

export interface WithNodes {
  readonly nodes: readonly Node[];
}

export function findNode({ nodes }: WithNodes, name: string): Node | null {
  const wanted = name.toLowerCase();
  return (
    nodes.find((node) => node.name.toLowerCase() === wanted) ??
    nodes.find((node) => node.id.toLowerCase() === wanted) ??
    null
  );
}

/** Returns the node that a `node_state` element describes, or null if it is unknown. */
export function nodeOfEntry(cluster: WithNodes, entry: XmlElement): Node | null {
  const { id, uname } = entry.attributes;
  if (id === undefined) return null;
  return (
    cluster.nodes.find((node) => node.id === id) ??
    (uname === undefined ? null : findNode(cluster, uname))
  );
}
