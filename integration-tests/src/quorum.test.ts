/**
 * Tests the loss of a minority, a majority and all of the nodes. Fencing reboots here, so fenced
 * nodes return on their own.
 */
import { setTimeout as sleep } from "node:timers/promises";
import { afterAll, afterEach, beforeAll, beforeEach, expect, test } from "vitest";
import { isHeldByNobody, ownersOf } from "./testbed/double-active-resource-detector.ts";
import {
  STEP_TIMEOUT_MS,
  type TestCluster,
  measured,
  startTestCluster,
} from "./testbed/test-cluster.ts";

const GROUPS = [0, 1, 2, 3];
/**
 * How long the test watches to confirm that no node is fenced. With quorum, fencing takes under a
 * second.
 */
const QUIET_PERIOD_MS = 3_000;
const DEAD_TIME_MS = Number(process.env["QUORATE_TEST_DEAD_TIME_MS"] ?? 0);

let cluster: TestCluster;
beforeAll(async () => {
  cluster = await startTestCluster({
    nodes: 5,
    groups: GROUPS.length,
    properties: { "stonith-action": "reboot", "no-quorum-policy": "stop" },
  });
});
afterAll(() => cluster?.close());
beforeEach(async () => {
  await cluster.settled();
});
afterEach(() => expect([...cluster.owners.conflicts(), ...cluster.events.problems()]).toEqual([]));

test("two of five nodes lost at once: the others continue, and both rejoin after fencing reboots them", async () => {
  const mark = cluster.events.mark();
  const lostMs = Date.now();
  await cluster.crash("node2", "node4");
  await cluster.until(
    "both groups to run elsewhere",
    async () => cluster.events.find({ type: "group.failover-completed", after: mark }).length === 2,
    STEP_TIMEOUT_MS,
  );
  measured("since the loss of two nodes: both groups run again", Date.now() - lostMs);
  for (const [node, group] of [
    ["node2", 1],
    ["node4", 3],
  ] as const) {
    const [fenced] = cluster.events.find({ type: "fencing.succeeded", node, after: mark });
    const [started] = cluster.events.find({
      type: "resource.started",
      resource: `server${group}_*`,
      after: mark,
    });
    expect(fenced!.index, `${node} is fenced before server${group} starts`).toBeLessThan(
      started!.index,
    );
  }
  for (const group of [0, 2])
    expect(
      cluster.events.find({ type: "resource.stopped", resource: `server${group}_*`, after: mark }),
      "the others are left alone",
    ).toEqual([]);
  await cluster.until(
    "both nodes to be back",
    async () =>
      ["node2", "node4"].every(
        (node) => cluster.events.find({ type: "node.joined", node, after: mark }).length > 0,
      ),
    STEP_TIMEOUT_MS,
  );
});

test("three of five nodes lost at once: the survivors report it, stop their resources and start nothing until the three return", async () => {
  const lost = ["node1", "node2", "node3"];
  const survivors = ["node4", "node5"];
  const place = new Map(
    await Promise.all(GROUPS.map(async (group) => [group, await cluster.nodeOf(group)] as const)),
  );
  const mark = cluster.events.mark();
  const lostMs = Date.now();
  await cluster.crash(...lost);
  for (const node of survivors) {
    await cluster.until(
      `${node} to have no quorum, and to miss all three nodes`,
      async () => {
        const { haveQuorum, votes } = await cluster.status(node);
        return !haveQuorum && votes.present === survivors.length;
      },
      STEP_TIMEOUT_MS,
    );
    const status = await cluster.status(node);
    expect(status).toMatchObject({ dc: null, votes: { present: 2, expected: 5, needed: 3 } });
    expect(status.warnings.join("\n")).toContain("NO QUORUM");
    const shown = await cluster.cli(node, "status", "-1");
    expect(shown.stdout).toMatch(/without quorum|NO QUORUM/i);
  }
  await cluster.until(
    "the survivors to stop what they run",
    async () => GROUPS.every((group) => isHeldByNobody(ownersOf(cluster, group))),
    STEP_TIMEOUT_MS,
  );
  measured(
    "since the loss of three nodes: the survivors have stopped everything",
    Date.now() - lostMs,
  );
  const change = cluster.client("node4").cibApply(
    {
      kind: "modify",
      section: "crm_config",
      xml: optionXml("no-quorum-policy", "freeze"),
      allowCreate: false,
    },
    "test",
  );
  await Promise.all([
    sleep(QUIET_PERIOD_MS),
    expect(change, "a change needs a majority").rejects.toMatchObject({
      code: "QUORATE_NO_QUORUM",
    }),
  ]);
  expect(
    cluster.switchings.filter(({ atMs }) => atMs >= lostMs),
    "nobody is fenced without quorum",
  ).toEqual([]);
  for (const group of GROUPS) {
    const own = survivors.filter((node) => node === place.get(group));
    expect(
      [...cluster.owners.heldSince(group, lostMs + 1)].filter(
        (node) => !own.includes(node) && !lost.includes(node),
      ),
      `server${group} started nowhere`,
    ).toEqual([]);
    expect(isHeldByNobody(ownersOf(cluster, group))).toBe(true);
  }
  const onMs = Date.now();
  await cluster.powerOn(...lost);
  await cluster.settled([...survivors, ...lost]);
  measured("from power on to all groups running", Date.now() - onMs);
  const joined = new Set(
    cluster.events.find({ type: "node.joined", after: mark }).map(({ node }) => node),
  );
  expect(
    lost.filter((node) => joined.has(node)),
    "they rejoined after a reboot",
  ).toEqual(lost);
});

