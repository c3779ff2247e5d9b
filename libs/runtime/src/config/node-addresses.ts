/** Lists the addresses by which the nodes reach each other. */
import type { ClusterNetwork } from "@quorate/core";

type Listing = {
  readonly nodes: readonly Pick<ClusterNetwork["nodes"][number], "name" | "address">[];
  readonly links: readonly Pick<ClusterNetwork["links"][number], "addresses">[];
};

/** An address may be a host name. */
export function nodeAddressesOf({ nodes, links }: Listing): { node: string; address: string }[] {
  const onLinks = links.flatMap(({ addresses }) => Object.entries(addresses));
  return [
    ...nodes.map(({ name, address }) => ({ node: name, address })),
    ...onLinks.map(([node, address]) => ({ node, address })),
  ];
}
