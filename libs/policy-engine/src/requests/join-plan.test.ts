import { DEFAULT_PORTS } from "@quorate/core";
import { expect, test } from "vitest";
import { type JoinRequest, planJoin } from "./join-plan.ts";

const NETWORK = {
  nodes: [
    { name: "node1", address: "10.0.0.1", witness: false },
    { name: "node2", address: "10.0.0.2", witness: false },
  ],
  links: [
    { name: "udp:lan", port: 7_694, addresses: { node1: "10.0.0.1", node2: "10.0.0.2" } },
    { name: "udp:san", port: 7_694, addresses: { node1: "10.1.0.1", node2: "10.1.0.2" } },
  ],
  ports: DEFAULT_PORTS,
};
const REQUEST = { links: {}, hasStore: false, replaces: false, witness: false };

/**
 * Returns the joining machine's addresses, or the rejection. By default both nodes are members and
 * reachable.
 */
function entered(
  request: Partial<JoinRequest>,
  known: {
    readonly members?: readonly string[];
    readonly heard?: readonly string[];
    readonly off?: readonly string[];
  } = {},
): string {
  const { members = ["node1", "node2"], heard = ["node1", "node2"], off = [] } = known;
  const asked = { ...REQUEST, node: "node3", address: "10.0.0.3", ...request };
  const plan = planJoin(asked, { network: NETWORK, members, heard, off });
  if (!plan.ok) return plan.error;
  const { nodes, links } = plan.value;
  const name = nodes.find((node) => node.name.toLowerCase() === asked.node.toLowerCase())!.name;
  const own = [nodes.find((node) => node.name === name)!.address];
  return [name, ...own, ...links.map(({ addresses }) => addresses[name] ?? "-")].join(" ");
}

test.each([
  {
    what: "a new machine",
    asks: { links: { "udp:san": "10.1.0.3" } },
    want: "node3 10.0.0.3 10.0.0.3 10.1.0.3",
  },
  {
    what: "a machine without an interface in the second network",
    asks: {},
    want: "node3 10.0.0.3 10.0.0.3 -",
  },
  {
    what: "a machine with another node's address",
    asks: { address: "10.0.0.2" },
    want: /10\.0\.0\.2 is the address of node2/,
  },
  {
    what: "a machine with another node's name",
    asks: { node: "NODE2" },
    want: /already has a node node2, at 10\.0\.0\.2\. Each machine needs a name of its own/,
  },
])("$what", ({ asks, want }) => {
  expect(entered(asks)).toMatch(typeof want === "string" ? new RegExp(`^${want}$`) : want);
});

test("replacing a lost machine requires --replace", () => {
  const silent = { heard: ["node1"], off: ["node2"] };
  const asks = { node: "node2", address: "10.0.0.9" };
  expect(entered(asks, silent)).toMatch(/replaces it: quorate join \.\.\. --replace/);
  expect(entered({ ...asks, replaces: true }, silent)).toBe("node2 10.0.0.9 10.0.0.9 -");
  // The same machine and address, with a new disk
  expect(entered({ ...asks, address: "10.0.0.2" }, silent)).toMatch(/--replace/);
});

test("an interrupted join can be repeated", () => {
  const asks = { node: "node2", address: "10.0.0.2" };
  expect(entered(asks, { members: ["node1"] })).toBe("node2 10.0.0.2 10.0.0.2 -");
  expect(entered({ ...asks, hasStore: true })).toBe("node2 10.0.0.2 10.0.0.2 -");
});

test("a machine cannot take the name of a node that may still run resources", () => {
  const asks = { node: "node2", replaces: true };
  for (const address of ["10.0.0.2", "10.0.0.9"]) {
    expect(entered({ ...asks, address }, { heard: ["node1"] })).toMatch(
      /quorate fence node node2 --off/,
    );
  }
});
