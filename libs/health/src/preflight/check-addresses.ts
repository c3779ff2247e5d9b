/**
 * Checks that each clustered IP address is unused, and that every eligible node has an interface
 * for it.
 */
import { mayRunOn } from "./allowed-nodes.ts";
import { type Fault, error, warning } from "./fault.ts";
import { nodesText } from "./lists.ts";
import { isInNetwork, isSameAddress } from "./network.ts";
import type { NodeFacts } from "./node-facts.ts";
import type { Site } from "./preflight-input.ts";
import type { AddressNeed } from "./resource-needs.ts";

export function checkAddresses(site: Site): readonly Fault[] {
  return site.needs.addresses.flatMap((need) => conflictOf(site, need) ?? []);
}

export function addressesText({ needs }: Site): string | null {
  const { length } = needs.addresses;
  const count = length === 1 ? "1 address" : `${length} addresses`;
  return length === 0 ? null : `${count}, which no other machine uses`;
}

export function* checkInterfaces({ needs, workers }: Site): Iterable<Fault> {
  for (const need of needs.addresses.filter(({ isMade }) => !isMade)) {
    const { name, nic, resource } = need;
    const why =
      nic === null ? `no interface is in the network of ${name}` : `there is no interface ${nic}`;
    const remedy =
      nic === null
        ? "give an interface an address in that network, or keep the resource off that node"
        : `create it, or set "nic" to an interface that all nodes have, or leave it out`;
    for (const { node, interfaces, starts } of workers) {
      if (!mayRunOn(need, node) || hasInterfaceFor(interfaces, need)) continue;
      // The agent knows better: it may find the interface through a route
      const outcome = starts.find((one) => one.resource === resource)?.outcome;
      if (outcome === "passed" || outcome === "running") continue;
      yield { ...error(node, `${why}, which ${resource} needs`, remedy), prevents: [resource] };
    }
  }
}

function hasInterfaceFor(interfaces: NodeFacts["interfaces"], { name, nic }: AddressNeed): boolean {
  if (nic !== null) return interfaces.some((one) => one.name === nic);
  return interfaces.some(({ addresses }) =>
    addresses.some((one) => {
      // Ignore /32 and /128 addresses: the cluster may have added them, and they define no network.
      const isWhole = one.prefix >= (one.address.includes(":") ? 128 : 32);
      return !isWhole && isInNetwork(name, one);
    }),
  );
}

function conflictOf(site: Site, { name, resource }: AddressNeed): Fault | null {
  const { nodes, reported, newcomer } = site;
  const holders = reported.filter((facts) =>
    // Ignore `lo`, because an address on `lo` only receives packets forwarded by a load balancer.
    facts.interfaces.some(({ name: nic, addresses }) => {
      return nic !== "lo" && addresses.some(({ address }) => isSameAddress(address, name));
    }),
  );
  if (holders.length > 1) {
    const text = `${name} (${resource}) is on ${nodesText(holders)} at the same time`;
    return error(
      null,
      text,
      "check `quorate status`, then remove the address from the other nodes",
    );
  }
  if (newcomer !== undefined && holders[0]?.node === newcomer) {
    const text = `already has ${name}, which the cluster assigns to the node that runs ${resource}`;
    return error(newcomer, text, "remove the address from this node's network configuration");
  }
  const own = new Set(reported.flatMap(({ interfaces }) => interfaces.map(({ mac }) => mac)));
  const answers = reported.flatMap((one) => one.addresses).filter((one) => one.address === name);
  const foreign = answers.find(({ answeredBy }) => answeredBy !== null && !own.has(answeredBy));
  if (foreign === undefined) return null;
  if (foreign.isRouter) {
    const text = `the router answers for ${name} (${resource}): it has that address or uses proxy ARP`;
    return warning(null, text, "disable proxy ARP on the router, or choose another address");
  }
  const machine = foreign.answeredBy;
  // Unless all nodes reported their interfaces, the MAC address could still belong to a cluster
  // node.
  const isCertain = reported.length === nodes.length;
  const who = isCertain ? "a machine outside the cluster" : "an unidentified machine";
  const text = `${name} (${resource}) is used by ${who} with the hardware address ${machine}`;
  const remedy = "remove the address from that machine, or give the resource another address";
  return (isCertain ? error : warning)(null, text, remedy);
}
