/**
 * Three Debian 12 machines that the last release's package has set up: encrypted, with separate
 * services. A client uses their web server, and a webhook receives their events.
 */
import { copyFileSync, existsSync } from "node:fs";
import { join } from "node:path";
import { eventId } from "@quorate/core";
import { type WebhookSink, startWebhookSink } from "@quorate/fixtures/webhook-sink";
import { afterAll, beforeAll, expect, test, vi } from "vitest";
import type { SystemdMachine } from "../machines/machine.ts";
import { TEST_ADDRESS } from "../machines/network.ts";
import { ADDRESS } from "../machines/node-config-files.ts";
import { type ObservedCluster, observe } from "../machines/observed-cluster.ts";
import { PAGE } from "../machines/shared-disk.ts";
import { HAS_MACHINES, makeSystemdMachines } from "../machines/systemd-machines.ts";
import { CREATE_FENCE_DEVICE, initAndJoin } from "../machines/init-and-join.ts";
import { archivedEvents, currentReplicas } from "./inspect-bus.ts";
import { LAST_RELEASE, oldPackage } from "./old-package.ts";

export const LIMIT_MS: number = 15 * 60_000;
export const POLL = { timeout: 180_000, interval: 1_000 };
export const NODES: readonly string[] = ["node1", "node2", "node3"];
export const INSTALL = "apt install -y --no-install-recommends --allow-downgrades";
export const ROLL_BACK: string = `${INSTALL} ./old.deb && quorate upgrade restart`;

export let cluster: ObservedCluster;
let webhook: WebhookSink;
/** The end of the event log when the old cluster was complete. */
let start: ReturnType<ObservedCluster["events"]["mark"]>;
/** The ids of the archived events at the last check. */
let archived: readonly string[] = [];

export function canInstall(commit: string): boolean {
  return HAS_MACHINES && existsSync(oldPackage(commit));
}

/** Registers the hooks of the cluster, and the test that sets it up. */
export function useOldCluster(): void {
  beforeAll(async () => {
    cluster = observe(await makeSystemdMachines({ machines: 3, quorate: "Debian package" }));
  }, LIMIT_MS);
  afterAll(async () => {
    await webhook?.close();
    await cluster?.close();
  });

  test("is set up", async () => {
    await setUp();
    start = cluster.events.mark();
    await expectAllEvents();
    cluster.pollingClient.forget();
  });
}

export async function expectNothingTouched(): Promise<void> {
  const types = cluster.events.find({ after: start }).map(({ type }) => type);
  expect(types.filter((type) => /^resource\.(?:failed|stopped)|^node\.lost/.test(type))).toEqual(
    [],
  );
  expect(cluster.fencings()).toEqual([]);
  await expect.poll(async () => (await cluster.status()).warnings, POLL).toEqual([]);
  const waitMs = cluster.pollingClient.longest()?.ms;
  process.stdout.write(`${types.length} events; the client's longest wait: ${waitMs} ms\n`);
  expect(waitMs).toBeLessThan(10_000);
}

/** Puts a release's package into root's home directory, as old.deb, and installs it. */
export async function installRelease(machine: SystemdMachine, commit: string): Promise<void> {
  copyFileSync(oldPackage(commit), join(machine.root, "root/old.deb"));
  await machine.must(`${INSTALL} ./old.deb`, LIMIT_MS);
}

/** Creates a cluster of a release, with a fence device and the address of a web server. */
export async function startRelease(observed: ObservedCluster, commit: string): Promise<void> {
  const machines = [...observed.machines.values()];
  const install = async (machine: SystemdMachine): Promise<void> => {
    await machine.powerOn();
    await installRelease(machine, commit);
    await machine.must(`${INSTALL} nginx-light`, LIMIT_MS);
    await machine.must(`echo '${PAGE}' >/var/www/html/index.html`);
  };
  await Promise.all(machines.map(install));
  await initAndJoin(machines, { beforeJoin: CREATE_FENCE_DEVICE });
  await observed.settled();
  const address = `ocf:quorate:IPaddr2 ip=${ADDRESS} cidr_netmask=24`;
  await observed.machine("node1").must(`quorate resource create address ${address}`, LIMIT_MS);
  await observed.settled();
}

async function setUp(): Promise<void> {
  webhook = await startWebhookSink({ address: TEST_ADDRESS });
  await startRelease(cluster, LAST_RELEASE);
  await expect.poll(() => currentReplicas(cluster.machine("node1")), POLL).toBeGreaterThan(0);
  const hook = {
    name: "hook",
    kind: "webhook",
    url: webhook.url,
    match: ["*"],
  };
  await must("node1", `echo '${JSON.stringify(hook)}' >hook.yaml && quorate notify add hook.yaml`);
  await cluster.settled();
}

export async function upgrade(node: string): Promise<void> {
  await must(node, `${INSTALL} ./quorate_*.deb && quorate upgrade restart`);
  expect(await must(node, "quorate upgrade restart --dry-run")).not.toContain("Would restart");
  await expectAllEvents();
}

/** Causes an event. Then the archive and the webhook must have all events so far. */
export async function expectAllEvents(): Promise<void> {
  await cluster.settled();
  const after = cluster.events.mark();
  await must("node1", `quorate property set stonith-timeout=${60_000 + after.index}ms`);
  await expect.poll(() => cluster.events.find({ after }), POLL).not.toEqual([]);
  const wanted = cluster.events.find({ after: start }).map(eventId);
  const first = cluster.machine("node1");
  archived = await vi.waitFor(async () => {
    const ids = (await archivedEvents(first)).map(({ id }) => id);
    const received = webhook.events().map(({ event }) => event?.["id"]);
    expect(ids.slice(0, archived.length)).toEqual(archived);
    expect(
      wanted.filter((id) => !ids.includes(id)),
      "not archived",
    ).toEqual([]);
    expect(
      wanted.filter((id) => !received.includes(id)),
      "not delivered",
    ).toEqual([]);
    expect(await currentReplicas(first)).toBe(NODES.length);
    return ids;
  }, POLL);
}

export function must(node: string, command: string): Promise<string> {
  return cluster.machine(node).must(command, LIMIT_MS);
}
