/** Tests `quorate network` against a fake cluster that stores the network document. */
import type { QuorateClient } from "@quorate/client";
import type { CliEnvironment } from "@quorate/cli";
import { type ClusterNetwork, QuorateError, networkText } from "@quorate/core";
import type { ClusterStatus } from "@quorate/wire";
import { beforeEach, expect, test } from "vitest";
import { runCli } from "../../run-cli.ts";

const NETWORK: ClusterNetwork = {
  nodes: [
    { name: "n1", address: "10.77.0.1", witness: false },
    { name: "n2", address: "10.77.0.2", witness: false },
  ],
  links: [{ name: "lan", port: 7_694, addresses: { n1: "10.77.0.1", n2: "10.77.0.2" } }],
  ports: { nats: 1, routes: 6_222, control: 7_421 },
};

let document: { version: number; text: string } | null = null;
let up: readonly string[] = [];
/** If true, another client changes the network document just before the next write. */
let isOvertaken = false;
let out = "";
let errors = "";
let rows: readonly object[] = [];

beforeEach(() => {
  document = { version: 3, text: networkText(NETWORK) };
  [up, isOvertaken, out, errors, rows] = [["lan", "nats"], false, "", "", []];
});

const status = (): Partial<ClusterStatus> => {
  const links = ["lan", "san", "nats"].map((name) => ({ name, up: up.includes(name) }));
  return {
    node: "n1",
    nodes: [
      { name: "n1", links: [] },
      { name: "n2", links },
    ],
  } as never;
};

const client: Partial<QuorateClient> = {
  status: async () => status() as ClusterStatus,
  getDocument: async (name) => (name === "network" ? document : null),
  async putDocument({ expected, text }) {
    if (isOvertaken)
      document = { version: expected + 1, text: document!.text.replace("6222", "6333") };
    isOvertaken = false;
    if (expected !== document!.version) throw new QuorateError("QUORATE_CIB_STALE", "changed");
    document = { version: expected + 1, text };
    return expected + 1;
  },
  preflight: async () => ({ rows }) as never,
  close: () => {},
};

async function run(line: string): Promise<number> {
  const environment: Partial<CliEnvironment> = {
    env: {},
    cwd: "/",
    user: "root@n1",
    write: (text) => void (out += text),
    writeError: (text) => void (errors += text),
    connect: async () => client as QuorateClient,
  };
  return runCli(["network", ...line.split(" ")], environment as CliEnvironment, "1.2.3");
}

const text = (): string => document?.text ?? "";

test("show prints one row per node", async () => {
  expect(await run("show")).toBe(0);
  expect(out).toBe(`Node  Address    lan
n1    10.77.0.1  10.77.0.1
n2    10.77.0.2  10.77.0.2

Link lan, port 7694
Ports: 1 (nats-server), 6222 (between nats-servers), 7421 (control)
`);
  out = "";
  expect(await run("show --output-as json")).toBe(0);
  expect(JSON.parse(out)).toEqual({ version: 3, ...NETWORK });
});

test("adds a link, changes an address on it, and removes the first link", async () => {
  expect(await run("add-link san n1=10.78.0.1 n2=10.78.0.2")).toBe(0);
  expect(out).toBe(`new link san, port 7694: n1=10.78.0.1 n2=10.78.0.2
Heartbeats and the bus pass on san
`);
  isOvertaken = true;
  expect(await run("set n2 10.78.0.9 --link san")).toBe(0);
  expect(out).toContain("san: n2: 10.78.0.2 becomes 10.78.0.9\n");
  expect(text()).toContain("6333"); // the concurrent change is preserved
  expect(text()).toContain("10.78.0.9");
  up = ["lan", "san", "nats"];
  expect([await run("remove-link lan"), errors]).toEqual([0, ""]);
  expect(text()).not.toContain('"lan"');
  expect(await run("add-link group n1=10.77.0.1 n2=10.77.0.2 --multicast 239.1.2.3")).toBe(0);
  expect(out).toContain("new link group, port 7695, group 239.1.2.3");
});

test("add-link keeps a link that fails its test, and says how to fix it", async () => {
  const fault = { check: "links", level: "error", text: "cannot connect", remedy: "open the port" };
  rows = ["n1", "n2"].map((node) => ({ ...fault, node }));
  expect(await run("add-link san n1=10.78.0.1 n2=10.78.0.2")).toBe(0);
  expect(text()).toContain("10.78.0.2");
  expect(out).toContain(`WARNING: san was added, but may not protect the nodes yet:
  n1: cannot connect
  n2: cannot connect
To fix it: open the port
`);
});

test("--dry-run says what would change, and changes nothing", async () => {
  up = ["lan", "san", "nats"];
  expect(await run("set n2 127.0.0.9 --dry-run")).toBe(0);
  expect(out).toBe(`Would change:
  n2: 10.77.0.2 becomes 127.0.0.9
  lan: n2: 10.77.0.2 becomes 127.0.0.9
`);
  expect(document?.version).toBe(3);
});

test("refuses to change a node's only working link without --force", async () => {
  expect(await run("set n2 127.0.0.9")).toBe(107);
  expect(errors).toContain("n2 has no other working link, and could be fenced. First add");
  expect(document?.version).toBe(3);
  expect(await run("set n2 127.0.0.9 --force")).toBe(0);
  expect(out).toContain("Give n2 the address 127.0.0.9 within ten minutes");
  await run("add-link san n1=10.78.0.1 n2=10.78.0.2");
  up = ["lan"];
  errors = "";
  expect(await run("remove-link lan")).toBe(107);
  expect(errors).toMatch(/has no other working link/);
});

test.each([
  { line: "set n7 10.77.0.9", says: "no node is called n7; there are n1, n2" },
  { line: "set n2 10.77.0.1", says: "10.77.0.1 is the address of n1" },
  { line: "set n2 node2.example.org", says: 'expected a numeric address, got "node2.example.org"' },
  { line: "add-link san n1", says: 'expected NODE=ADDRESS, got "n1"' },
  { line: "add-link san n1=10.0.0.1 n1=10.0.0.2", says: "n1 is listed twice" },
  { line: "add-link san n1=10.0.0.1 n2=10.0.0.2 --port x", says: "expected a port, 1 to 65535" },
  { line: "remove-link lan", says: "lan is the last link of n1, n2; add another one first" },
])("rejects $line", async ({ line, says }) => {
  expect(await run(line)).toBe(64);
  expect(errors).toContain(says);
  expect(document?.version).toBe(3);
});

test("explains that a cluster configured in files cannot be changed this way", async () => {
  document = null;
  expect(await run("set n2 10.77.0.9")).toBe(105);
  expect(errors).toContain("this cluster's addresses are in quorate.yaml on each node");
});
