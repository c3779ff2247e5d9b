/**
 * Tests routine events in an unencrypted cluster that is configured by files: a machine loses
 * power, gets a new disk, and gets a new address.
 */
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { HAS_MACHINES } from "./machines/systemd-machines.ts";
import { measured } from "../testbed/test-cluster.ts";
import { type SystemdCluster, startSystemdCluster } from "./machines/cluster.ts";
import { RESTART } from "./year/actions.ts";

const RELOAD =
  "systemctl reload quorate-{policy-engine,membership,executor,fencing-gateway,notifier}";

let cluster: SystemdCluster;

describe.runIf(HAS_MACHINES)("machines under systemd", { timeout: 15 * 60_000 }, () => {
  beforeAll(async () => {
    cluster = await startSystemdCluster({ machines: 3, setup: "plain files" });
  }, 15 * 60_000);
  afterAll(() => cluster?.close());

  test("the web server fails over when its machine loses power", async () => {
    const node = await holder();
    cluster.pollingClient.forget();
    await cluster.machine(node).powerCut();
    await cluster.settled();
    expect(await holder()).not.toBe(node);
    expect(cluster.fencings()).toEqual([]); // the node was already off
    measured("without an answer for the client", cluster.pollingClient.longest()?.ms ?? 0);
  });

  test("a machine with a new disk rejoins", async () => {
    const machine = cluster.machine("node1");
    await machine.shutDown();
    await machine.replaceDisk();
    await machine.powerOn();
    await cluster.setUp("node1");
    // The command fails until the new node's policy engine has connected to the bus
    const replace = () => cluster.machine("node2").run("quorate node replace node1");
    await expect.poll(replace, { timeout: 60_000, interval: 500 }).toMatchObject({ code: 0 });
    await cluster.settled();
  });

  test("a machine gets a new address in the files of all nodes", async () => {
    const machine = cluster.machine("node3");
    const others = [cluster.machine("node1"), cluster.machine("node2")];
    const fenced = cluster.fencings();
    await machine.must("systemctl stop quorate.target");
    const files = "/etc/quorate/quorate.yaml /etc/quorate/nats-server.conf /etc/hosts";
    const edit = String.raw`sed -i 's/\<10\.77\.0\.3\>/10.77.0.4/g'`;
    for (const one of [machine, ...others]) await one.must(`${edit} ${files}`);
    await machine.must(`${edit} /etc/network/interfaces`);
    machine.hasMoved("10.77.0.4");
    cluster.pollingClient.forget();
    for (const one of others) await one.must(RELOAD);
    await machine.reboot();
    await cluster.settled();
    for (const one of others) {
      await one.must(RESTART);
      await cluster.settled();
    }
    expect([cluster.fencings(), cluster.events.problems()]).toEqual([fenced, []]);
    expect(cluster.pollingClient.longest()?.ms ?? 0).toBeLessThan(30_000);
  });
});

/** Returns the node that has the virtual IP address. */
async function holder(): Promise<string> {
  const { resources } = await cluster.status();
  const web = resources.find(({ id }) => id === "web");
  return web?.children[0]?.nodes[0] ?? "nowhere";
}
