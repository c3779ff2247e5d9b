/**
 * Determines each node's IP addresses, which old configurations often omit. Every node must reach
 * the same result, so local interface addresses are not used to guess those of other nodes.
 */
import type { NodeName } from "@quorate/core";
import { isIpv4, isLoopbackAddress, isNumericAddress } from "./ip-address.ts";
import type { KnownNode } from "./imported-node-names.ts";
import type { OldNetwork } from "./imported-cluster-model.ts";

export interface AddressSources {
  /** Addresses given with `--address`, in network order. */
  readonly given: ReadonlyMap<NodeName, readonly string[]>;
  /** The resolved addresses of each host name. */
  readonly resolved: ReadonlyMap<string, readonly string[]>;
  /** This machine's node name, or null if it is not a cluster node. */
  readonly here: NodeName | null;
  /** Returns this machine's address in the same subnet as `address`, or null if it has none. */
  readonly localAddressInSubnet: (address: string) => string | null;
}

/** Each node's address on each network, or null where unknown. */
export type NodeAddresses = ReadonlyMap<NodeName, readonly (string | null)[]>;

export function nodeAddresses(
  nodes: readonly KnownNode[],
  networks: readonly OldNetwork[],
  sources: AddressSources,
): NodeAddresses {
  const given = Math.max(0, ...[...sources.given.values()].map(({ length }) => length));
  const count = Math.max(1, networks.length, given);
  const byNetwork = Array.from({ length: count }, (_, index) =>
    addressesIn(nodes, { index, peers: networks[index]?.peers ?? [] }, sources),
  );
  return new Map(
    nodes.map(({ name }) => [name, byNetwork.map((addresses) => addresses.get(name) ?? null)]),
  );
}

/** Host names that must be looked up. */
export function unresolvedHosts(
  nodes: readonly KnownNode[],
  given: AddressSources["given"],
): readonly string[] {
  const hosts = nodes.flatMap(({ name, hosts: named }) =>
    named.filter((_, index) => given.get(name)?.[index] === undefined),
  );
  return [...new Set(hosts)]
    .filter((host) => host !== null)
    .filter((host) => !isNumericAddress(host));
}

interface Network {
  readonly index: number;
  /** Addresses on this network that the configuration does not attribute to a node. */
  readonly peers: readonly string[];
}

function addressesIn(
  nodes: readonly KnownNode[],
  { index, peers }: Network,
  { given, resolved, here, localAddressInSubnet }: AddressSources,
): ReadonlyMap<NodeName, string> {
  const found = new Map<NodeName, string>(pairOf(nodes, peers, { here, localAddressInSubnet }));
  const put = (name: NodeName, address: string | null | undefined): void => {
    if (address !== null && address !== undefined) found.set(name, address);
  };
  const candidates = ({ hosts }: KnownNode): readonly string[] => {
    const host = hosts[index] ?? null;
    if (host === null) return [];
    if (isNumericAddress(host)) return [host];
    return sorted((resolved.get(host) ?? []).filter((address) => !isLoopbackAddress(address)));
  };
  for (const node of nodes) {
    const all = candidates(node);
    if (!found.has(node.name)) put(node.name, all.find((one) => peers.includes(one)) ?? all[0]);
    put(node.name, given.get(node.name)?.[index]);
  }
  const own = nodes.find(({ name }) => name === here);
  const other = [...found].find(([name]) => name !== here)?.[1];
  if (own === undefined || other === undefined) return found;
  // The local host name often resolves to loopback, or to all of the machine's addresses. If the
  // address is uncertain, use the local address in the other nodes' subnet
  const isSure = given.get(own.name)?.[index] !== undefined || candidates(own).length === 1;
  if (!isSure) put(own.name, localAddressInSubnet(other));
  return found;
}

/** In a two-node cluster, a peer address that is not local must belong to the other node. */
function pairOf(
  nodes: readonly KnownNode[],
  peers: readonly string[],
  { here, localAddressInSubnet }: Pick<AddressSources, "here" | "localAddressInSubnet">,
): readonly (readonly [NodeName, string])[] {
  const other = nodes.find(({ name }) => name !== here);
  if (nodes.length !== 2 || here === null || other === undefined) return [];
  const others = peers.filter((address) => localAddressInSubnet(address) !== address);
  const [address = ""] = others;
  const own = others.length === 1 ? localAddressInSubnet(address) : null;
  if (own === null) return [];
  return [
    [here, own],
    [other.name, address],
  ];
}

/** Sorts addresses, IPv4 first, because resolvers return them in any order. */
function sorted(addresses: readonly string[]): readonly string[] {
  const isLater = (address: string): number => (isIpv4(address) ? 0 : 1);
  return addresses.toSorted((a, b) => isLater(a) - isLater(b) || (a < b ? -1 : 1));
}
