/** Tests how a cluster with default settings reacts to short disturbances. */
import { setTimeout as sleep } from "node:timers/promises";
import { describe, expect, test } from "vitest";
import { HAS_MACHINES } from "../machines/systemd-machines.ts";
import { blockPortsDuring } from "./disturb.ts";
import { activeNode, dcNode, moveGroup, separateRoles } from "./find-dc-and-active-node.ts";
import { LIMIT_MS, TOLERANCE_MS, shareCluster } from "./shared-cluster.ts";
import { statusText } from "./status-text.ts";
import { EVENTUALLY, beginTrial, harmlessChange } from "./trial.ts";

describe.runIf(HAS_MACHINES)("short disturbances", { timeout: LIMIT_MS }, () => {
  const shared = shareCluster();

  describe.each([
    { role: "active", where: "a follower" },
    { role: "dc", where: "the DC" },
  ] as const)("with the group on $where", ({ role }) => {
    const placeGroup = async (): Promise<string> => {
      const node = role === "dc" ? await dcNode(shared()) : (await separateRoles(shared())).active;
      await moveGroup(shared(), node);
      return node;
    };

    test("that machine pauses for 1 s: nothing restarts, and the pause is recorded", async () => {
      const cluster = shared();
      const node = await placeGroup();
      const trial = await beginTrial(cluster);
      await cluster.machine(node).pauseDuring(() => sleep(1_000));
      expect(await trial.harm()).toEqual([]);
      const types = trial.events({ node }).map(({ type }) => type);
      expect(types.filter((type) => type.startsWith("node."))).toEqual([
        "node.suspect",
        "node.resumed",
      ]);
    });

    test("the switch forwards nothing for 1 s: nothing restarts", async () => {
      const cluster = shared();
      await placeGroup();
      const trial = await beginTrial(cluster);
      await blockPortsDuring([...cluster.machines.keys()], () => sleep(1_000));
      expect(await trial.harm()).toEqual([]);
    });
  });

  test("the DC's disk stalls for 10 s: it gives up its role and reports the disk", async () => {
    const cluster = shared();
    const { dc, active } = await separateRoles(cluster);
    const observer = cluster.machine(active);
    const trial = await beginTrial(cluster);
    let change: Promise<unknown> = Promise.resolve();
    await cluster.machine(dc).stallDiskDuring(async () => {
      const minimum = sleep(10_000);
      change = observer.run(harmlessChange()); // may fail, because the DC steps down
      await expect.poll(() => dcNode(cluster, active), EVENTUALLY).not.toBe(dc);
      await minimum;
      expect(trial.switchedOff()).toEqual([]);
      await expect
        .poll(() => statusText(observer), EVENTUALLY)
        .toMatch(new RegExp(`${dc}: the data disk has not completed a write for \\d+ s`));
      const { problems } = await cluster.status(active);
      expect(problems).toContainEqual(expect.objectContaining({ kind: "disk", node: dc }));
      await observer.must(harmlessChange()); // the new DC works
    });
    await change;
    expect(await trial.harm()).toEqual([]);
    await expect.poll(() => statusText(observer), EVENTUALLY).not.toContain("the data disk");
  });

  test("a machine loses power: it is fenced without waiting for the tolerance", async () => {
    const cluster = shared();
    const { dc, active } = await separateRoles(cluster);
    // Set a pause tolerance that is longer than the test. If the node is fenced at all, the DC
    // cannot have waited for the tolerance to expire.
    await cluster.machine(dc).must("quorate property set pause-tolerance=5min");
    try {
      const trial = await beginTrial(cluster);
      await cluster.machine(active).powerCut();
      await trial.waitFor({ type: "group.failover-completed" });
      await trial.recover();
      expect(trial.switchedOff()).toEqual([active]);
      const [fenced] = trial.events({ type: "fencing.succeeded", node: active });
      const [started] = trial.events({ type: "resource.started", resource: "address" });
      expect(fenced?.index).toBeLessThan(started?.index ?? 0);
    } finally {
      await cluster.machine(dc).must(`quorate property set pause-tolerance=${TOLERANCE_MS}ms`);
    }
  });

  test("the fence device fails for 15 s: it is retried without an administrator", async () => {
    const cluster = shared();
    const { dc, active, spare } = await separateRoles(cluster);
    // Move the fence device resource to the node that will be lost. After the loss, the resource
    // must start on other nodes, where it fails and is banned.
    await cluster.machine(dc).must(`quorate resource move power ${active} --keep`);
    await cluster.machine(dc).must("quorate wait healthy");
    const trial = await beginTrial(cluster);
    await cluster.power.failDuring(async () => {
      await cluster.machine(active).pauseDuring(async () => {
        await trial.waitFor({ type: "fencing.failed", node: active });
      });
      const minimum = sleep(5_000); // 5 s on top of the 10 s pause tolerance
      for (const node of [dc, spare]) {
        await trial.waitFor({ type: "resource.failed", resource: "power", node });
      }
      await minimum;
      expect
        .soft(await statusText(cluster.machine(dc)))
        .toContain("reachable again, still to be fenced");
      expect(trial.events({ type: "resource.started", resource: "address" })).toEqual([]);
    });
    await trial.waitFor({ type: "fencing.succeeded", node: active });
    await trial.recover(); // also waits until the fence device runs again
    expect(trial.switchedOff()).toEqual([active]);
    expect(await activeNode(cluster)).not.toBe("nowhere");
    await expect.poll(async () => (await cluster.status()).failCounts, EVENTUALLY).toEqual([]);
    await cluster.machine(dc).must("quorate resource clear power");
  });
});
