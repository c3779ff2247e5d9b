/** Reads the nodes' addresses for the check of a change. */
import type { QuorateClient } from "@quorate/client";
import { parseNetwork } from "@quorate/core";
import type { NodeAddress } from "@quorate/health";
import { nodeAddressesOf } from "@quorate/runtime";
import { hasNode } from "./planned-by-command.ts";

/** Returns none for a file, and for a cluster that stores no network configuration. */
export async function fetchNodeAddresses(client: QuorateClient): Promise<readonly NodeAddress[]> {
  // If the node does not answer, the change itself reports that
  const document = hasNode(client) ? await client.getDocument("network").catch(() => null) : null;
  const network = document === null ? null : parseNetwork(document.text);
  return network?.ok === true ? nodeAddressesOf(network.value) : [];
}
