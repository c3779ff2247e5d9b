/**
 * What becomes of a node's quorate.yaml when its cluster takes over addresses and secrets (`quorate
 * init --adopt`): they go into the network of the cluster, and all else stays in the file.
 */
import { type ClusterNetwork, LINK_PORT } from "@quorate/core";
import { type Document, type Pair, type YAMLMap, isMap, isScalar, parseDocument } from "yaml";
import type { QuorateConfig } from "./config-schema.ts";

const MAIN_LINK = "udp:lan";

/** Without a link of its own the cluster gets one between the addresses of its nodes. */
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
  // For machines that join later: they do not have this file
  const { beatIntervalMs, deadTimeMs, commandDeadTimeMs } = membership;
  const times = { beatIntervalMs, deadTimeMs, commandDeadTimeMs };
  return { nodes: listed, links: links.length === 0 ? [main] : links, ports, times };
}

/** The text of quorate.yaml without what the cluster has now. Comments stay. */
export function adoptedText(text: string): string {
  const document = parseDocument(text);
  const { contents } = document as Document;
  if (!isMap(contents)) return text; // it was read before, so it is a mapping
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

/** Keys may have another letter case. */
function pairOf(map: YAMLMap, name: string): Pair | undefined {
  return map.items.find(
    ({ key }) => isScalar(key) && String(key.value).toLowerCase() === name.toLowerCase(),
  );
}
