import { expect, test } from "vitest";
import { withoutNode } from "./network-changes.ts";
import { type ClusterNetwork, networkText, parseNetwork } from "./cluster-network.ts";

const NETWORK: ClusterNetwork = {
  nodes: [
    { name: "node2", address: "10.77.0.2", witness: false },
    { name: "node1", address: "10.77.0.1", witness: false },
    { name: "small", address: "fe80::1%eth0", witness: true },
  ],
  links: [
    {
      name: "udp:lan",
      port: 7_694,
      addresses: { small: "10.77.0.9", node1: "10.77.0.1", node2: "10.77.0.2" },
    },
    { name: "group", port: 7_695, addresses: { node1: "10.77.0.1" }, multicast: "239.1.2.3" },
  ],
  ports: { nats: 4_222, routes: 6_222, control: 7_421 },
};

function parsed(text: string): ClusterNetwork {
  const result = parseNetwork(text);
  if (!result.ok) throw new Error(result.error.join("\n"));
  return result.value;
}

test("a network round-trips through its text, which does not depend on input order", () => {
  const text = networkText(NETWORK);
  const { nodes, links, ports } = parsed(text);
  expect(nodes.map(({ name }) => name)).toEqual(["node1", "node2", "small"]);
  expect(new Set(nodes)).toEqual(new Set(NETWORK.nodes));
  expect(new Set(links)).toEqual(new Set(NETWORK.links));
  expect(ports).toEqual(NETWORK.ports);
  const reversed = {
    ports,
    links: links.toReversed(),
    nodes: nodes.toReversed(),
  };
  expect(networkText(reversed)).toBe(text);
});

test("the `former` list round-trips and may name only cluster nodes", () => {
  const former = ["node1", "small"];
  expect(parsed(networkText({ ...NETWORK, former }))).toMatchObject({ former });
  expect(parsed(networkText({ ...NETWORK, former: [] }))).not.toHaveProperty("former");
  const unknownNode = parseNetwork(networkText({ ...NETWORK, former: ["node9"] }));
  expect(unknownNode).toEqual({
    ok: false,
    error: ['former: expected names of nodes, got "node9"'],
  });
  const left = withoutNode({ ...NETWORK, former }, "small");
  expect(left).toMatchObject({ ok: true, value: { former: ["node1"] } });
});

test("ports, links and witness have defaults", () => {
  const text = '{ "nodes": [ { "name": "a", "address": "10.0.0.1" } ] }';
  expect(parsed(text)).toEqual({
    nodes: [{ name: "a", address: "10.0.0.1", witness: false }],
    links: [],
    ports: { nats: 4_222, routes: 6_222, control: 7_421 },
  });
});

const node = (name: string, rest: object = {}) => ({ name, address: `10.0.0.${name}`, ...rest });
const link = (name: string, rest: object = {}) => ({ name, addresses: {}, ...rest });

test.each([
  { name: "invalid JSON", value: "{", want: [/^is not valid JSON: /] },
  { name: "a value that is not an object", value: [], want: ["expected an object, got []"] },
  {
    name: "an empty object",
    value: {},
    want: ["nodes: is missing; expected a list of 1 to 64 entries"],
  },
  {
    name: "every wrong key at once",
    value: {
      nodes: [{ name: "a b", adress: "x" }],
      links: [{ name: "lan", port: "1", addresses: { 1: 7 }, multicast: "10.0.0.1" }],
      ports: { nats: 0 },
    },
    want: [
      "nodes[0].adress: unknown key; valid keys: name, address, witness",
      /^nodes\[0\]\.name: expected node name of letters.*, got "a b"$/,
      "nodes[0].address: is missing; expected address",
      "links[0].addresses.1: expected address, got 7",
      'links[0].port: expected a port, 1 to 65535, got "1"',
      /^links\[0\]\.multicast: expected IPv4 multicast address.*, got "10.0.0.1"$/,
      "ports.nats: expected a port, 1 to 65535, got 0",
    ],
  },
  {
    name: "duplicate names and addresses",
    value: { nodes: [node("1"), node("2", { address: "10.0.0.1" }), node("1")] },
    want: [
      'nodes[2].name: "1" is listed twice',
      'nodes[1].address: "10.0.0.1" is listed twice',
      'nodes[2].address: "10.0.0.1" is listed twice',
    ],
  },
  {
    name: "only witnesses",
    value: { nodes: [node("1", { witness: true })] },
    want: ["nodes: has only witnesses, so no resource could run"],
  },
  {
    name: "invalid links",
    value: {
      nodes: [node("1")],
      links: [
        link("lan", { addresses: { 2: "10.0.0.2" } }),
        link("lan", { multicast: "239.0.0.1" }),
      ],
    },
    want: [
      'links[1].name: "lan" is listed twice',
      "links[1].port: a multicast link needs a port of its own",
      'links[0].addresses.2: "2" is not among nodes (1)',
    ],
  },
  {
    name: "the reserved link name",
    value: { nodes: [node("1")], links: [link("nats")] },
    want: ['links[0].name: "nats" is reserved for the built-in NATS link'],
  },
  {
    name: "a port that is used twice",
    value: { nodes: [node("1")], ports: { routes: 4_222 } },
    want: ["ports: nats, routes and control must be different ports"],
  },
])("rejects: $name", ({ value, want }) => {
  const result = parseNetwork(typeof value === "string" ? value : JSON.stringify(value));
  const expected = want.map((text) =>
    text instanceof RegExp ? expect.stringMatching(text) : text,
  );
  expect(result).toEqual({ ok: false, error: expected });
});

test("heartbeat timings round-trip and must be consistent", () => {
  const times = { beatIntervalMs: 1_000, deadTimeMs: 10_000, commandDeadTimeMs: 10_000 };
  expect(parsed(networkText({ ...NETWORK, times })).times).toEqual(times);
  const wrong = { nodes: [node("1")], times: { ...times, beatIntervalMs: 5_000, deadTimeMs: "1" } };
  expect(parseNetwork(JSON.stringify(wrong))).toEqual({
    ok: false,
    error: ['times.deadTimeMs: expected milliseconds, 300 to 600000, got "1"'],
  });
  const short = { ...times, beatIntervalMs: 5_000, commandDeadTimeMs: 900 };
  expect(parseNetwork(JSON.stringify({ nodes: [node("1")], times: short }))).toEqual({
    ok: false,
    error: [
      "times.deadTimeMs: must be at least 3 * beatIntervalMs (15000), got 10000",
      "times.commandDeadTimeMs: must be at least deadTimeMs (10000), got 900",
    ],
  });
});
