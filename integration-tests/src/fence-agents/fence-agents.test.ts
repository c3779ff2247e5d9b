/**
 * Debian's fence agents fence a node of a running cluster. The journal shows what the devices and
 * the resource really did, and in which order. All tests share one cluster.
 */
import { join } from "node:path";
import type { EventPosition } from "@quorate/client";
import type { ClusterEvent } from "@quorate/core";
import { runProcess } from "@quorate/runtime";
import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, test } from "vitest";
import { BRIDGE, ip } from "../testbed/bridge.ts";
import { KIND, startTestCluster } from "../testbed/test-cluster.ts";
import { panic } from "./crash-kernel.ts";
import {
  type FencingCluster,
  NODES,
  WAIT_MS,
  fencingOptions,
  withFencing,
} from "./fencing-cluster.ts";
import { HEARTBEAT_PORT } from "../testbed/cluster-addresses-and-paths.ts";
import { provideKdumpFiles, providePing } from "./machine-files.ts";
import { keyOf, makeMultipathDisk } from "./multipath-disk.ts";
import {
  ipmiDevices,
  startBmcs,
  startProxmox,
  startRedfishDevices,
  vmidOf,
} from "./power-devices.ts";
import { findFencePrograms } from "./programs.ts";
import { startStorageSwitch } from "./storage-switch.ts";

const programs = KIND === "namespaces" ? await findFencePrograms() : null;
const TEST_MS = 3 * WAIT_MS;
/** Longer than the agents' default limits: 3 s for a request and 5 s for a login. */
const SLOW_LOGIN_MS = 6_000;
/** Several times as long as the DC needs to notice that a fenced node still runs. */
const STILL_RUNNING_MS = 10_000;

let cluster: FencingCluster;
/** The node that runs `db` when a test begins, and the node to which `db` fails over. */
let victim: string;
let standby: string;
let mark: EventPosition;

