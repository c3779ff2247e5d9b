/**
 * Converts a node's quorate.yaml for `quorate init --adopt`. Addresses move to the cluster's
 * network document and the cluster manages the secrets; everything else stays in the file.
 */
import { type ClusterNetwork, LINK_PORT } from "@quorate/core";
import { type Document, type Pair, type YAMLMap, isMap, isScalar, parseDocument } from "yaml";
import type { QuorateConfig } from "./config-schema.ts";

const MAIN_LINK = "udp:lan";

/**
 * Builds the network document from the configuration. If no heartbeat link is configured, adds a
 * link that uses the nodes' main addresses.
 */
export function networkOfConfig(
  { nodes, membership }: Pick<QuorateConfig, "nodes" | "membership">,
  ports: ClusterNetwork["ports"],
): ClusterNetwork {
  const listed = nodes.map(({ name, address, witness = false }) => ({ name, address, witness }));
  const addresses = Object.fromEntries(nodes.map(({ name, address }) => [name, address]));
  const links = membership.links.map(({ multicast, ...link }) => ({
    ...link,
    ...(multicast === undefined ? {} : { multicast }),
  }));
  const main = { name: MAIN_LINK, port: LINK_PORT, addresses };
  // Include the timings, because nodes that join later do not get this node's quorate.yaml.
  const { beatIntervalMs, deadTimeMs, commandDeadTimeMs } = membership;
  const times = { beatIntervalMs, deadTimeMs, commandDeadTimeMs };
  return { nodes: listed, links: links.length === 0 ? [main] : links, ports, times };
}

/** Returns quorate.yaml without the keys that the cluster now manages. Preserves comments. */
export function adoptedText(text: string): string {
  const document = parseDocument(text);
  const { contents } = document as Document;
  if (!isMap(contents)) return text; // unreachable: the file was already validated
  const membership = pairOf(contents, "membership")?.value;
  if (isMap(membership)) {
    remove(membership, "links");
    if (membership.items.length === 0) remove(contents, "membership");
  }
  for (const key of ["nodes", "nats", "rpc", "secure"]) remove(contents, key);
  const at = contents.items.findIndex((pair) => pair === pairOf(contents, "node"));
  contents.items.splice(at + 1, 0, document.createPair("secure", true));
  return document.toString({ lineWidth: 0 });
}

function remove(map: YAMLMap, name: string): void {
  const pair = pairOf(map, name);
  if (pair !== undefined) map.items.splice(map.items.indexOf(pair), 1);
}

/** Finds a key, ignoring case. */
function pairOf(map: YAMLMap, name: string): Pair | undefined {
  return map.items.find(
    ({ key }) => isScalar(key) && String(key.value).toLowerCase() === name.toLowerCase(),
  );
}
