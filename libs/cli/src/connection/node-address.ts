/** Resolves `--connect NODE` to the address of that node's control port. */
import type { QuorateClient } from "@quorate/client";
import { isSameNode, parseNetwork } from "@quorate/core";
import { CommandFailure, EXIT } from "../failure/exit-code.ts";
import { type ClusterContext, withPort } from "@quorate/client/contexts";

export interface NodeSearch {
  readonly context: Pick<ClusterContext, "cluster" | "addresses">;
  /** Connects with the user's certificate. A null address means any reachable node. */
  readonly connect: (address: string | null) => Promise<QuorateClient>;
}

/** @throws CommandFailure if the cluster has no such node, or the node cannot be found */
export async function addressOfNode(
  name: string,
  { context, connect }: NodeSearch,
): Promise<string> {
  const clients: Promise<QuorateClient>[] = [];
  const tracked: NodeSearch["connect"] = (address) => {
    const client = connect(address);
    clients.push(client);
    return client;
  };
  try {
    return await findAddress(name, { context, connect: tracked });
  } finally {
    // Close all clients, or pending calls to unreachable nodes would keep the process alive.
    for (const client of await Promise.allSettled(clients)) {
      if (client.status === "fulfilled") client.value.close();
    }
  }
}

async function findAddress(name: string, { context, connect }: NodeSearch): Promise<string> {
  const { cluster, addresses } = context;
  const client = await connect(null);
  const nodes = (await client.status()).nodes.map((node) => node.name);
  const network = await client.getDocument("network");
  if (!nodes.some((node) => isSameNode(node, name))) {
    const known = `the cluster ${cluster} has no node of that name (it has ${nodes.join(", ")})`;
    throw new CommandFailure(EXIT.usage, `you have not logged in to ${name}, and ${known}`);
  }
  // Try both the addresses that the cluster currently stores and the addresses saved at login. Only
  // the cluster's list has nodes that joined or moved since the login, but a user behind NAT can
  // reach only the saved addresses.
  const candidates = new Set([...listedAddresses(name, network?.text ?? null), ...addresses]);
  const answers = [...candidates].map(async (address) => {
    const { node } = await (await connect(address)).status();
    if (isSameNode(node, name)) return address;
    throw new Error(`${address} is ${node}`);
  });
  return Promise.any(answers).catch(() => {
    const message = `${name} does not answer at any known address of the cluster ${cluster}`;
    throw new CommandFailure(EXIT.disconnected, `${message}: ${[...candidates].join(", ")}`);
  });
}

function listedAddresses(name: string, text: string | null): readonly string[] {
  const network = text === null ? null : parseNetwork(text);
  if (network?.ok !== true) return [];
  const { nodes, ports } = network.value;
  return nodes
    .filter((node) => isSameNode(node.name, name))
    .map(({ address }) => withPort(address).replace(/\d+$/, String(ports.control)));
}
