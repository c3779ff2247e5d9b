/** Tests one of two nodes whose peer has died and cannot be fenced. */
import { afterAll, beforeAll, expect, test } from "vitest";
import { serversOf } from "./testbed/double-active-resource-detector.ts";
import { STEP_TIMEOUT_MS, type TestCluster, startTestCluster } from "./testbed/test-cluster.ts";

let cluster: TestCluster;
beforeAll(async () => {
  const properties = { "two-node": "true", "stonith-enabled": "false" };
  cluster = await startTestCluster({ nodes: 2, groups: 1, properties });
});
afterAll(() => cluster?.close());

test("a server that dies is restarted in place, and its failures are counted when the peer is back", async () => {
  const node = (await cluster.nodeOf(0))!;
  const peer = node === "node1" ? "node2" : "node1";
  const awaitPhase = (phase: string): Promise<unknown> =>
    cluster.until(
      `the phase ${phase}`,
      async () => (await cluster.status(node)).twoNodes?.phase === phase,
      STEP_TIMEOUT_MS,
    );
  await awaitPhase("ready");
  const before = serversOf(cluster);
  const mark = cluster.events.mark();
  await cluster.crash(peer);
  await awaitPhase("cannot-fence");
  expect(serversOf(cluster)).toEqual(before);

  for (let failures = 1; failures <= 2; failures += 1) {
    const { pid } = serversOf(cluster)[0]!;
    process.kill(pid, "SIGKILL");
    await cluster.until(
      "another server to have started",
      async () =>
        serversOf(cluster).some((other) => other.pid !== pid) && (await cluster.nodeOf(0)) === node,
      STEP_TIMEOUT_MS,
    );
  }
  const restarted = serversOf(cluster);
  expect(restarted).toMatchObject([{ node }]);

  await cluster.powerOn(peer);
  const failed = { type: "resource.failed", resource: "server0_daemon", after: mark } as const;
  await cluster.until(
    "both failures to be reported",
    async () => cluster.events.find(failed).length === 2,
    STEP_TIMEOUT_MS,
  );
  const { failCounts } = await cluster.settled();
  expect(failCounts).toMatchObject([{ node, resource: "server0_daemon", count: 2 }]);
  expect(serversOf(cluster)).toEqual(restarted);
  expect(cluster.owners.conflicts()).toEqual([]);
});
