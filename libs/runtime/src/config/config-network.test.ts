import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { type ClusterNetwork, networkText } from "@quorate/core";
import { afterEach, beforeEach, expect, test } from "vitest";
import { problemText } from "./config-problem.ts";
import { readConfig } from "./config-reading.ts";
import { parseConfig } from "./config.ts";

const NETWORK: ClusterNetwork = {
  nodes: [
    { name: "n1", address: "10.0.0.1", witness: false },
    { name: "n2", address: "10.0.0.2", witness: true },
    { name: "n3", address: "fd00::3", witness: false },
  ],
  links: [{ name: "udp:lan", port: 7_694, addresses: { n1: "10.0.0.1", n2: "10.0.0.2" } }],
  ports: { nats: 4_333, routes: 6_222, control: 7_421 },
};

let data = "";
beforeEach(() => {
  data = mkdtempSync(join(tmpdir(), "quorate-network-"));
});
afterEach(() => rmSync(data, { recursive: true, force: true }));

function write(text: string): void {
  writeFileSync(join(data, "network.json"), text);
}

/** Builds a configuration from `more`, with defaults for cluster, node and data directory. */
function source(more: object) {
  const text = JSON.stringify({ cluster: "c", node: "n1", paths: { data }, ...more });
  return { file: "q.yaml", text, env: {} };
}

function parse(more: object) {
  const { nodes, nats, membership, rpc } = parseConfig(source(more));
  return { nodes, servers: nats.servers, links: membership.links, listen: rpc.listen };
}

function problems(more: object): string[] {
  const found = readConfig(source(more)).problems.map(problemText);
  return found.map((problem) => problem.replaceAll(data, "DATA"));
}

test("keys missing from quorate.yaml come from network.json", () => {
  write(networkText(NETWORK));
  expect(parse({})).toEqual({
    nodes: [
      { name: "n1", address: "10.0.0.1" },
      { name: "n2", address: "10.0.0.2", witness: true },
      { name: "n3", address: "fd00::3" },
    ],
    servers: ["nats://127.0.0.1:4333", "nats://10.0.0.2:4333", "nats://[fd00::3]:4333"],
    links: NETWORK.links,
    listen: null,
  });
});

test.each([
  { node: "n2", own: "tls://127.0.0.1:4333", listen: "0.0.0.0:7421" },
  { node: "n3", own: "tls://127.0.0.1:4333", listen: "[::]:7421" },
])("a secure cluster uses TLS, and opens the control port: $node", ({ node, own, listen }) => {
  write(networkText(NETWORK));
  const config = parse({ node, secure: true });
  expect([config.servers.length, config.servers[0], config.listen]).toEqual([3, own, listen]);
});

test("nodes that share one machine each use their own server", () => {
  const nodes = ["1", "2"].map((at) => ({
    name: `n${at}`,
    address: `127.0.0.${at}`,
    witness: false,
  }));
  write(networkText({ ...NETWORK, nodes, links: [] }));
  const { servers } = parse({ node: "n2" });
  expect(servers).toEqual(["nats://127.0.0.2:4333", "nats://127.0.0.1:4333"]);
});

test("a key in quorate.yaml overrides network.json", () => {
  write(networkText(NETWORK));
  const own = {
    nodes: [
      { name: "n1", address: "10.9.0.1" },
      { name: "n4", address: "10.9.0.4" },
    ],
    servers: ["nats://10.9.0.1:1"],
    links: [],
    listen: null,
  };
  const { nodes, servers, links, listen } = own;
  const whole = { secure: true, nodes, nats: { servers }, membership: { links }, rpc: { listen } };
  expect(parse(whole)).toEqual(own);
  // Link addresses of unlisted nodes are dropped, since validation would reject them.
  expect(parse({ nodes })).toEqual({
    nodes,
    servers: ["nats://127.0.0.1:4333", "nats://10.9.0.4:4333"],
    links: [{ ...NETWORK.links[0], addresses: { n1: "10.0.0.1" } }],
    listen: null,
  });
});

// Releases 0.1.0 and 0.2.0
test.each(["e6c18d8", "b94f72d"])(
  "quorate.yaml from release commit %s keeps its meaning",
  (commit) => {
    const folder = join(import.meta.dirname, "..", "..", "testdata", "released");
    const then = JSON.parse(readFileSync(join(folder, `${commit}.json`), "utf8")) as object;
    const text = readFileSync(join(folder, `${commit}.yaml`), "utf8");
    const now = parseConfig({ file: "q.yaml", text, env: {} });
    expect(now).toMatchObject(then);
    expect(now.secure).toBe(false);
    write(networkText(NETWORK)); // a different network, which quorate.yaml overrides entirely
    const env = { QUORATE_PATHS_DATA: data };
    const { paths, ...rest } = parseConfig({ file: "q.yaml", text, env });
    expect({ paths: { ...paths, data: now.paths.data }, ...rest }).toEqual(now);
  },
);

