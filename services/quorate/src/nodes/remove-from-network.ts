/** Removes a departed node's addresses from the cluster's network document. */
import type { QuorateClient } from "@quorate/client";
import { networkText, parseNetwork, retryStale, withoutNode } from "@quorate/core";

const DOCUMENT = "network";

/** Returns false if there is no valid network document, as in a cluster configured in files. */
export function removeFromNetwork(
  client: Pick<QuorateClient, "getDocument" | "putDocument">,
  node: string,
  by: string,
): Promise<boolean> {
  return retryStale(async () => {
    const document = await client.getDocument(DOCUMENT);
    const network = document === null ? null : parseNetwork(document.text);
    if (document === null || network?.ok !== true) return false;
    const rest = withoutNode(network.value, node);
    if (!rest.ok) return true; // the node is already gone from the network
    const text = networkText(rest.value);
    await client.putDocument({ name: DOCUMENT, expected: document.version, text, by });
    return true;
  });
}
