/**
 * Tests "The majority is lost" in docs/recovery.md: one of three nodes continues, and no resource
 * runs twice.
 */
import { readdirSync, rmSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { afterAll, afterEach, beforeAll, expect, test } from "vitest";
import { isHeldByNobody, ownersOf } from "./testbed/double-active-resource-detector.ts";
import {
  STEP_TIMEOUT_MS,
  type TestCluster,
  measured,
  startTestCluster,
} from "./testbed/test-cluster.ts";

const GROUPS = [0, 1];
/**
 * How long the test watches to confirm that no resource starts. A permitted start happens within a
 * second.
 */
const QUIET_PERIOD_MS = 3_000;
const CONFIRMED = "--yes-i-have-checked-that-it-is-off";

let cluster: TestCluster;
beforeAll(async () => {
  cluster = await startTestCluster({ nodes: 3, groups: GROUPS.length });
});
afterAll(() => cluster?.close());
afterEach(() => expect(cluster.owners.conflicts()).toEqual([]));

const nobodyRuns = (): boolean => GROUPS.every((group) => isHeldByNobody(ownersOf(cluster, group)));

/** Leaves only the files that a new machine has before its services first start. */
function replaceMachine(node: string): void {
  const data = join(cluster.machine(node).place.dir, "data");
  const kept = ["network.json", "nats-server.conf", "tls"];
  for (const name of readdirSync(data).filter((one) => !kept.includes(one)))
    rmSync(join(data, name), { recursive: true });
}

async function delayOf(node: string): Promise<string | undefined> {
  const { xml } = await cluster.client(node).cibQuery("crm_config");
  return /name="cluster-delay" value="(\w+)"/.exec(xml)?.[1];
}

async function setDelay(value: string): Promise<void> {
  const pair = `<nvpair id="delay" name="cluster-delay" value="${value}"/>`;
  const xml = `<cluster_property_set id="recovery">${pair}</cluster_property_set>`;
  const operation = { kind: "modify", section: "crm_config", xml, allowCreate: true } as const;
  await cluster.client("node1").cibApply(operation, "test");
}

test("a backup restores the configuration while all resources run", async () => {
  await setDelay("77s");
  const file = join(cluster.layout.dir, "backup.xml");
  expect(await cluster.cli("node2", "backup", file)).toMatchObject({ code: 0 });
  expect(await cluster.cli("node2", "cib", "verify", file)).toMatchObject({ code: 0 });
  await setDelay("78s");
  const restored = await cluster.cli("node3", "restore", file);
  expect(restored.stdout).toContain('option cluster-delay: "78s" becomes "77s"');
  expect([restored.code, await delayOf("node3")]).toEqual([0, "77s"]);
  await cluster.settled();
});

test("--force-new-cluster is refused while the cluster works", async () => {
  const refused = await cluster.cli("node3", "recover", "--force-new-cluster", "--cluster", "test");
  expect(refused).toMatchObject({ code: 107 });
  expect(refused.stderr).toContain("the cluster is working");
});

test("two of three nodes are lost for good: the third continues once both are confirmed off", async () => {
  for (const node of ["node1", "node2"]) cluster.pdu.setFault(cluster.outletOf(node), "refuse");
  await cluster.crash("node1", "node2");
  replaceMachine("node1");
  await cluster.until(
    "node3 to stop what it runs",
    async () => {
      const { haveQuorum } = await cluster.status("node3");
      return !haveQuorum && nobodyRuns();
    },
    STEP_TIMEOUT_MS,
  );

  const beganMs = performance.now();
  const recover = ["recover", "--force-new-cluster", "--cluster"];
  expect(await cluster.cli("node3", ...recover, "tset")).toMatchObject({ code: 107 });
  const recovered = await cluster.until("nobody else to be heard", async () => {
    const answer = await cluster.cli("node3", ...recover, "test");
    return answer.code === 0 && answer;
  });
  measured("from the command to a new DC", performance.now() - beganMs);
  expect(recovered.stdout).toContain("node3 leads the new cluster test");
  // The policy-engine has restarted, and this client may reconnect later than the command's
  const { votes, nodes } = await cluster.until("a reconnection", () => cluster.status("node3"));
  expect(votes).toEqual({ present: 1, expected: 1, needed: 1 });
  expect(nodes.filter(({ unclean }) => unclean).map(({ name }) => name)).toEqual([
    "node1",
    "node2",
  ]);
  expect(await delayOf("node3")).toBe("77s");

  await sleep(QUIET_PERIOD_MS); // the fence devices still refuse
  expect(nobodyRuns()).toBe(true);
  expect(await cluster.cli("node3", "fence", "confirm", "node1", CONFIRMED)).toMatchObject({
    code: 0,
  });
  await sleep(QUIET_PERIOD_MS);
  expect(nobodyRuns(), "node2 may still run them").toBe(true);
  expect(await cluster.cli("node3", "fence", "confirm", "node2", CONFIRMED)).toMatchObject({
    code: 0,
  });
  await cluster.settled(["node3"]);
  const reported = await cluster.cli("node3", "events");
  expect(reported.stdout).toContain("recovered the cluster from the store of node3");
});

test("a new machine replaces a lost one, and a node with the previous cluster's store is kept out", async () => {
  for (const node of ["node1", "node2"]) cluster.pdu.setFault(cluster.outletOf(node), "none");
  await cluster.powerOn("node1", "node2");
  const isReported = async (node: string, text: string): Promise<boolean> =>
    (await cluster.status(node)).warnings.some((warning) => warning.includes(text));
  await cluster.until(
    "node1 to wait",
    () => isReported("node1", "quorate node replace node1"),
    STEP_TIMEOUT_MS,
  );
  await cluster.until(
    "node2 to stand back",
    () => isReported("node2", "was removed from the cluster, or replaced"),
    STEP_TIMEOUT_MS,
  );
  expect(await cluster.cli("node3", "node", "replace", "node1")).toMatchObject({ code: 0 });
  await cluster.until(
    "node1 to vote",
    async () => {
      const { votes } = await cluster.status("node1");
      return votes.expected === 2 && votes.present === 2;
    },
    STEP_TIMEOUT_MS,
  );
  await cluster.settled(["node1", "node3"]);
});
