/** Finds the nodes that a network change would leave without a working link. Pure. */
import type { ClusterNetwork } from "@quorate/core";
import type { ClusterStatus } from "@quorate/wire";

interface Change {
  readonly before: ClusterNetwork;
  readonly after: ClusterNetwork;
}

/**
 * Returns the nodes that are reachable now, but only over links that the change would alter.
 * `status` is the view of a single node, so only the links between that node and the other nodes
 * are considered.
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

/**
 * True if the change alters the node's address on this link. The `nats` link is a special case: it
 * has no entry in `links` and uses the node's main address.
 */
function isChanged(node: string, link: string, { before, after }: Change): boolean {
  const addressIn = ({ nodes, links }: ClusterNetwork): string | undefined =>
    link === "nats"
      ? nodes.find(({ name }) => name === node)?.address
      : links.find(({ name }) => name === link)?.addresses[node];
  return addressIn(before) !== addressIn(after);
}