test("without network.json the addresses are required", () => {
  const [nodes, nats] = problems({});
  expect(nodes).toBe(
    "q.yaml: nodes: is missing; expected array, and there is no DATA/network.json; " +
      "run `quorate init` or `quorate join`, or add the key to this file",
  );
  expect(nats).toMatch(/^q.yaml: nats: is missing; .*`quorate join`/);
});

test("a damaged network.json is reported once, and is not fatal if it is not needed", () => {
  write('{ "nodes": [ {} ] }');
  const why = "DATA/network.json: nodes[0].name: is missing; expected node name of letters";
  expect(problems({})).toEqual([expect.stringContaining(why)]);
  const nodes = [{ name: "n1", address: "10.9.0.1" }];
  const own = { nodes, nats: { servers: ["nats://10.9.0.1:1"] } };
  expect(problems(own)).toEqual([expect.stringContaining(why)]);
  expect(parse(own).nodes).toEqual(nodes);
  rmSync(join(data, "network.json"));
  mkdirSync(join(data, "network.json"));
  expect(problems({})).toEqual([expect.stringContaining("network.json: cannot be read (EISDIR)")]);
});

test("reports a node that is missing from the network, and an invalid port", () => {
  write(networkText(NETWORK));
  expect(problems({ node: "n7" })).toEqual([
    'q.yaml:1: node: "n7" is not among nodes (n1, n2, n3)',
  ]);
  write(networkText({ ...NETWORK, ports: { ...NETWORK.ports, nats: 5 } }).replace(": 5", ": 0"));
  expect(problems({})).toEqual([expect.stringContaining("ports.nats: expected a port")]);
});

test("a new cluster uses initialNetwork until network.json exists", () => {
  const { nodes, links } = NETWORK;
  const initialNetwork = { nodes: nodes.map(({ name, address }) => ({ name, address })), links };
  const first = parse({ initialNetwork, secure: true });
  expect(first.nodes.map(({ address }) => address)).toEqual(["10.0.0.1", "10.0.0.2", "fd00::3"]);
  expect([first.links, first.listen]).toEqual([links, "0.0.0.0:7421"]);
  expect(first.servers[1]).toBe("tls://10.0.0.2:4222");
  write(networkText(NETWORK));
  expect(parse({ initialNetwork, secure: true }).servers[1]).toBe("tls://10.0.0.2:4333");
});

test("an error in initialNetwork is reported once, with its line", () => {
  const [one, two] = NETWORK.nodes;
  const nodes = [one, { ...two, address: one?.address }];
  expect(problems({ initialNetwork: { nodes } })).toEqual([
    'q.yaml:1: initialNetwork: nodes[1].address: "10.0.0.1" is listed twice',
  ]);
  write("{");
  expect(problems({ initialNetwork: { nodes: [one] } })).toEqual([
    expect.stringMatching(
      /^DATA\/network.json: is not valid JSON: .*copy the file from another node/,
    ),
  ]);
});

test("the cluster's timings apply unless quorate.yaml has its own", () => {
  const times = { beatIntervalMs: 1_000, deadTimeMs: 10_000, commandDeadTimeMs: 12_000 };
  write(networkText({ ...NETWORK, times }));
  expect(parseConfig(source({})).membership).toMatchObject(times);
  const own = { membership: { deadTimeMs: 700 } };
  expect(parseConfig(source(own)).membership).toMatchObject({
    beatIntervalMs: 100,
    deadTimeMs: 700,
    commandDeadTimeMs: 5_000,
  });
});

test("with an empty data directory, advises mounting it, not creating a cluster", () => {
  const found = problems({ secure: true });
  expect(found).toEqual([expect.stringMatching(/^DATA.network.json: .*mount.*--replace/)]);
  expect(found[0]).not.toContain("quorate init");
});

test("with a store but no network.json, advises copying the file", () => {
  mkdirSync(join(data, "policy-engine"));
  expect(problems({ secure: true })).toEqual([expect.stringContaining("copy the file")]);
});

test.each(["QUORATE_SOCKET", "QUORATE_ATTRIBUTES", "QUORATE_CLI", "QUORATE_LEAVE_SECONDS"])(
  "%s is for commands, and does not stop a service from starting",
  (name) => {
    write(networkText(NETWORK));
    expect(readConfig({ ...source({}), env: { [name]: "1" } }).problems).toEqual([]);
  },
);
