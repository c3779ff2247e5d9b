/** Takes the addresses of a node that was removed out of the cluster's network. */
import type { QuorateClient } from "@quorate/client";
import { networkText, parseNetwork, retryStale, withoutNode } from "@quorate/core";

const DOCUMENT = "network";

/** False: this cluster has its addresses in quorate.yaml. */
export function leaveNetwork(
  client: Pick<QuorateClient, "getDocument" | "putDocument">,
  node: string,
  by: string,
): Promise<boolean> {
  return retryStale(async () => {
    const document = await client.getDocument(DOCUMENT);
    const network = document === null ? null : parseNetwork(document.text);
    if (document === null || network?.ok !== true) return false;
    const rest = withoutNode(network.value, node);
    if (!rest.ok) return true; // it is not there any more
    const text = networkText(rest.value);
    await client.putDocument({ name: DOCUMENT, expected: document.version, text, by });
    return true;
  });
}
