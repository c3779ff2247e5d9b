/**
 * Tests fallback routes: the nats-servers cannot reach each other, but the nodes exchange
 * heartbeats over UDP and must still form a working cluster.
 */
import { afterAll, beforeAll, expect, test } from "vitest";
import { STEP_TIMEOUT_MS, type TestCluster, startTestCluster } from "./testbed/test-cluster.ts";

let cluster: TestCluster;
beforeAll(async () => {
  // Only a hand-written nats-server.conf can lack its routes
  cluster = await startTestCluster({ secure: false, nodes: 3, groups: 1, routes: false });
});
afterAll(() => cluster?.close());

test("the cluster bootstraps and runs without any NATS route", async () => {
  const { nodes, votes } = await cluster.status("node1");
  expect(votes).toEqual({ present: 3, expected: 3, needed: 2 });
  const links = nodes.find(({ name }) => name === "node2")!.links;
  expect(links.map(({ name, up }) => `${name} ${up}`)).toEqual(["udp:lan true", "nats false"]);
  expect(cluster.switchings).toEqual([]);
});

test("a fence test reaches the device and switches nothing", async () => {
  const proven = await cluster.cli("node2", "fence", "rehearse");
  expect(proven, proven.stderr).toMatchObject({ code: 0 });
  const lines = proven.stdout.trimEnd().split("\n");
  expect(lines.map((line) => line.replace(/by node\d/, "by X"))).toEqual(
    ["node1", "node2", "node3"].map((node) => `${node}        reachable  pdu by X: power on`),
  );
  expect(cluster.switchings).toEqual([]);
});

test("preflight reports the broken link once for all nodes", async () => {
  const { code, stdout } = await cluster.cli("node2", "preflight");
  expect(code, stdout).toBe(1);
  const [, , head, text] = stdout.split("\n");
  expect(`${head}${text}`).toMatch(
    /^ERROR +links +node1, node2, node3 +receives no heartbeats on link nats$/,
  );
});

test("a lost node is fenced, and its group runs elsewhere", async () => {
  const lost = (await cluster.nodeOf(0))!;
  await cluster.crash(lost);
  await cluster.until(
    "the group elsewhere",
    async () => ![null, lost].includes(await cluster.nodeOf(0)),
    STEP_TIMEOUT_MS,
  );
});