describe.skipIf(programs === null)("Debian's fence agents", { timeout: TEST_MS }, () => {
  beforeAll(async () => {
    cluster = withFencing(await startTestCluster(fencingOptions(programs!)), programs!);
    await cluster.configure([]);
  }, TEST_MS);
  afterAll(() => cluster?.close());
  beforeEach(async () => {
    ({ victim, standby } = await cluster.healthy());
    cluster.journal.clear();
    mark = cluster.events.mark();
  }, TEST_MS);
  afterEach(async ({ task }) => {
    if (task.result?.state === "fail") await recover();
    expect(events("fencing.contradicted")).toEqual([]);
    expect(cluster.events.problems()).toEqual([]);
  }, TEST_MS);

  test("fence_ipmilan reboots a hung node through that node's BMC", async () => {
    const bmcs = await startBmcs(cluster);
    await useDevices(ipmiDevices(cluster));
    expect(await plan()).toMatch(/bmc-node\d \(fence_ipmilan at \S+\) stops the machine, verified/);
    cluster.hang(victim);
    await expectRebootAndFailover(`bmc-${victim}`);
    for (const [node, bmc] of bmcs) {
      expect(bmc.commands(), node).toEqual(node === victim ? ["power 0", "power 1"] : []);
    }
  });

  test("a dead BMC is named with its address, and a confirmation ends the attempt", async () => {
    const bmc = (await startBmcs(cluster)).get(victim)!;
    // The agent is killed before it gives up, so its only output is a warning of Python
    await useDevices(ipmiDevices(cluster, "pcmk_reboot_timeout=15s pcmk_off_timeout=15s"));
    const packets = await bmc.die();
    await cluster.crash(victim);
    const { message } = await event("fencing.failed");
    expect(message).toContain(`bmc-${victim} at ${cluster.layout.hostAddress}`);
    expect(message).toContain(`quorate fence confirm ${victim}`);
    expect(message).not.toMatch(/Warning|pipes|import/);
    expect(cluster.journal.lines()).toEqual([]);

    const before = packets();
    await cluster.waitFor("the next attempt to reach the BMC", () => packets() > before);
    const confirm = ["fence", "confirm", victim, "--yes-i-have-checked-that-it-is-off"];
    expect(await cluster.quorate(...confirm)).toMatchObject({ code: 0 });
    await bmc.revive();
    await cluster.reboot(victim);
    await expectFailover();
    await cluster.waitFor("every attempt to end", async () => {
      const history = await cluster.client("node1").fenceHistory();
      return history.every(({ outcome }) => outcome !== "pending");
    });
    expect(await cluster.quorate("fence", "rehearse")).toMatchObject({ code: 0 });
    expect(bmc.commands()).toEqual([]);
    expect(cluster.journal.lines()).toEqual([`start on ${standby}`]);
  });

  test.each(["fence_redfish", "redfish"] as const)(
    "%s reboots a hung node through that node's BMC",
    async (type) => {
      await useDevices(await startRedfishDevices(cluster, type));
      cluster.hang(victim);
      await expectRebootAndFailover(`${type}-${victim}`);
    },
  );

  test("fence_pve switches neither of two machines of one name, until a map chooses", async () => {
    const onPower = async (): Promise<void> => cluster.journal.append("switch the copy");
    const copy = { vmid: "900", name: victim, isRunning: false, onPower };
    const parameters = await startProxmox(cluster, { others: [copy] });
    const device = `primitive proxmox stonith:fence_pve params ${parameters}`;
    await useDevices([device]);
    const rehearsal = await cluster.quorate("fence", "rehearse");
    expect(rehearsal.code).toBe(1);
    expect(rehearsal.output).toContain(`2 plugs have the name ${victim} (${vmidOf(victim)}, 900)`);
    expect(rehearsal.output).toContain(`pcmk_host_map=${victim}:`);
    expect(rehearsal.output).toContain(`the fence test failed for ${victim}:`);

    cluster.hang(victim);
    expect((await event("fencing.failed")).message).toContain(`pcmk_host_map=${victim}:`);
    expect(cluster.journal.lines()).toEqual([]);

    const map = NODES.map((node) => `${node}:${vmidOf(node)}`).join(";");
    await cluster.configure([`${device} pcmk_host_map="${map}"`]);
    await expectRebootAndFailover("proxmox");
  });

  test("fence_pve finds a node by its name, although the login exceeds its own limit", async () => {
    const parameters = await startProxmox(cluster, { loginMs: SLOW_LOGIN_MS });
    const byHand = await runProcess({
      command: join(programs!.agents, "fence_pve"),
      args: [],
      env: { PATH: process.env["PATH"]! },
      stdin: `${parameters.replaceAll(" ", "\n")}\naction=list\n`,
      timeoutMs: WAIT_MS,
    }).result;
    expect(byHand.stderr, "the agent's defaults").toContain("Unable to connect/login");

    await useDevices([`primitive slow-proxmox stonith:fence_pve params ${parameters}`]);
    cluster.hang(victim);
    await expectRebootAndFailover("slow-proxmox");
    expect(events("fencing.failed")).toEqual([]);
  });

  test("fence_kdump as level 1 keeps the power on while the dump is written", async () => {
    await useKdumpBeforeBmcs({ timeoutSeconds: 100 });
    const finishDump = await panic(cluster, victim);
    try {
      expect((await event("fencing.succeeded")).data).toMatchObject({ device: "kdump" });
      await cluster.waitFor("db to start", () => cluster.journal.lines().length > 0);
    } finally {
      await finishDump();
    }
    await expectFailover();
    expect(cluster.journal.lines()).toEqual([`start on ${standby}`]);
  });

  test("a crash report ends the tolerance, and fence_kdump still saves the dump", async () => {
    await useKdumpBeforeBmcs({ timeoutSeconds: 100 });
    expect(await cluster.quorate("property", "set", "pause-tolerance=10min")).toMatchObject({
      code: 0,
    });
    // These machines have no kernel of their own, so they can only receive
    const { output } = await cluster.quorate("crash-reports", "enable");
    expect(output).toMatch(/^Crash reports are enabled.\n {2}node1 {2}\S/);
    const finishDump = await panic(cluster, victim, HEARTBEAT_PORT);
    try {
      const { message, data } = await event("node.lost");
      expect(message).toContain('its kernel reported "BUG: kernel NULL pointer dereference');
      expect(data["kernelLog"]).toContain("Oops: 0002 [#1]");
      expect((await event("fencing.succeeded")).data).toMatchObject({ device: "kdump" });
    } finally {
      await finishDump();
    }
    await expectFailover();
    expect(cluster.journal.lines()).toEqual([`start on ${standby}`]);
    expect(await cluster.quorate("crash-reports", "disable")).toMatchObject({ code: 0 });
    expect((await cluster.quorate("crash-reports", "status")).output).toContain("are disabled");
  });

  test("without a message from a crash kernel, level 2 reboots the node", async () => {
    const timeoutSeconds = 5;
    await useKdumpBeforeBmcs({ timeoutSeconds });
    cluster.hang(victim);
    await expectRebootAndFailover(`bmc-${victim}`);
    const { data } = await event("fencing.succeeded");
    expect(Number(data["elapsedMs"]), "level 1 waited").toBeGreaterThan(timeoutSeconds * 1_000);
  });

  test("fence_heuristics_ping blocks its level until the ping is answered", async () => {
    const router = cluster.layout.hostAddress.replace(/\d+$/, "253");
    await Promise.all([providePing(cluster), startBmcs(cluster)]);
    await useDevices([
      pingDevice("router-answers", router),
      ...ipmiDevices(cluster),
      topology((node) => `router-answers,bmc-${node}`),
    ]);
    cluster.hang(victim);
    const { message } = await event("fencing.failed");
    expect(message).toContain("router-answers: its condition is not met");
    expect(cluster.journal.lines()).toEqual([]);

    await ip("addr", "add", `${router}/${cluster.layout.networkBits}`, "dev", BRIDGE);
    await expectRebootAndFailover(`bmc-${victim}`);
  });

  test("fence_heuristics_ping alone fences nothing, although the ping is answered", async () => {
    await Promise.all([providePing(cluster), startBmcs(cluster)]);
    const ping = pingDevice("host-answers", cluster.layout.hostAddress);
    await useDevices([ping]);
    expect(await plan()).toMatch(/CANNOT BE FENCED: .*host-answers cannot switch anything/);
    const refusal = await cluster.quorate("fence", victim);
    expect(refusal.output).toContain(
      `fencing was not started: no fence device can fence ${victim}`,
    );

    cluster.hang(victim);
    const failure = await cluster.waitFor(
      "the recovery to fail",
      () => events("transition.failed")[0] ?? false,
    );
    expect(failure.message).toContain(`no fence device can fence ${victim}`);
    expect(events("fencing.succeeded")).toEqual([]);
    expect(cluster.journal.lines()).toEqual([]);

    const levels = topology((node) => `host-answers bmc-${node}`);
    await cluster.configure([ping, ...ipmiDevices(cluster), levels]);
    await expectRebootAndFailover(`bmc-${victim}`);
  });

  test("fence_ifmib keeps the port of a running node closed until the node reboots", async () => {
    await useDevices([await startStorageSwitch(cluster)]);
    // A node that runs a resource evidently has its port open
    await unfencingOf(["node1", standby]);
    expect(await plan()).toContain(`plug san-${victim} cuts off storage or a network`);
    const fencing = await cluster.quorate("fence", victim, "--reboot");
    expect(fencing).toMatchObject({ code: 0 });
    expect(fencing.output).toContain("It may still be running: reboot it to let it rejoin");
    await expectIsolationAndFailover(`close port of ${victim}`);
    await expect
      .poll(async () => (await cluster.quorate("status", "-1")).output, { timeout: 60_000 })
      .toContain(`${victim} was cut off from its storage or network`);

    await rebootAndUnfence();
    expect(cluster.journal.lines()).toEqual([`open port of ${victim}`]);
  });

  test("fence_mpath without provides=unfencing registers all keys, and removes one", async () => {
    const disk = makeMultipathDisk(cluster);
    const registration = (node: string): string => `register key ${keyOf(node)} on ${node}`;
    await useDevices([disk.device]);
    await unfencingOf(NODES);
    // The journal would also show a restart of db
    expect(cluster.journal.lines().toSorted()).toEqual(NODES.map(registration));
    expect(cluster.journal.lines()[0], "the first key locks out the rest").toBe(
      registration(victim),
    );
    cluster.journal.clear();

    cluster.hang(victim);
    await event("fencing.succeeded");
    cluster.machine(victim).signalProgram("node", "SIGCONT");
    await expectIsolationAndFailover(`remove key ${keyOf(victim)}`);
    expect(disk.keys()).toEqual(["node1", standby].map(keyOf));

    await rebootAndUnfence();
    expect(cluster.journal.lines()).toEqual([registration(victim)]);
    expect(disk.keys()).toEqual(NODES.map(keyOf));
  });
});

