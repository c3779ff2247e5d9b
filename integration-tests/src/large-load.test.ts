/** Tests failovers during the load of a large configuration, and a new node's snapshot of it. */
import { busSubjects } from "@quorate/core";
import type { Bus } from "@quorate/runtime";
import { afterAll, beforeAll, expect, test } from "vitest";
import { connectAsService } from "./testbed/connect-as-service.ts";
import {
  STEP_TIMEOUT_MS,
  type TestCluster,
  measured,
  startTestCluster,
} from "./testbed/test-cluster.ts";

const WAIT = { timeout: 2 * STEP_TIMEOUT_MS, interval: 100 };
const MIB = 1_048_576;
const MEMBERS = ["node1", "node2", "node3"];
/** One load has 4.8 MiB. Templates take no probes, which would only slow the test down. */
const TEMPLATES = 250;
const DESCRIPTION = "x".repeat(20_000);

let cluster: TestCluster;
let bus: Bus;

beforeAll(async () => {
  // Only a cluster that is configured by files can `node add`
  const layout = { secure: false, nodes: 4, bootstrapNodes: MEMBERS.length };
  cluster = await startTestCluster({ ...layout, groups: MEMBERS.length });
  bus = await connectAsService(cluster, "policy-engine");
});
afterAll(async () => {
  await bus?.close();
  await cluster?.close();
});

/** Resolves to whether the cluster acknowledged the load. */
function load(node: string, prefix: string): Promise<boolean> {
  const agent = 'class="ocf" provider="heartbeat" type="Dummy"';
  const templates = Array.from(
    { length: TEMPLATES },
    (_, at) => `<template id="${prefix}-${at}" ${agent} description="${DESCRIPTION}"/>`,
  );
  const xml = `<resources>${templates.join("")}</resources>`;
  const operation = { kind: "create", section: "resources", xml, parentId: null } as const;
  const stored = cluster.client(node).cibApply(operation, "test");
  return stored.then(Boolean, () => false);
}

async function templatesOn(node: string, prefix: string): Promise<number> {
  const { xml } = await cluster.client(node).cibQuery("resources", { latest: true });
  return xml.split(`<template id="${prefix}-`).length - 1;
}

/** Calls `onBytes` with the total size of the Raft packets that `node` has received so far. */
async function countBytesTo(node: string, onBytes: (total: number) => void) {
  let total = 0;
  const subject = busSubjects(cluster.layout.cluster).raft(node);
  const subscription = bus.subscribe(subject, (payload) => onBytes((total += payload.length)));
  await bus.flush();
  return subscription;
}

test.each([
  { victim: "a follower", prefix: "first" },
  { victim: "the leader", prefix: "second" },
])("$victim is lost in the middle of a load", async ({ victim, prefix }) => {
  const dc = (await cluster.settled(MEMBERS)).dc!;
  const [client, follower] = MEMBERS.filter((node) => node !== dc) as [string, string];
  const lost = victim === "the leader" ? dc : follower;
  const survivors = MEMBERS.filter((node) => node !== lost);
  const groups = await Promise.all(MEMBERS.map((_, group) => cluster.nodeOf(group)));
  expect(groups).toContain(lost);
  const after = cluster.events.mark();

  const middle = Promise.withResolvers<"running">();
  const counter = await countBytesTo(client, (total) => total > MIB && middle.resolve("running"));
  const loading = load(client, prefix);
  expect(await Promise.race([middle.promise, loading])).toBe("running");
  const lostAtMs = Date.now();
  await cluster.pdu.command(cluster.outletOf(lost), 2);
  counter.unsubscribe();

  const completed = { type: "group.failover-completed", after };
  await expect.poll(() => cluster.events.find(completed), WAIT).not.toEqual([]);
  measured("until the failover is complete", cluster.events.find(completed)[0]!.atMs - lostAtMs);
  const isAcknowledged = await loading;
  measured(`until the load ${isAcknowledged ? "is stored" : "fails"}`, Date.now() - lostAtMs);
  await cluster.powerOn(lost);
  await cluster.settled(MEMBERS);

  const counts = await Promise.all([...survivors, lost].map((node) => templatesOn(node, prefix)));
  expect(new Set(counts).size).toBe(1);
  expect(isAcknowledged || lost !== dc ? [TEMPLATES] : [0, TEMPLATES]).toContain(counts[0]);
  const nodesOf = (type: string) => cluster.events.find({ type, after }).map(({ node }) => node);
  expect([nodesOf("node.lost"), nodesOf("fencing.succeeded")]).toEqual([[lost], [lost]]);
  // The next case needs a group on every node
  expect(await cluster.cli(client, "resource", "rebalance")).toMatchObject({ code: 0 });
});

test("a new node gets the configuration as a snapshot, and nothing else happens", async () => {
  expect(await load("node1", "third")).toBe(true);
  const { dc } = await cluster.settled(MEMBERS);
  const after = cluster.events.mark();
  await cluster.powerOn("node4");
  const warnings = async () => (await cluster.status("node4")).warnings.join();
  await expect.poll(warnings, WAIT).toContain("quorate node add node4");

  let received = 0;
  await countBytesTo("node4", (total) => (received = total));
  const addedAtMs = Date.now();
  expect(await cluster.cli(dc!, "node", "add", "node4")).toMatchObject({ code: 0 });
  await cluster.settled();
  // Its executor can join while the leader still encodes the snapshot
  await expect.poll(() => templatesOn("node4", "third"), WAIT).toBe(TEMPLATES);
  measured(
    `until node4 has the CIB, after ${Math.round(received / MIB)} MiB`,
    Date.now() - addedAtMs,
  );

  // The snapshot is larger than the longest message of the bus
  expect(received).toBeGreaterThan(9 * MIB);
  expect(cluster.events.find({ type: "node.lost", after })).toEqual([]);
});