test("a power cut of all nodes loses no configuration or history, and not even the last node to boot is fenced", async () => {
  const before = await cluster.status("node3");
  await cluster.client("node3").cibApply(
    {
      kind: "modify",
      section: "crm_config",
      xml: optionXml("cluster-delay", "77s"),
      allowCreate: true,
    },
    "test",
  );
  const acknowledged = await cluster.client("node3").cibQuery("configuration");
  const mark = cluster.events.mark();
  await cluster.crash(...cluster.machines.keys()); // right after the change was acknowledged
  expect(GROUPS.every((group) => isHeldByNobody(ownersOf(cluster, group)))).toBe(true);
  const cutMs = Date.now();
  await cluster.powerOn("node1", "node2", "node3", "node4");
  await cluster.until(
    "a DC without node5",
    async () => (await cluster.status("node1")).dc !== null,
    STEP_TIMEOUT_MS,
  );
  await sleep(3_000 + DEAD_TIME_MS); // until all other nodes suspect node5
  await cluster.powerOn("node5");
  await cluster.settled([...cluster.machines.keys()]);
  measured("from power on to all groups running", Date.now() - cutMs);
  for (const node of cluster.machines.keys()) {
    const { xml, version } = await cluster.client(node).cibQuery("configuration");
    expect(withoutVersion(xml)).toBe(withoutVersion(acknowledged.xml));
    expect([version.adminEpoch, version.epoch]).toEqual([
      acknowledged.version.adminEpoch,
      acknowledged.version.epoch,
    ]);
    expect((await cluster.client(node).fenceHistory()).map(({ fenceId }) => fenceId)).toEqual(
      before.fencingHistory.map(({ fenceId }) => fenceId),
    );
  }
  expect(
    cluster.events
      .find({ after: mark })
      .filter(({ type }) => type.startsWith("fencing."))
      .map(({ message }) => message),
  ).toEqual([]);
  expect(cluster.switchings.filter(({ atMs, powered }) => atMs >= cutMs && !powered)).toEqual([]);
});

test("fence --off leaves a node off despite stonith-action=reboot, and records the requester", async () => {
  const asked = await cluster.cli("node1", "fence", "node5", "--off");
  expect(asked).toMatchObject({ code: 0, stdout: expect.stringContaining("off of node5") });
  await sleep(5_000); // after a reboot, the node would be back within this time
  expect(cluster.machine("node5").isOn()).toBe(false);
  const [fenced] = await cluster.client("node2").fenceHistory({ node: "node5" });
  expect(fenced).toMatchObject({ action: "off", outcome: "succeeded" });
  expect(fenced?.reason).toMatch(/fencing was asked for by /);
  await cluster.powerOn("node5");
  await cluster.settled();
});

function optionXml(name: string, value: string): string {
  return `<cluster_property_set id="cib-bootstrap-options"><nvpair id="option-${name}" name="${name}" value="${value}"/></cluster_property_set>`;
}

/** Strips the root's attributes, because `num_updates` and the DC change over time. */
function withoutVersion(xml: string): string {
  return xml.replace(/^<cib [^>]*>/, "<cib>");
}