async function useDevices(statements: readonly string[]): Promise<void> {
  await cluster.configure(statements);
  expect(await cluster.healthy()).toEqual({ victim, standby });
}

async function useKdumpBeforeBmcs({ timeoutSeconds }: { timeoutSeconds: number }): Promise<void> {
  await Promise.all([provideKdumpFiles(cluster), startBmcs(cluster)]);
  await useDevices([
    `primitive kdump stonith:fence_kdump params timeout=${timeoutSeconds}`,
    ...ipmiDevices(cluster),
    topology((node) => `kdump bmc-${node}`),
  ]);
}

function pingDevice(id: string, target: string): string {
  const parameters = `ping_targets=${target} ping_count=1 ping_good_count=1`;
  return `primitive ${id} stonith:fence_heuristics_ping params ${parameters}`;
}

function topology(levelsOf: (node: string) => string): string {
  return `fencing_topology ${NODES.map((node) => `${node}: ${levelsOf(node)}`).join(" ")}`;
}

/** Returns the victim's `fence plan` on one line. */
async function plan(): Promise<string> {
  return (await cluster.quorate("fence", "plan", victim)).output.replaceAll(/\s+/g, " ");
}

function events(type: string): readonly ClusterEvent[] {
  return cluster.events.find({ type, after: mark });
}

