/**
 * Five machines with the Debian package join at once, and rotate their key. Both make all
 * nats-servers reload at the same time. QUORATE_TEST_BUS_ROUNDS sets how often each is done.
 * QUORATE_TEST_NATS_SERVER is the path of a server to use instead of the packaged one.
 */
import { cpSync } from "node:fs";
import { join } from "node:path";
import { SITE_NATS_DIRECTORY } from "@quorate/core";
import { afterAll, beforeAll, describe, expect, test, vi } from "vitest";
import type { SystemdMachine } from "../machines/machine.ts";
import { type ObservedCluster, observe } from "../machines/observed-cluster.ts";
import {
  HAS_MACHINES,
  type SystemdMachines,
  makeSystemdMachines,
} from "../machines/systemd-machines.ts";
import { CREATE_FENCE_DEVICE, initAndJoin } from "../machines/init-and-join.ts";
import {
  archivedEvents,
  countCurrent,
  hasJoinedWithStream,
  lostSubscriptions,
  serverVersion,
  streamClusterInfo,
} from "./inspect-bus.ts";

const LIMIT_MS = 15 * 60_000;
const POLL = { timeout: 3 * 60_000, interval: 1_000 };
const SITE_SERVER = process.env["QUORATE_TEST_NATS_SERVER"];
const COUNT = process.env["QUORATE_TEST_BUS_ROUNDS"] || "2";
if (!/^[1-9]\d*$/.test(COUNT)) {
  throw new Error(`QUORATE_TEST_BUS_ROUNDS is "${COUNT}": expected a number of at least 1`);
}
const ROUNDS = Array.from({ length: Number(COUNT) }, (_, at) => at + 1);

let rack: SystemdMachines;
let cluster: ObservedCluster;

describe.runIf(HAS_MACHINES)("the bus of five nodes", { timeout: LIMIT_MS }, () => {
  beforeAll(async () => {
    rack = await makeSystemdMachines({ machines: 5, quorate: "Debian package" });
    await onAll(async (machine) => {
      await machine.powerOn();
      await machine.must("apt install -y --no-install-recommends ./quorate_*.deb", LIMIT_MS);
      if (SITE_SERVER) cpSync(SITE_SERVER, join(machine.root, SITE_NATS_DIRECTORY, "nats-server"));
    });
  }, LIMIT_MS);
  afterAll(async () => {
    await cluster?.close();
    await rack?.close();
  });

  test.each(ROUNDS)("is intact after simultaneous joins, round %i", async (round) => {
    if (round > 1) await eraseCluster();
    cluster = observe({ ...rack, close: async () => {} });
    await cluster.pollingClient.stop();
    await initAndJoin([...cluster.machines.values()], { beforeJoin: CREATE_FENCE_DEVICE });
    await cluster.settled();
    process.stdout.write(`nats-server ${await serverVersion(rack.machine("node1"))}\n`);
    expect(await hasJoinedWithStream(rack.machine("node1"))).toBe(false);
    await expectIntactBus();
    const store = await rack.machine("node2").must("ls /var/lib/quorate-nats/");
    expect(store.includes("jetstream.before-join")).toBe(round > 1);
  });

  test.each(ROUNDS)("is intact after key rotation %i", async (round) => {
    await rack.machine(`node${1 + (round % 5)}`).must("quorate keys rotate", LIMIT_MS);
    await cluster.settled();
    await expectIntactBus();
  });

  test("the check notices subscriptions that do not exist", async () => {
    expect(await lostSubscriptions(rack.machine("node1"), ["node6"])).toHaveLength(7);
  });
});

async function expectIntactBus(): Promise<void> {
  const first = rack.machine("node1");
  await vi.waitFor(async () => {
    const info = await streamClusterInfo(first);
    expect(countCurrent(info), `current replicas in ${JSON.stringify(info)}`).toBe(5);
  }, POLL);
  await onAll(async (machine) => {
    // A service may be reconnecting, but a lost subscription stays lost
    await expect
      .poll(() => lostSubscriptions(machine, [...rack.machines.keys()]), POLL)
      .toEqual([]);
    const log = await machine.must("journalctl --unit quorate-nats-server");
    expect(log.match(/.*(?:Unknown account|Failed to reload|panic:).*/g)).toBeNull();
    await expect.poll(() => warningsOn(machine.name), POLL).toEqual([]);
  });
  const value = `${60_000 + cluster.events.mark().index}ms`;
  await first.must(`quorate property set stonith-timeout=${value}`);
  await expect.poll(async () => JSON.stringify(await archivedEvents(first)), POLL).toContain(value);
  const events = await archivedEvents(first);
  expect(events.filter(({ data }) => data.severity !== "info")).toEqual([]);
  expect(cluster.fencings()).toEqual([]);
}

async function warningsOn(node: string): Promise<readonly unknown[]> {
  const { warnings, conditions } = await cluster.status(node);
  return [...warnings, ...conditions.filter(({ severity }) => severity !== "info")];
}

/** The machines that will join keep their nats-server's store, as after the advice of `join`. */
async function eraseCluster(): Promise<void> {
  await cluster.close();
  await onAll((machine) => machine.must("rm -f /etc/systemd/system/*.wants/quorate*"));
  await onAll((machine) => machine.powerCut());
  await onAll(async (machine) => {
    await machine.powerOn();
    await machine.must("rm -rf /etc/quorate /var/lib/quorate");
  });
  await rack.machine("node1").must("rm -rf /var/lib/quorate* /var/lib/private/quorate*");
}

async function onAll(work: (machine: SystemdMachine) => Promise<unknown>): Promise<void> {
  await Promise.all([...rack.machines.values()].map(work));
}
