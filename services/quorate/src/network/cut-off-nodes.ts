/** Finds the nodes that a network change would leave without a working link. Pure. */
import type { ClusterNetwork } from "@quorate/core";
import type { ClusterStatus } from "@quorate/wire";

interface Change {
  readonly before: ClusterNetwork;
  readonly after: ClusterNetwork;
}

/**
 * Returns the reachable nodes whose working links would all change. `status` comes from one node,
 * so it covers only that node's links to the others.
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

/** The `nats` link has no entry in `links`: it uses the node's main address. */
function isChanged(node: string, link: string, { before, after }: Change): boolean {
  const addressIn = ({ nodes, links }: ClusterNetwork): string | undefined =>
    link === "nats"
      ? nodes.find(({ name }) => name === node)?.address
      : links.find(({ name }) => name === link)?.addresses[node];
  return addressIn(before) !== addressIn(after);
}
