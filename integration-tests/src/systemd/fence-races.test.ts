/**
 * A cut link between two nodes leaves exactly one of them running, whatever the speed of the fence
 * devices. The first cut in each direction times the winner's `off`, and the later ones run with the
 * race delay that follows from it. `QUORATE_TEST_SPLITS` sets the cuts for each kind of device.
 */
import { setTimeout as sleep } from "node:timers/promises";
import { RACE_DELAY_MS } from "@quorate/policy-engine";
import { describe, expect, test } from "vitest";
import { cutLinkDuring } from "./disturbances/disturb.ts";
import { moveGroup } from "./disturbances/find-dc-and-active-node.ts";
import { LIMIT_MS, shareCluster } from "./disturbances/shared-cluster.ts";
import { EVENTUALLY } from "./disturbances/trial.ts";
import { TEST_ADDRESS } from "./machines/network.ts";
import { HAS_MACHINES } from "./machines/systemd-machines.ts";
import { watchHolders } from "./two-nodes/holder-watch.ts";

const NODES = ["node1", "node2"];
const SPLITS = Number(process.env["QUORATE_TEST_SPLITS"] ?? "20");
const ROUNDS = Array.from({ length: SPLITS }, (_, at) => at + 1);

/** A request takes effect at the end of its time, also if its sender is off by then. */
const DEVICES = [
  { name: "a quick device", requestMs: () => 0 },
  { name: "a slow device", requestMs: () => 1_000 },
  { name: "two unequal BMCs", requestMs: (_action, node) => (node === "node1" ? 100 : 2_000) },
  { name: "a quick status and a slow off", requestMs: (action) => (action === "off" ? 4_000 : 0) },
];

describe.runIf(HAS_MACHINES)("a cut link", { timeout: LIMIT_MS }, () => {
  const shared = shareCluster({ machines: 2 });
  const installed = new WeakMap();

  /** Replaces the fence devices with one for each node, unless the cluster has this kind. */
  async function install(cluster, kind) {
    const previous = installed.get(cluster);
    if (previous === kind) return;
    const first = cluster.machine("node1");
    cluster.power.setRequestTime(0);
    await first.must("quorate property set pause-tolerance=3s");
    for (const node of NODES) {
      const parameters = `ip=${TEST_ADDRESS} pcmk_host_list=${node}`;
      await first.must(`quorate fence create bmc${kind}-${node} fence_test_power ${parameters}`);
    }
    const old = previous === undefined ? ["power"] : NODES.map((node) => `bmc${previous}-${node}`);
    for (const id of old) await first.must(`quorate resource delete ${id}`);
    installed.set(cluster, kind);
  }

  describe.each(DEVICES)("with $name", (device) => {
    test.each(ROUNDS)("leaves only the active node running: round %i", async (round) => {
      const cluster = shared();
      await install(cluster, DEVICES.indexOf(device));
      cluster.power.setRequestTime(device.requestMs);
      const order = round <= SPLITS / 2 ? NODES : NODES.toReversed();
      const [active, standby] = order.map((node) => cluster.machine(node));
      await cluster.settled();
      await moveGroup(cluster, active.name);
      const phaseOf = async ({ name }) => (await cluster.status(name)).twoNodes?.phase;
      for (const machine of [active, standby])
        await expect.poll(() => phaseOf(machine), EVENTUALLY).toBe("ready");
      const [boots, commandCount] = [active.boots(), cluster.power.commands.length];
      const holders = watchHolders(cluster);
      try {
        await sleep(Math.random() * 1_000);
        await cutLinkDuring([active, standby], async () => {
          await expect.poll(() => phaseOf(active), EVENTUALLY).toBe("sole-voter");
        });
        // A command that the standby sent in its last moment would have landed by now
        await sleep(device.requestMs("off", active.name));
        await cluster.settled();
      } finally {
        expect.soft(holders.stop()).toEqual([]);
      }
      const off = cluster.power.commands
        .slice(commandCount)
        .filter(({ command }) => command === "off");
      // On a stalled host the agent times out, and the winner repeats its command
      expect([...new Set(off.map(({ node }) => node))]).toEqual([standby.name]);
      expect(active.boots()).toBe(boots);

      const budget = JSON.parse(await active.must("quorate budget --output-as json"));
      const { timedOffMs, usualMs } = budget.raceDelays.find(({ node }) => node === standby.name);
      expect(timedOffMs).toBeGreaterThan(device.requestMs("off", standby.name));
      if (device === DEVICES[0]) expect(usualMs).toBeLessThan(RACE_DELAY_MS);
    });
  });
});
