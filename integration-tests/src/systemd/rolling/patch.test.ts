/** One command patches and reboots all machines, while a client uses the service. */
import { describe, expect, test } from "vitest";
import { LIMIT_MS, shareCluster } from "../disturbances/shared-cluster.ts";
import { HAS_MACHINES } from "../machines/systemd-machines.ts";
import { PATCH_LEVEL, offerUpdate } from "./apt-repository.ts";
import { effectsSince, oneAtATime, untilRun } from "./observe-run.ts";

const COMMAND = "quorate rolling reboot --hook apt --if-needed --settle 1s";

describe.runIf(HAS_MACHINES).each([3, 2])("%i machines", { timeout: LIMIT_MS }, (machines) => {
  const shared = shareCluster({ machines });

  test("are patched and rebooted without fencing, alerts or needless moves", async () => {
    const cluster = shared();
    const all = [...cluster.machines.values()];
    await Promise.all(all.map(offerUpdate));
    const dc = cluster.machine((await cluster.status()).dc!);
    const plan = await dc.must(`${COMMAND} --dry-run`);
    expect(plan).toContain(`${machines}. ${dc.name}`);
    expect(await cluster.client(dc.name).getRun()).toBeNull();
    const mark = cluster.events.mark();
    cluster.pollingClient.forget();

    // The command ends with the reboot of its own machine. A shell from outside would block that
    await dc.must(`systemd-run --property StandardOutput=file:/root/progress ${COMMAND}`);
    expect(await untilRun(cluster)).toMatchObject({ state: "completed", reason: "" });
    const stdout = await dc.must("cat /root/progress");
    expect(stdout).toMatch(/running the hook apt[^]+: done \(rebooted\)/);
    for (const machine of all)
      expect([machine.boots(), await machine.must(PATCH_LEVEL)]).toEqual([2, "2"]);
    await expect.poll(() => effectsSince(cluster, mark).comings).toMatch(oneAtATime(machines));
    const { alerts, starts } = effectsSince(cluster, mark);
    expect([alerts, cluster.power.commands]).toEqual([[], []]);
    expect(starts["server"]).toBe(plan.match(/web moves/g)!.length);
    expect(starts["server"]).toBeLessThanOrEqual(2);
    const gaps = cluster.pollingClient.gaps().map(({ ms }) => ms);
    console.log(`${plan}${stdout}moves: ${starts["server"]}, client's gaps: ${gaps.join(", ")} ms`);

    expect((await dc.must(COMMAND)).match(/skipped \(not needed\)/g)).toHaveLength(machines);
    expect(all.map((machine) => machine.boots())).toEqual(all.map(() => 2));
    expect(effectsSince(cluster, mark).starts).toEqual(starts);
  });
});
