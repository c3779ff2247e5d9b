/**
 * Removes the addresses of a node that has left from the network configuration that the cluster
 * stores.
 */
import type { QuorateClient } from "@quorate/client";
import { networkText, parseNetwork, retryStale, withoutNode } from "@quorate/core";
import { NETWORK_DOCUMENT } from "../network/stored-network.ts";

/**
 * Removes the node's addresses. Returns false if the cluster stores no valid network configuration,
 * as is the case if addresses are configured in each node's quorate.yaml.
 */
export function removeFromNetwork(
  client: Pick<QuorateClient, "getDocument" | "putDocument">,
  node: string,
  by: string,
): Promise<boolean> {
  return retryStale(async () => {
    const document = await client.getDocument(NETWORK_DOCUMENT);
    const network = document === null ? null : parseNetwork(document.text);
    if (document === null || network?.ok !== true) return false;
    const rest = withoutNode(network.value, node);
    if (!rest.ok) return true; // the node is already gone from the network
    const text = networkText(rest.value);
    await client.putDocument({ name: NETWORK_DOCUMENT, expected: document.version, text, by });
    return true;
  });
}
