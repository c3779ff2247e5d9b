/** Tells agents the nodes' own addresses, as NODE=ADDRESS. This node has the empty name. */
import { type QuorateConfig, findNetwork, nodeAddressesOf } from "@quorate/runtime";

/** Call for every run: the cluster's network can change while the executor runs. */
export function nodeAddressVariable(config: QuorateConfig): Readonly<Record<string, string>> {
  const { nodes, membership, paths } = config;
  const network = findNetwork(paths).network ?? { nodes, links: membership.links };
  const addresses = new Set(
    nodeAddressesOf(network).map(
      ({ node, address }) => `${node === config.node ? "" : node}=${address}`,
    ),
  );
  return { QUORATE_NODE_ADDRESSES: [...addresses].join(" ") };
}
