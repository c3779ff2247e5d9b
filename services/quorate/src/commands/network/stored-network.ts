/** Reads the network configuration that the cluster stores. */
import { CommandFailure, EXIT } from "@quorate/cli";
import type { QuorateClient } from "@quorate/client";
import { type ClusterNetwork, parseNetwork } from "@quorate/core";

export const NETWORK_DOCUMENT = "network";

export interface StoredNetwork {
  readonly network: ClusterNetwork;
  readonly version: number;
}

/** Returns null for a cluster whose addresses are in quorate.yaml on each node. */
export async function fetchNetwork(client: QuorateClient): Promise<StoredNetwork | null> {
  const document = await client.getDocument(NETWORK_DOCUMENT);
  if (document === null) return null;
  const parsed = parseNetwork(document.text);
  if (parsed.ok) return { network: parsed.value, version: document.version };
  const message = `cannot parse the cluster's network configuration: ${parsed.error.join("; ")}`;
  throw new CommandFailure(EXIT.badData, message);
}
