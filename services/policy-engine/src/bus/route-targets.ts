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
  const isOwn = ({ hostname }: URL): boolean =>
    hosts.includes(hostname) || hostname.startsWith(`${place.name}.`);
  const main = config.nats.servers.find((server) => isOwn(new URL(server)));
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

/** True for a link after the first that this node shares with the peer, but the bus never uses. */
export function lacksBus(config: QuorateConfig, node: NodeName, name: string): boolean {
  const { links, natsLink } = config.membership;
  const { addresses = {} } = links.slice(1).find((link) => link.name === name) ?? {};
  const address = addresses[config.node] === undefined ? undefined : addresses[node];
  const isMain = config.nodes.some((one) => one.name === node && one.address === address);
  if (address === undefined || isMain) return false;
  return !natsLink || !routeTargets(config, node).some(({ link }) => link === name);
}
