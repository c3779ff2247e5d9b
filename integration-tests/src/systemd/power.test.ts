/**
 * Tests two routine events on three machines: a machine loses power, and a machine gets a new disk.
 */
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { HAS_MACHINES } from "./machines/systemd-machines.ts";
import { measured } from "../testbed/test-cluster.ts";
import { type SystemdCluster, startSystemdCluster } from "./machines/cluster.ts";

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
});

/** Returns the node that has the virtual IP address. */
async function holder(): Promise<string> {
  const { resources } = await cluster.status();
  const web = resources.find(({ id }) => id === "web");
  return web?.children[0]?.nodes[0] ?? "nowhere";
}
