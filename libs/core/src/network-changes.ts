/**
 * Functions that edit a cluster's network document. Each function returns the new network or an
 * error, such as a duplicate address, an unknown node, or a node left without a link. They do not
 * check whether links are up.
 */
import {
  type ClusterNetwork,
  type NetworkLink,
  type NetworkNode,
  checkNetwork,
} from "./cluster-network.ts";
import { isSameNode } from "./node-name.ts";
import { type Result, err, ok } from "./result.ts";

export type NetworkChange = Result<ClusterNetwork, string>;

/**
 * Adds a node. `addresses` maps link names to the node's address on each link. The node is also
 * added, with its main address, to every link on which other nodes use their main address.
 */
export function withNode(
  network: ClusterNetwork,
  node: NetworkNode,
  addresses: Readonly<Record<string, string>> = {},
): NetworkChange {
  const known = network.nodes.find(({ name }) => isSameNode(name, node.name));
  if (known !== undefined) return err(`${known.name} is already a node of this cluster`);
  const unknownLink = Object.keys(addresses).find((link) => findLink(network, link) === null);
  if (unknownLink !== undefined) return err(noSuchLink(network, unknownLink));
  const taken = [node.address, ...Object.values(addresses)].flatMap((address) =>
    takenBy(network, address, node.name),
  );
  if (taken[0] !== undefined) return err(taken[0]);
  const links = network.links.map((link) => {
    const address = addresses[link.name] ?? (isMain(link, network) ? node.address : undefined);
    return address === undefined ? link : onLink(link, node.name, address);
  });
  return checked({ ...network, nodes: [...network.nodes, node], links });
}

export function withoutNode(network: ClusterNetwork, name: string): NetworkChange {
  const node = findNode(network, name);
  if (node === null) return err(noSuchNode(network, name));
  if (network.nodes.length === 1) return err(`${node.name} is the only node`);
  const links = network.links.map((link) => offLink(link, node.name));
  const nodes = network.nodes.filter((other) => other !== node);
  return checked({ ...withoutFormer(network, node.name), nodes, links });
}

/**
 * Removes the node from `former`, the list of nodes that have yet to run `quorate init --adopt`.
 */
export function withoutFormer(network: ClusterNetwork, name: string): ClusterNetwork {
  const { former = [], ...rest } = network;
  const left = former.filter((other) => other !== name);
  return left.length === 0 ? rest : { ...rest, former: left };
}

export interface AddressChange {
  readonly node: string;
  readonly address: string;
  /**
   * The link on which the node's address changes. If null, the node's main address changes, also on
   * every link that uses the main address.
   */
  readonly link: string | null;
}

export function withAddress(network: ClusterNetwork, change: AddressChange): NetworkChange {
  const node = findNode(network, change.node);
  if (node === null) return err(noSuchNode(network, change.node));
  const { address } = change;
  const [taken] = takenBy(network, address, node.name);
  if (taken !== undefined) return err(taken);
  if (change.link === null) {
    const links = network.links.map((link) =>
      link.addresses[node.name] === node.address ? onLink(link, node.name, address) : link,
    );
    const nodes = network.nodes.map((other) => (other === node ? { ...node, address } : other));
    return checked({ ...network, nodes, links });
  }
  const link = findLink(network, change.link);
  if (link === null) return err(noSuchLink(network, change.link));
  const links = network.links.map((other) =>
    other === link ? onLink(link, node.name, address) : other,
  );
  return checked({ ...network, links });
}

export function withLink(network: ClusterNetwork, link: NetworkLink): NetworkChange {
  if (findLink(network, link.name) !== null) return err(`link ${link.name} already exists`);
  const named: Record<string, string> = {};
  for (const [name, address] of Object.entries(link.addresses)) {
    const node = findNode(network, name);
    if (node === null) return err(noSuchNode(network, name));
    const [taken] = takenBy(network, address, node.name);
    if (taken !== undefined) return err(taken);
    const other = Object.keys(named).find((before) => named[before] === address);
    if (other !== undefined) return err(`${address} is assigned to both ${other} and ${node.name}`);
    named[node.name] = address;
  }
  if (Object.keys(named).length < Math.min(2, network.nodes.length)) {
    return err("a link needs at least two nodes");
  }
  return checked({ ...network, links: [...network.links, { ...link, addresses: named }] });
}

export function withoutLink(network: ClusterNetwork, name: string): NetworkChange {
  const link = findLink(network, name);
  if (link === null) return err(noSuchLink(network, name));
  const links = network.links.filter((other) => other !== link);
  const left = Object.keys(link.addresses).filter((node) =>
    links.every(({ addresses }) => !Object.hasOwn(addresses, node)),
  );
  if (left.length > 0) {
    return err(`${link.name} is the last link of ${left.join(", ")}; add another one first`);
  }
  return checked({ ...network, links });
}

function checked(network: ClusterNetwork): NetworkChange {
  const result = checkNetwork(network);
  return result.ok ? ok(result.value) : err(result.error.join("; "));
}

function findNode({ nodes }: ClusterNetwork, name: string): NetworkNode | null {
  return nodes.find((node) => isSameNode(node.name, name)) ?? null;
}

function findLink({ links }: ClusterNetwork, name: string): NetworkLink | null {
  return links.find((link) => link.name === name) ?? null;
}

function noSuchNode({ nodes }: ClusterNetwork, name: string): string {
  return `no node is called ${name}; there are ${nodes.map((node) => node.name).join(", ")}`;
}

function noSuchLink({ links }: ClusterNetwork, name: string): string {
  const known = links.map((link) => link.name).join(", ");
  return `no link is called ${name}; ${known === "" ? "there is none" : `there are ${known}`}`;
}

/**
 * Returns a list with one error message if another node has this address, otherwise an empty list.
 */
function takenBy({ nodes, links }: ClusterNetwork, address: string, name: string): string[] {
  const owners = [
    ...nodes.filter((node) => node.address === address).map((node) => node.name),
    ...links.flatMap(({ addresses }) =>
      Object.keys(addresses).filter((node) => addresses[node] === address),
    ),
  ];
  const other = owners.find((owner) => !isSameNode(owner, name));
  return other === undefined ? [] : [`${address} is the address of ${other}`];
}

/** True if any node uses its main address on this link. */
function isMain({ addresses }: NetworkLink, { nodes }: ClusterNetwork): boolean {
  return nodes.some(({ name, address }) => addresses[name] === address);
}

function onLink(link: NetworkLink, node: string, address: string): NetworkLink {
  return { ...link, addresses: { ...link.addresses, [node]: address } };
}

function offLink(link: NetworkLink, node: string): NetworkLink {
  const rest = Object.entries(link.addresses).filter(([name]) => name !== node);
  return { ...link, addresses: Object.fromEntries(rest) };
}
