/** Planned outages on installed machines: one node reboots, and the whole cluster is stopped. */
import { setTimeout as sleep } from "node:timers/promises";
import type { EventPosition } from "@quorate/client";
import { describe, expect, test } from "vitest";
import { LIMIT_MS, shareCluster } from "./disturbances/shared-cluster.ts";
import { TEST_ADDRESS } from "./machines/network.ts";
import type { ObservedCluster } from "./machines/observed-cluster.ts";
import { HAS_MACHINES } from "./machines/systemd-machines.ts";

const COMMAND_MS = 240_000;
const HEALTHY = "quorate wait healthy --timeout 3min";
const GROUP = ["address", "disk", "server"];
/** Longer than `pause-tolerance` and the race delay, after which a node would be fenced. */
const UNNOTICED_MS = 25_000;

/** The messages of all events after `after` that would alert somebody. */
function alerts({ events }: ObservedCluster, after: EventPosition): readonly string[] {
  return events
    .find({ after })
    .flatMap(({ severity, message }) => (severity === "info" ? [] : message));
}

describe.runIf(HAS_MACHINES).each([3, 2])("%i machines", { timeout: LIMIT_MS }, (machines) => {
  const shared = shareCluster({ machines });

  test("stop, power off and power on move nothing, fence nobody and raise no alert", async () => {
    const cluster = shared();
    const all = [...cluster.machines.values()];
    const first = cluster.machine("node1");
    await first.must(HEALTHY, COMMAND_MS);
    const mark = cluster.events.mark();

    expect(await first.must("quorate cluster stop", COMMAND_MS)).toContain("You can power off");
    for (const machine of all) {
      expect(await machine.must("quorate status -1")).toContain("The cluster is STOPPED");
      expect((await machine.run("pgrep nginx || findmnt /var/www/html")).code).toBe(1);
    }
    const dc = cluster.machine((await cluster.status()).dc!);
    const others = all.filter((machine) => machine !== dc);
    await dc.shutDown();
    await sleep(UNNOTICED_MS);
    for (const { name } of others)
      expect((await cluster.status(name)).nodes.filter(({ online }) => online)).toEqual([]);
    for (const machine of others) await machine.shutDown();

    await Promise.all(all.map((machine) => machine.powerOn()));
    await first.must(HEALTHY, COMMAND_MS);
    await cluster.settled();
    const resourcesOf = (type: string) =>
      cluster.events
        .find({ type, after: mark })
        .flatMap(({ resource }) => GROUP.filter((id) => id === resource));
    await expect.poll(() => resourcesOf("resource.started"), { timeout: 30_000 }).toEqual(GROUP);
    expect(resourcesOf("resource.stopped")).toEqual(GROUP.toReversed());
    expect([alerts(cluster, mark), cluster.power.commands]).toEqual([[], []]);
  });

  test("pcs starts the stopped cluster after its services were stopped and started", async () => {
    const cluster = shared();
    const all = [...cluster.machines.values()];
    const first = cluster.machine("node1");
    const onAll = (command: string) => Promise.all(all.map((one) => one.must(command, COMMAND_MS)));
    await first.must("quorate pcs cluster stop --all", COMMAND_MS);
    // For the target alone, systemctl returns while the services are still ending
    await onAll("systemctl stop quorate.target 'quorate-*'");
    expect((await first.run("quorate node start")).stderr).toContain(
      "systemctl start quorate.target",
    );
    await onAll("systemctl start quorate.target");
    expect((await first.run("quorate wait healthy --timeout 15s")).stderr).toContain("is stopped");
    await first.must("quorate pcs cluster start --all", COMMAND_MS);
    await first.must(HEALTHY, COMMAND_MS);
    expect(cluster.power.commands).toEqual([]);
  });

  test("a planned reboot raises no alert for a device that avoids its own node", async () => {
    const cluster = shared();
    const [first, second] = [cluster.machine("node1"), cluster.machine("node2")];
    await first.must(
      `set -e
      quorate fence create bmc1 fence_test_power ip=${TEST_ADDRESS} pcmk_host_list=node1
      quorate constraint location bmc1 avoids node1
      ${HEALTHY}`,
      COMMAND_MS,
    );
    const [mark, boots] = [cluster.events.mark(), second.boots()];
    const rebooted = second.reboot();
    await first.must("quorate wait reboot node2 --timeout 3min", COMMAND_MS);
    expect(second.boots()).toBe(boots + 1);
    await rebooted;
    expect([alerts(cluster, mark), cluster.power.commands]).toEqual([[], []]);
  });
});
