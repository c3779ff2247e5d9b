/** CPU load, packet loss and wall clock jumps must have no effect on the cluster. */
import { setTimeout as sleep } from "node:timers/promises";
import { describe, expect, test } from "vitest";
import { HAS_MACHINES } from "../machines/systemd-machines.ts";
import { hogCpuDuring, losePacketsDuring } from "./disturb.ts";
import { separateRoles } from "./find-dc-and-active-node.ts";
import { LIMIT_MS, TOLERANCE_MS, shareCluster } from "./shared-cluster.ts";
import { EVENTUALLY, beginTrial, harmlessChange } from "./trial.ts";
import { installAdjustableClock, setClockOffset } from "./wall-clock-jump.ts";

/**
 * The duration of each disturbance. A node that sent no heartbeats for this long would be fenced.
 */
const DURATION_MS = TOLERANCE_MS + 5_000;
const HOUR_S = 3_600;

describe.runIf(HAS_MACHINES)("load and clock", { timeout: LIMIT_MS }, () => {
  const shared = shareCluster({ prepare: installAdjustableClock });

  /** Keeps changing the CIB, to check that the cluster still works. */
  const keepChanging = async (node: string): Promise<void> => {
    const endMs = performance.now() + DURATION_MS;
    while (performance.now() < endMs) {
      await shared().machine(node).must(harmlessChange());
      await sleep(1_000);
    }
  };

  test("a CPU hog runs beside the group: nothing restarts", async () => {
    const cluster = shared();
    const { active, spare } = await separateRoles(cluster);
    const trial = await beginTrial(cluster);
    await hogCpuDuring(cluster.machine(active), () => keepChanging(spare));
    expect(await trial.harm()).toEqual([]);
  });

  test("every machine loses 5 % of its packets: nothing restarts", async () => {
    const cluster = shared();
    const { spare } = await separateRoles(cluster);
    const trial = await beginTrial(cluster);
    await losePacketsDuring([...cluster.machines.keys()], 5, () => keepChanging(spare));
    expect(await trial.harm()).toEqual([]);
  });

  test.each([
    { role: "dc", who: "the DC", direction: "forward", offsetS: HOUR_S },
    { role: "active", who: "the active node", direction: "back", offsetS: -HOUR_S },
  ] as const)(
    "the clock of $who jumps an hour $direction, and later returns: nothing restarts",
    async ({ role, offsetS }) => {
      const cluster = shared();
      const roles = await separateRoles(cluster);
      const node = roles[role];
      const jumpTo = async (seconds: number): Promise<void> => {
        await setClockOffset(cluster.machine(node), seconds);
        const hoursAhead = async (): Promise<number> =>
          ((await cluster.status(node)).atMs - Date.now()) / 1_000 / HOUR_S;
        await expect.poll(hoursAhead, EVENTUALLY).toBeCloseTo(seconds / HOUR_S, 1);
        await keepChanging(roles.spare);
      };
      const trial = await beginTrial(cluster);
      try {
        await jumpTo(offsetS);
      } finally {
        await jumpTo(0);
      }
      expect(await trial.harm()).toEqual([]);
    },
  );
});
