/** The addresses at which a fallback route can reach another node's nats-server. */
import type { NodeName } from "@quorate/core";
import type { QuorateConfig } from "@quorate/runtime";

export interface RouteTarget {
  readonly node: NodeName;
  /** Null for the node's main address, which the servers' own routes use. */
  readonly link: string | null;
  readonly url: string;
  readonly port: number;
}

const NATS_PORT = 4_222;

/**
 * Returns the peer's address on each further link of this node, followed by its main address. Empty
 * if no configured URL has the peer's address or name.
 */
export function routeTargets(config: QuorateConfig, node: NodeName): readonly RouteTarget[] {
  const place = config.nodes.find(({ name }) => name === node);
  if (place === undefined) return [];
  const hosts = [place.address, place.name, `[${place.address}]`];
  const main = config.nats.servers.find((server) => hosts.includes(new URL(server).hostname));
  if (main === undefined) return [];
  const { protocol, port: given } = new URL(main);
  const port = Number(given || NATS_PORT);
  const targets = new Map<string, RouteTarget>();
  for (const { name: link, addresses } of config.membership.links) {
    const address = addresses[node];
    if (addresses[config.node] === undefined || address === undefined) continue;
    const url = `${protocol}//${address.includes(":") ? `[${address}]` : address}:${port}`;
    // No URL can hold the zone of a link-local address
    if (address === place.address || !URL.canParse(url) || targets.has(url)) continue;
    targets.set(url, { node, link, url, port });
  }
  return [...targets.values(), { node, link: null, url: main, port }];
}
