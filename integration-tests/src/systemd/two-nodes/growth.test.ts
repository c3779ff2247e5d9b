/** A cluster of two gets a third node while its resources keep running. */
import { describe, expect, test } from "vitest";
import { activeNode } from "../disturbances/find-dc-and-active-node.ts";
import { LIMIT_MS, shareCluster } from "../disturbances/shared-cluster.ts";
import { EVENTUALLY, beginTrial } from "../disturbances/trial.ts";
import { HAS_MACHINES } from "../machines/systemd-machines.ts";

describe.runIf(HAS_MACHINES)("a third node", { timeout: LIMIT_MS }, () => {
  const shared = shareCluster({ machines: 3, members: 2 });

  test("ends two-node mode without a restart, and then the majority fails over", async () => {
    const cluster = shared();
    expect((await cluster.status("node1")).twoNodes?.failoverReady).toBe(true);
    const active = await activeNode(cluster, "node1");
    const trial = await beginTrial(cluster);
    const token = await cluster.machine("node1").must("quorate token");
    const [join] = /quorate join \S+ --token \S+/.exec(token)!;
    expect(await cluster.machine("node3").must(join)).not.toMatch(/Two-node mode|third node/);
    await trial.recover();

    for (const node of cluster.machines.keys()) {
      const { twoNodes, votes } = await cluster.status(node);
      expect([twoNodes, votes]).toEqual([undefined, { present: 3, expected: 3, needed: 2 }]);
    }
    // The fence device may move to the new node
    const changes = trial.events().filter(({ type, resource }) => {
      return /^(resource\.(started|stopped)|node\.lost)$/.test(type) && resource !== "power";
    });
    const restarted = (await trial.changedProcesses()).filter((name) => !name.startsWith("node3 "));
    expect([changes, restarted, trial.switchedOff()]).toEqual([[], [], []]);

    await cluster.machine(active).powerCut();
    await trial.waitFor({ type: "group.failover-completed" });
    await expect.poll(() => activeNode(cluster, "node3"), EVENTUALLY).not.toBe(active);
    await trial.recover();
    expect(trial.events({ type: "node.vote-suspended" })).toEqual([]);
    expect(cluster.fencings()).toEqual([]);
  });
});
