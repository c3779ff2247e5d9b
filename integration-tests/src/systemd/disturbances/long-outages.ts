/** The network or all data disks fail for much longer than the pause tolerance. */
import { setTimeout as sleep } from "node:timers/promises";
import { expect, test } from "vitest";
import type { ObservedCluster } from "../machines/observed-cluster.ts";
import { blockPortsFor, stallDisksDuring } from "./disturb.ts";
import { separateRoles } from "./find-dc-and-active-node.ts";
import { TOLERANCE_MS } from "./shared-cluster.ts";
import { statusText } from "./status-text.ts";
import { beginTrial, harmlessChange } from "./trial.ts";

const OUTAGE_MS = 30_000;
const STALLED_DISK = /node\d: the data disk has not completed a write for \d+ s/;
/**
 * Makes the policy-engine tick ten times as often as by default, with unchanged timeouts. This
 * shortens the test: if ticks piled up in the input queue, the queue would reach its limit of
 * 20,000 inputs in 100 s instead of 17 minutes.
 */
const FAST_TICKS = "policyEngine: { tickMs: 5, electionTicks: 200, heartbeatTicks: 20 }";
/**
 * The duration of the disk stall: long enough to fill the policy-engine's input queue, but shorter
 * than the 120 s that a daemon may wait for its disk.
 */
const QUEUE_FILLED_MS = 112_000;

export function testLongOutages(shared: () => ObservedCluster): void {
  test("the switch is down for 30 s and its ports return one by one: nobody is fenced", async () => {
    const cluster = shared();
    const { dc, active, spare } = await separateRoles(cluster);
    const trial = await beginTrial(cluster);
    const beganMs = Date.now();
    // After quorum is restored, the last node stays cut off for longer than the pause tolerance
    await blockPortsFor({
      [dc]: OUTAGE_MS,
      [spare]: OUTAGE_MS + 2_000,
      [active]: OUTAGE_MS + 2_000 + TOLERANCE_MS + 5_000,
    });
    await trial.recover();
    expect(trial.switchedOff()).toEqual([]);
    expect(trial.events({ type: "node.lost" })).toEqual([]);
    expect((await trial.changedProcesses()).filter((name) => !name.endsWith("nginx"))).toEqual([]);
    expect((await trial.waitFor({ type: "quorum.restored" })).message).toMatch(/\d+ s/);
    for (const resource of ["address", "disk", "server"]) {
      const stops = trial.events({ type: "resource.stopped", resource });
      expect(stops).toMatchObject([{ node: active, message: expect.stringMatching(/quorum/) }]);
      expect(stops[0]!.atMs - beganMs).toBeGreaterThan(TOLERANCE_MS - 1_000);
      expect(stops[0]!.atMs - beganMs).toBeLessThan(OUTAGE_MS);
      expect(trial.events({ type: "resource.started", resource })).toHaveLength(1);
    }
  });

  test("all data disks stall for 60 s: nobody is lost, and status names the disk", async () => {
    const cluster = shared();
    const { active } = await separateRoles(cluster);
    const trial = await beginTrial(cluster);
    const answers: string[] = [];
    await stallAllDisks(cluster, async (change) => {
      const stall = sleep(60_000);
      // Before `change()` the DC has nothing to write, so the DC could still declare a node lost
      // despite its stalled disk
      await sleep(30_000);
      change();
      await sleep(15_000);
      answers.push(...(await Promise.all([...cluster.machines.values()].map(statusText))));
      await stall;
    });
    expect.soft(await trial.harm()).toEqual([]);
    for (const answer of answers) expect.soft(answer).toMatch(STALLED_DISK);

    const restart = await beginTrial(cluster);
    await cluster.machine(active).must("kill $(cat /run/nginx.pid)");
    await restart.waitFor({ type: "resource.started", resource: "server", node: active });
    await restart.recover();
    expect(restart.events({ type: "group.failover-completed" })).toEqual([]);
    await cluster.machine(active).must("quorate resource cleanup server");
  });

  // This test comes last, because it changes the configuration of the nodes
  test("the disks stall for 20,000 ticks: no daemon exits", async () => {
    const cluster = shared();
    for (const machine of cluster.machines.values()) {
      await machine.must(`set -e
        echo '${FAST_TICKS}' >> /etc/quorate/quorate.yaml
        quorate config verify
        systemctl restart quorate-policy-engine`);
      await cluster.settled();
    }
    const trial = await beginTrial(cluster);
    await stallAllDisks(cluster, async (change) => {
      change();
      await sleep(QUEUE_FILLED_MS);
    });
    expect(await trial.harm()).toEqual([]);
  });
}

/**
 * Stalls the data disks of all nodes while `work` runs. `work` gets a function `change` that
 * changes the CIB, which makes a write wait for the disk.
 */
async function stallAllDisks(
  cluster: ObservedCluster,
  work: (change: () => void) => Promise<void>,
): Promise<void> {
  let command: Promise<unknown> = Promise.resolve();
  const change = (): void => {
    command = cluster.machine("node1").run(harmlessChange()); // the command may time out
  };
  await stallDisksDuring([...cluster.machines.values()], () => work(change));
  await command;
}
