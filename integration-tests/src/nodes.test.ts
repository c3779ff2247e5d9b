/** Adds and removes nodes in a running cluster that starts with two nodes and a witness. */
import { setTimeout } from "node:timers/promises";
import { afterAll, beforeAll, expect, test } from "vitest";
import { type Server, serversOf } from "./testbed/double-active-resource-detector.ts";
import { STEP_TIMEOUT_MS, type TestCluster, startTestCluster } from "./testbed/test-cluster.ts";

let cluster: TestCluster;
beforeAll(async () => {
  // `node add` serves clusters that are configured by files; systemd/founding tests `join`
  cluster = await startTestCluster({
    secure: false,
    nodes: 4,
    bootstrapNodes: 3,
    groups: 2,
    witnesses: ["node3"],
  });
});
afterAll(() => cluster?.close());

/** The time within which the cluster fences a lost node. */
const NOTICED_MS = 1_500;

const switchedOff = (): number => cluster.switchings.filter(({ powered }) => !powered).length;
const running = (): Server[] => serversOf(cluster).sort((a, b) => a.group - b.group);

test("the witness votes and runs nothing", async () => {
  const { nodes, votes } = await cluster.status("node3");
  expect(votes).toEqual({ present: 3, expected: 3, needed: 2 });
  const witness = nodes.find(({ name }) => name === "node3");
  expect(witness).toMatchObject({ state: "witness", resourceCount: 0 });
});

test("when one of the two full nodes is lost, its group runs on the other", async () => {
  const lost = (await cluster.status()).dc!;
  const other = lost === "node1" ? "node2" : "node1";
  await cluster.crash(lost);
  await cluster.until(
    `both groups on ${other}`,
    async () => (await cluster.nodeOf(0)) === other && (await cluster.nodeOf(1)) === other,
    STEP_TIMEOUT_MS,
  );
  await cluster.powerOn(lost);
  await cluster.settled();
  expect(cluster.switchings.map(({ node }) => node)).not.toContain("node3");
});

test("a fourth node is added, after which quorum needs three of four votes", async () => {
  const servers = running();
  const offBefore = switchedOff();
  const early = await cluster.cli("node1", "node", "add", "node4");
  expect(early.stderr).toContain("found no policy-engine with an empty store on node4");
  await cluster.powerOn("node4");
  await cluster.until(
    "node4 to wait",
    async () => {
      const { warnings } = await cluster.status("node4");
      return warnings.some((warning) => warning.includes("quorate node add node4"));
    },
    STEP_TIMEOUT_MS,
  );
  expect(await cluster.cli("node2", "node", "add", "node4")).toMatchObject({ code: 0 });
  const votes = { present: 4, expected: 4, needed: 3 };
  await cluster.until("node4 to vote", async () => {
    const status = await cluster.status("node4");
    const isOnline = status.nodes.some(({ name, online }) => name === "node4" && online);
    return isOnline && JSON.stringify(status.votes) === JSON.stringify(votes);
  });
  await cluster.settled();
  expect([running(), switchedOff()]).toEqual([servers, offBefore]);
});

test("the new node runs resources, and the cluster survives its loss", async () => {
  expect(await cluster.cli("node4", "resource", "move", "server0", "node4")).toMatchObject({
    code: 0,
  });
  await cluster.until(
    "server0 on node4",
    async () => (await cluster.nodeOf(0)) === "node4",
    STEP_TIMEOUT_MS,
  );
  await cluster.crash("node4");
  await cluster.until(
    "server0 elsewhere",
    async () => ![null, "node4"].includes(await cluster.nodeOf(0)),
    STEP_TIMEOUT_MS,
  );
});

test("a node that reboots cleanly is not fenced, and its group moves once", async () => {
  // Clear the constraint of the earlier move, because the constraint would pull the group back to
  // that move's target node
  expect(await cluster.cli("node1", "resource", "clear", "server0")).toMatchObject({ code: 0 });
  await cluster.powerOn("node4");
  await cluster.settled();
  const offBefore = switchedOff();
  const [{ node, group }] = running() as [Server];
  expect(await cluster.cli(node, "node", "stop")).toMatchObject({ code: 0 });
  const place = await cluster.until(
    "the group elsewhere",
    () => cluster.nodeOf(group),
    STEP_TIMEOUT_MS,
  );
  expect(place).not.toBe(node);
  await cluster.crash(node); // the machine powers off after its services have stopped
  await setTimeout(2 * NOTICED_MS);
  expect(switchedOff()).toBe(offBefore);
  await cluster.powerOn(node);
  await cluster.settled();
  expect([await cluster.nodeOf(group), switchedOff()]).toEqual([place, offBefore]);
});

test("a node that is off is removed, and two of three are enough again", async () => {
  const early = await cluster.cli("node1", "node", "remove", "node4");
  expect(early.stderr).toContain("node4 may still run resources");
  expect(await cluster.cli("node1", "fence", "node4", "--off")).toMatchObject({ code: 0 });
  expect(await cluster.cli("node1", "node", "remove", "node4")).toMatchObject({ code: 0 });
  const status = await cluster.status("node2");
  expect(status.votes).toEqual({ present: 3, expected: 3, needed: 2 });
  expect(status.nodes.map(({ name }) => name)).toEqual(["node1", "node2", "node3"]);
  await cluster.crash("node3");
  await cluster.settled(["node1", "node2"]);
});
