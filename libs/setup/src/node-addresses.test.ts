import { expect, test } from "vitest";
import { type AddressSources, nodeAddresses, unresolvedHosts } from "./node-addresses.ts";

interface Case {
  readonly name: string;
  readonly nodes?: readonly string[];
  /** Addresses in `ucast` lines, by device. */
  readonly peers?: readonly (readonly string[])[];
  readonly given?: Readonly<Record<string, readonly string[]>>;
  readonly resolved?: Readonly<Record<string, readonly string[]>>;
  readonly here?: string | null;
  /** This machine's addresses. The test treats every network as a /24. */
  readonly own?: readonly string[];
  readonly want: string;
}

const cases: readonly Case[] = [
  {
    name: "uses resolved addresses",
    resolved: { a: ["10.0.0.1"], b: ["10.0.0.2"] },
    want: "a 10.0.0.1, b 10.0.0.2",
  },
  {
    name: "prefers addresses given by the user",
    resolved: { a: ["10.0.0.1"], b: ["10.0.0.2"] },
    given: { b: ["10.9.0.2"] },
    want: "a 10.0.0.1, b 10.9.0.2",
  },
  {
    name: "treats a second address as a second network",
    given: { a: ["10.0.0.1", "10.1.0.1"], b: ["10.0.0.2", "10.1.0.2"] },
    want: "a 10.0.0.1 10.1.0.1, b 10.0.0.2 10.1.0.2",
  },
  {
    name: "uses the peers' subnet if the local name resolves to 127.0.1.1",
    resolved: { a: ["127.0.1.1"], b: ["10.0.0.2"] },
    own: ["192.168.7.1", "10.0.0.1"],
    want: "a 10.0.0.1, b 10.0.0.2",
  },
  {
    name: "uses the peers' subnet if the local name resolves to several addresses",
    resolved: { a: ["10.0.0.1", "10.5.0.1"], b: ["10.5.0.2"] },
    own: ["10.0.0.1", "10.5.0.1"],
    want: "a 10.5.0.1, b 10.5.0.2",
  },
  {
    name: "assigns a non-local ucast address to the other of two nodes",
    peers: [["10.0.0.2"], ["10.1.0.2"]],
    own: ["10.0.0.1", "10.1.0.1"],
    want: "a 10.0.0.1 10.1.0.1, b 10.0.0.2 10.1.0.2",
  },
  {
    name: "gets the same result on the other node",
    peers: [["10.0.0.1"], ["10.1.0.1"]],
    here: "b",
    own: ["10.0.0.2", "10.1.0.2"],
    want: "a 10.0.0.1 10.1.0.1, b 10.0.0.2 10.1.0.2",
  },
  {
    name: "handles one file with both nodes' ucast addresses",
    peers: [["10.0.0.1", "10.0.0.2"]],
    here: "b",
    own: ["10.0.0.2"],
    want: "a 10.0.0.1, b 10.0.0.2",
  },
  {
    name: "with three nodes, uses ucast only to choose among resolved addresses",
    nodes: ["a", "b", "c"],
    peers: [["10.1.0.2", "10.1.0.3"]],
    resolved: { a: ["10.1.0.1"], b: ["10.0.0.2", "10.1.0.2"], c: ["10.1.0.3"] },
    want: "a 10.1.0.1, b 10.1.0.2, c 10.1.0.3",
  },
  {
    name: "does not guess on a machine that is not a node",
    peers: [["10.0.0.1", "10.0.0.2"]],
    here: null,
    own: ["10.0.0.9"],
    want: "a ?, b ?",
  },
  {
    name: "ignores a loopback address for another node",
    resolved: { a: ["10.0.0.1"], b: ["127.0.1.1"] },
    want: "a 10.0.0.1, b ?",
  },
  {
    name: "ignores the order of resolved addresses",
    resolved: { a: ["fd00::1", "10.0.0.1"], b: ["fd00::2", "10.0.0.3", "10.0.0.2"] },
    want: "a 10.0.0.1, b 10.0.0.2",
  },
];

test.each(cases)(
  "$name",
  ({ nodes = ["a", "b"], peers = [], here = "a", own = [], ...sources }) => {
    const networkOf = (address: string): string => address.slice(0, address.lastIndexOf("."));
    const addresses = nodeAddresses(
      nodes.map((name) => ({ name, hosts: [name] })),
      peers.map((all, at) => ({ name: `eth${at}`, groups: [], peers: all })),
      {
        given: new Map(Object.entries(sources.given ?? {})),
        resolved: new Map(Object.entries(sources.resolved ?? {})),
        here,
        localAddressInSubnet: (address) =>
          own.find((one) => one === address) ??
          own.find((one) => networkOf(one) === networkOf(address)) ??
          null,
      },
    );
    const actual = [...addresses].map(
      ([name, all]) => `${name} ${all.map((one) => one ?? "?").join(" ")}`,
    );
    expect(actual.join(", ")).toBe(sources.want);
  },
);

test("resolves only the host names that have no explicit address", () => {
  const given: AddressSources["given"] = new Map([["a", ["10.0.0.1"]]]);
  const nodes = [
    { name: "a", hosts: ["a", "a-san"] },
    { name: "b", hosts: ["10.0.0.2", null] },
    { name: "c", hosts: ["c"] },
  ];
  expect(unresolvedHosts(nodes, given)).toEqual(["a-san", "c"]);
});
