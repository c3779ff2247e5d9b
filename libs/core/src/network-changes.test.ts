import { expect, test } from "vitest";
import type { ClusterNetwork } from "./cluster-network.ts";
import {
  type NetworkChange,
  withAddress,
  withLink,
  withNode,
  withoutLink,
  withoutNode,
} from "./network-changes.ts";

const PORTS = { nats: 4_222, routes: 6_222, control: 7_421 };

/** Both nodes use their main address on `lan`, and a second address on `san`. */
const TWO: ClusterNetwork = {
  nodes: [
    { name: "a", address: "10.0.0.1", witness: false },
    { name: "b", address: "10.0.0.2", witness: false },
  ],
  links: [
    { name: "lan", port: 7_694, addresses: { a: "10.0.0.1", b: "10.0.0.2" } },
    { name: "san", port: 7_694, addresses: { a: "10.1.0.1", b: "10.1.0.2" } },
  ],
  ports: PORTS,
};

/** Formats the result as `a=10.0.0.1 b=10.0.0.2 | lan: a=10.0.0.1`, or returns the error. */
function shown(change: NetworkChange): string {
  if (!change.ok) return change.error;
  const { nodes, links } = change.value;
  const listed = nodes.map(({ name, address }) => `${name}=${address}`).join(" ");
  const onLinks = links.map(({ name, addresses }) => {
    const pairs = Object.entries(addresses).map(([node, address]) => `${node}=${address}`);
    return `${name}: ${pairs.join(" ")}`;
  });
  return [listed, ...onLinks].join(" | ");
}

const c = (address: string) => ({ name: "c", address, witness: false });

test.each([
  {
    name: "a new node joins the links that use main addresses",
    change: withNode(TWO, c("10.0.0.3")),
    want: "a=10.0.0.1 b=10.0.0.2 c=10.0.0.3 | lan: a=10.0.0.1 b=10.0.0.2 c=10.0.0.3 | san: a=10.1.0.1 b=10.1.0.2",
  },
  {
    name: "adds a node to a second link",
    change: withNode(TWO, c("10.0.0.3"), { san: "10.1.0.3" }),
    want: "a=10.0.0.1 b=10.0.0.2 c=10.0.0.3 | lan: a=10.0.0.1 b=10.0.0.2 c=10.0.0.3 | san: a=10.1.0.1 b=10.1.0.2 c=10.1.0.3",
  },
  {
    name: "rejects a duplicate node name",
    change: withNode(TWO, { ...c("10.0.0.3"), name: "A" }),
    want: "a is already a node of this cluster",
  },
  {
    name: "rejects a new node with another node's address",
    change: withNode(TWO, c("10.1.0.2")),
    want: "10.1.0.2 is the address of b",
  },
  {
    name: "rejects a new node on an unknown link",
    change: withNode(TWO, c("10.0.0.3"), { wan: "10.2.0.3" }),
    want: "no link is called wan; there are lan, san",
  },
  {
    name: "rejects an invalid address",
    change: withNode(TWO, c("10.0.0.3/24")),
    want: 'nodes[2].address: expected address, got "10.0.0.3/24"; links[0].addresses.c: expected address, got "10.0.0.3/24"',
  },
  {
    name: "removes a node",
    change: withoutNode(TWO, "B"),
    want: "a=10.0.0.1 | lan: a=10.0.0.1 | san: a=10.1.0.1",
  },
  {
    name: "rejects removing an unknown node",
    change: withoutNode(TWO, "c"),
    want: "no node is called c; there are a, b",
  },
  {
    name: "rejects removing the only node",
    change: withoutNode({ nodes: [c("10.0.0.3")], links: [], ports: PORTS }, "c"),
    want: "c is the only node",
  },
  {
    name: "changes a main address, including on its link",
    change: withAddress(TWO, { node: "A", address: "10.0.0.9", link: null }),
    want: "a=10.0.0.9 b=10.0.0.2 | lan: a=10.0.0.9 b=10.0.0.2 | san: a=10.1.0.1 b=10.1.0.2",
  },
  {
    name: "changes the address on one link",
    change: withAddress(TWO, { node: "a", address: "10.1.0.9", link: "san" }),
    want: "a=10.0.0.1 b=10.0.0.2 | lan: a=10.0.0.1 b=10.0.0.2 | san: a=10.1.0.9 b=10.1.0.2",
  },
  {
    name: "rejects changing to another node's address",
    change: withAddress(TWO, { node: "a", address: "10.0.0.2", link: "san" }),
    want: "10.0.0.2 is the address of b",
  },
  {
    name: "rejects an address on an unknown link",
    change: withAddress(TWO, { node: "a", address: "10.0.0.9", link: "nats" }),
    want: "no link is called nats; there are lan, san",
  },
  {
    name: "adds a link",
    change: withLink(TWO, { name: "wan", port: 1, addresses: { A: "10.2.0.1", b: "10.2.0.2" } }),
    want: "a=10.0.0.1 b=10.0.0.2 | lan: a=10.0.0.1 b=10.0.0.2 | san: a=10.1.0.1 b=10.1.0.2 | wan: a=10.2.0.1 b=10.2.0.2",
  },
  {
    name: "rejects a duplicate link name",
    change: withLink(TWO, { name: "lan", port: 1, addresses: {} }),
    want: "link lan already exists",
  },
  {
    name: "rejects a link with one node",
    change: withLink(TWO, { name: "wan", port: 1, addresses: { a: "10.2.0.1" } }),
    want: "a link needs at least two nodes",
  },
  {
    name: "rejects one address for two nodes",
    change: withLink(TWO, { name: "wan", port: 1, addresses: { a: "10.2.0.1", b: "10.2.0.1" } }),
    want: "10.2.0.1 is assigned to both a and b",
  },
  {
    name: "rejects a multicast link on a port that is in use",
    change: withLink(TWO, {
      name: "group",
      port: 7_694,
      multicast: "239.0.0.1",
      addresses: { a: "10.0.0.1", b: "10.0.0.2" },
    }),
    want: "links[2].port: a multicast link needs a port of its own",
  },
  {
    name: "removes a link",
    change: withoutLink(TWO, "lan"),
    want: "a=10.0.0.1 b=10.0.0.2 | san: a=10.1.0.1 b=10.1.0.2",
  },
  {
    name: "rejects removing the last link of a node",
    change: withoutLink(
      { ...TWO, links: [...TWO.links.slice(0, 1), { name: "san", port: 1, addresses: {} }] },
      "lan",
    ),
    want: "lan is the last link of a, b; add another one first",
  },
])("$name", ({ change, want }) => expect(shown(change)).toBe(want));