/** Waits for the test's first event of this type that is about the node. */
function event(type: string, node = victim): Promise<ClusterEvent> {
  const first = () => cluster.events.find({ type, node, after: mark })[0] ?? false;
  return cluster.waitFor(`${type} of ${node}`, first);
}

/** Waits until `db` has moved and the victim has rejoined. */
async function expectFailover(): Promise<void> {
  await event("node.joined");
  expect(await cluster.healthy()).toEqual({ victim: standby, standby: victim });
}

async function expectRebootAndFailover(device: string): Promise<void> {
  const { message, data } = await event("fencing.succeeded");
  expect(message).toContain(`${victim} is fenced (reboot)`);
  expect(data["device"]!.split(",").at(-1)).toBe(device);
  await expectFailover();
  const [first, ...rest] = cluster.journal.lines();
  expect(first).toBe(`power off ${victim}`);
  expect(rest.toSorted()).toEqual([`power on ${victim}`, `start on ${standby}`]);
}

/** `isolation` is the device's line in the journal. The victim must be running. */
async function expectIsolationAndFailover(isolation: string): Promise<void> {
  const start = `start on ${standby}`;
  const { message } = await event("fencing.succeeded");
  expect(message).toContain(`${victim} is fenced (isolated, and may still be running)`);
  await cluster.waitFor("db to fail over", () => cluster.journal.lines().includes(start));
  const firstMs = await nextHeartbeatMs();
  await cluster.waitFor(
    `${victim} to keep sending heartbeats`,
    async () => (await nextHeartbeatMs()) - firstMs > STILL_RUNNING_MS,
  );
  const rehearsal = await cluster.quorate("fence", "rehearse");
  expect(rehearsal.output).toContain(`access off, because ${victim} is fenced`);
  expect(rehearsal.code).toBe(0);
  // The failover does not wait for this stop, so their order is open
  const stop = `stop on ${victim}`;
  await cluster.waitFor(`${victim} to stop db`, () => cluster.journal.lines().includes(stop));
  const lines = cluster.journal.lines().filter((line) => line !== stop);
  expect(lines).toEqual([isolation, start]);
}

/** Waits until node1 receives a heartbeat of the victim, and returns the time of its arrival. */
function nextHeartbeatMs(): Promise<number> {
  const sinceMs = performance.now();
  return cluster.waitFor(`a heartbeat of ${victim}`, async () => {
    const askedMs = performance.now();
    const { nodes } = await cluster.status("node1");
    const silentMs = nodes.find(({ name }) => name === victim)!.links[0]?.silentMs ?? Infinity;
    return askedMs - silentMs > sinceMs && askedMs - silentMs;
  });
}

async function unfencingOf(nodes: readonly string[]): Promise<void> {
  for (const node of nodes) await event("fencing.unfenced", node);
}

/** Afterwards, the journal holds only what happened since the victim lost its power. */
async function rebootAndUnfence(): Promise<void> {
  expect(events("fencing.contradicted")).toEqual([]);
  await cluster.crash(victim);
  cluster.journal.clear();
  mark = cluster.events.mark();
  await cluster.reboot(victim);
  await event("fencing.unfenced");
  await expectFailover();
}

/** Brings back the victim of a failed test, so that the remaining tests can run. */
async function recover(): Promise<void> {
  await cluster.crash(victim);
  await cluster.waitFor(`${victim} to be confirmed off`, async () => {
    await cluster.client("node1").confirmFence({ node: victim, by: "test" });
    return true;
  });
  await cluster.configure([]);
  await cluster.reboot(victim);
}
