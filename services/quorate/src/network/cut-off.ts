/** Which nodes a change of the network would leave without a link that works. Pure. */
import type { ClusterNetwork } from "@quorate/core";
import type { ClusterStatus } from "@quorate/wire";

interface Change {
  readonly before: ClusterNetwork;
  readonly after: ClusterNetwork;
}

/**
 * Nodes that are heard now, and on no link that stays as it is. The status is that of one node,
 * which knows its links to the others.
 */
export function cutOffNodes(
  { node: self, nodes }: Pick<ClusterStatus, "node" | "nodes">,
  change: Change,
): string[] {
  const others = nodes.filter(({ name }) => name !== self);
  return change.after.nodes
    .map(({ name }) => name)
    .filter((name) => {
      const peers = name === self ? others : others.filter((peer) => peer.name === name);
      const working = peers.flatMap(({ links }) => links.filter(({ up }) => up));
      return working.length > 0 && working.every((link) => isChanged(name, link.name, change));
    });
}

/** The bus has no entry of its own: it is where the node is. */
function isChanged(node: string, link: string, { before, after }: Change): boolean {
  const addressIn = ({ nodes, links }: ClusterNetwork): string | undefined =>
    link === "nats"
      ? nodes.find(({ name }) => name === node)?.address
      : links.find(({ name }) => name === link)?.addresses[node];
  return addressIn(before) !== addressIn(after);
}
