/**
 * Tests how the cluster behaves while a node is suspect (silent but not yet declared lost), and how
 * long the cluster waits for such a node.
 */
import { setTimeout as sleep } from "node:timers/promises";
import { expect, test } from "vitest";
import type { ObservedCluster } from "../machines/observed-cluster.ts";
import { activeNode, dcNode, separateRoles } from "./find-dc-and-active-node.ts";
import { TOLERANCE_MS } from "./shared-cluster.ts";
import { statusText } from "./status-text.ts";
import { EVENTUALLY, beginTrial } from "./trial.ts";

/**
 * A node's downtime is measured from its last heartbeat, which may precede the pause by this much.
 */
const LAST_HEARTBEAT_MS = 500;
const BEYOND_TOLERANCE_MS = TOLERANCE_MS + 4_000;

export function testSuspects(shared: () => ObservedCluster): void {
  test("the DC pauses for 8 s: a resource that fails elsewhere is recovered meanwhile", async () => {
    const cluster = shared();
    const { dc, active } = await separateRoles(cluster);
    const trial = await beginTrial(cluster);
    await cluster.machine(dc).pauseDuring(async () => {
      const pause = sleep(8_000);
      await cluster.machine(active).must("kill $(cat /run/nginx.pid)");
      await pause;
      expect(trial.events({ type: "resource.started", resource: "server" })).toMatchObject([
        { node: active },
      ]);
      expect(await dcNode(cluster, active)).not.toBe(dc);
    });
    await trial.recover();
    expect(trial.switchedOff()).toEqual([]);
    expect(trial.events({ type: "node.lost" })).toEqual([]);
    expect(trial.events({ type: "resource.started" }).map(({ resource }) => resource)).toEqual([
      "server",
    ]);
    expect(await trial.changedProcesses()).toEqual([`${active} nginx`]);
    await cluster.machine(active).must("quorate resource cleanup server");
  });

  test("a frozen machine is shown as suspect, and fenced after the tolerance", async () => {
    const cluster = shared();
    const { dc, active } = await separateRoles(cluster);
    const trial = await beginTrial(cluster);
    const frozenAtMs = Date.now();
    await cluster.machine(active).pauseDuring(async () => {
      await trial.waitFor({ type: "node.suspect", node: active });
      expect(await statusText(cluster.machine(dc))).toMatch(
        new RegExp(`Node ${active}: suspect\\n.* s left until it is declared lost`),
      );
      expect(trial.switchedOff()).toEqual([]);
      expect(await activeNode(cluster, dc)).toBe(active);
      await trial.waitFor({ type: "group.failover-completed" });
    });
    await trial.recover();
    expect(trial.switchedOff()).toEqual([active]);
    expect(lastPowerOffMs(cluster) - frozenAtMs).toBeGreaterThan(TOLERANCE_MS - LAST_HEARTBEAT_MS);
  });

  test("an announced pause may exceed the tolerance, until the announcement expires", async () => {
    const cluster = shared();
    const { dc, active } = await separateRoles(cluster);
    const announcedLeftMs = async (): Promise<number | undefined> =>
      (await cluster.status(dc)).nodes.find(({ name }) => name === active)?.expectedPauseLeftMs;
    const trial = await beginTrial(cluster);
    await cluster.machine(dc).must(`quorate node expect-pause ${active} --for 25s`);
    expect(await announcedLeftMs()).toBeGreaterThan(0);
    await cluster.machine(active).pauseDuring(() => sleep(BEYOND_TOLERANCE_MS));
    expect(await trial.harm()).toEqual([]);
    await expect.poll(announcedLeftMs, EVENTUALLY).toBeUndefined();
  });

  test("a change of pause-tolerance applies to the running cluster", async () => {
    const cluster = shared();
    const { dc, active } = await separateRoles(cluster);
    const machine = cluster.machine(active);
    await machine.must("quorate property set pause-tolerance=30s");
    const longer = await beginTrial(cluster);
    await machine.pauseDuring(() => sleep(BEYOND_TOLERANCE_MS));
    expect(await longer.harm()).toEqual([]);

    await machine.must("quorate property set pause-tolerance=2s");
    const shorter = await beginTrial(cluster);
    await machine.pauseDuring(() => sleep(TOLERANCE_MS - 2_000));
    await shorter.waitFor({ type: "fencing.succeeded", node: active });
    await cluster.machine(dc).must(`quorate property set pause-tolerance=${TOLERANCE_MS}ms`);
    await shorter.recover();
    expect(shorter.switchedOff()).toEqual([active]);
  });
}

function lastPowerOffMs({ power }: ObservedCluster): number {
  return power.commands.findLast(({ command }) => command === "off")?.atMs ?? Number.NaN;
}
