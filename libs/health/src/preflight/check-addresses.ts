/**
 * Checks that each clustered IP address is unused, and that every eligible node has an interface
 * for it.
 */
import type { InterfaceFacts, NodeFacts } from "./node-facts.ts";
import type { AddressNeed } from "./resource-needs.ts";
import { isInNetwork, isSameAddress } from "./network.ts";
import { mayRunOn } from "./allowed-nodes.ts";
import { type PreflightInput, listed, reportedFacts, workers } from "./preflight-input.ts";
import type { CheckRow, PreflightRow } from "./report-row.ts";

export function checkAddresses(input: PreflightInput): readonly PreflightRow[] {
  return input.needs.addresses.flatMap((need) => takenRows(input, need));
}

export function checkInterfaces(input: PreflightInput): readonly CheckRow[] {
  return input.needs.addresses.flatMap((need) =>
    need.isMade === true ? [] : networkRows(input, need),
  );
}

const ACCEPTED: readonly string[] = ["passed", "running"];

function networkRows(input: PreflightInput, need: AddressNeed): readonly CheckRow[] {
  const { name, nic, resource } = need;
  // The agent knows better: it may find the interface through a route
  const isAccepted = ({ starts = [] }: NodeFacts): boolean =>
    starts.some((one) => one.resource === resource && ACCEPTED.includes(one.outcome));
  return workers(input)
    .filter(({ node, facts }) => mayRunOn(need, node) && !hasInterfaceFor(facts.interfaces, need))
    .filter(({ facts }) => !isAccepted(facts))
    .map(({ node }) => {
      const why =
        nic === null ? `no interface is in the network of ${name}` : `there is no interface ${nic}`;
      const remedy =
        nic === null
          ? "give an interface an address in that network, or keep the resource off that node"
          : `create it, or set "nic" to an interface that all nodes have, or leave it out`;
      const text = `${why}, which ${resource} needs`;
      return { ...row(node, "error", text, remedy), prevents: [resource] };
    });
}

function hasInterfaceFor(
  interfaces: readonly InterfaceFacts[],
  { name, nic }: AddressNeed,
): boolean {
  if (nic !== null) return interfaces.some((one) => one.name === nic);
  return interfaces.some(({ addresses }) =>
    addresses.some((one) => {
      // Ignore /32 and /128 addresses: the cluster may have added them, and they define no network.
      const isWhole = one.prefix >= (one.address.includes(":") ? 128 : 32);
      return !isWhole && isInNetwork(name, one);
    }),
  );
}

function takenRows(
  input: PreflightInput,
  { name, resource }: AddressNeed,
): readonly PreflightRow[] {
  const reported = reportedFacts(input);
  const holders = reported.filter(({ facts }) =>
    // Ignore `lo`, because an address on `lo` only receives packets forwarded by a load balancer.
    facts.interfaces.some(({ name: nic, addresses }) => {
      return nic !== "lo" && addresses.some(({ address }) => isSameAddress(address, name));
    }),
  );
  if (holders.length > 1) {
    const nodes = holders.map(({ node }) => node);
    const text = `${name} (${resource}) is on ${listed(nodes)} at the same time`;
    return [
      row(
        null,
        "error",
        text,
        "check `quorate status`, then remove the address from the other nodes",
      ),
    ];
  }
  const early = holders.find(({ node }) => node === input.newcomer);
  if (early !== undefined) {
    const text = `already has ${name}, which the cluster assigns to the node that runs ${resource}`;
    return [
      row(early.node, "error", text, "remove the address from this node's network configuration"),
    ];
  }
  const own = new Set(reported.flatMap(({ facts }) => facts.interfaces.map(({ mac }) => mac)));
  const answers = reported.flatMap(({ facts }) =>
    facts.addresses.filter((one) => one.address === name),
  );
  const foreign = answers.find(({ answeredBy }) => answeredBy !== null && !own.has(answeredBy));
  if (foreign === undefined) return [];
  if (foreign.isRouter) {
    const text = `the router answers for ${name} (${resource}): it has that address or uses proxy ARP`;
    return [
      row(null, "warning", text, "disable proxy ARP on the router, or choose another address"),
    ];
  }
  const machine = foreign.answeredBy;
  // Unless all nodes reported their interfaces, the MAC address could still belong to a cluster
  // node.
  const isCertain = reported.length === input.nodes.length;
  const who = isCertain ? "a machine outside the cluster" : "an unidentified machine";
  const text = `${name} (${resource}) is used by ${who} with the hardware address ${machine}`;
  const remedy = "remove the address from that machine, or give the resource another address";
  return [row(null, isCertain ? "error" : "warning", text, remedy)];
}

function row(
  node: string | null,
  level: PreflightRow["level"],
  text: string,
  remedy: string,
): PreflightRow {
  return { check: "addresses", node, level, text, remedy };
}
