/**
 * Upgrades three Debian 12 machines from release 0.5.0 and rolls them back, while a client uses
 * their web server and a webhook receives their events. Each step replaces a nats-server.
 */
import { copyFileSync, existsSync } from "node:fs";
import { join } from "node:path";
import { SITE_NATS_DIRECTORY, eventId, isOutdatedNatsServer } from "@quorate/core";
import { type WebhookSink, startWebhookSink } from "@quorate/fixtures/webhook-sink";
import { afterAll, beforeAll, describe, expect, test, vi } from "vitest";
import { TEST_ADDRESS } from "../machines/network.ts";
import { ADDRESS } from "../machines/node-config-files.ts";
import { type ObservedCluster, observe } from "../machines/observed-cluster.ts";
import { PAGE } from "../machines/shared-disk.ts";
import { HAS_MACHINES, makeSystemdMachines } from "../machines/systemd-machines.ts";
import { CREATE_FENCE_DEVICE, initAndJoin } from "../machines/init-and-join.ts";
import { archivedEvents, currentReplicas, serverVersion } from "./inspect-bus.ts";
import { OLD_PACKAGE } from "./old-package.ts";

const LIMIT_MS = 15 * 60_000;
const POLL = { timeout: 3 * 60_000, interval: 1_000 };
const NODES = ["node1", "node2", "node3"];
const INSTALL = "apt install -y --no-install-recommends --allow-downgrades";
const ROLL_BACK = `${INSTALL} ./old.deb && quorate upgrade restart`;
const RESTART_BUS = "systemctl restart quorate-nats-server";
const CAN_RUN = HAS_MACHINES && existsSync(OLD_PACKAGE);

let cluster: ObservedCluster;
let webhook: WebhookSink;
/** The end of the event log when the old cluster was complete. */
let start: ReturnType<ObservedCluster["events"]["mark"]>;
/** The ids of the archived events at the last check. */
let archived: readonly string[] = [];

describe.runIf(CAN_RUN)("a cluster of release 0.5.0", { timeout: LIMIT_MS }, () => {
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

  test("one node is upgraded and rolled back", async () => {
    await upgrade("node1");
    await must("node1", `${ROLL_BACK} && ${RESTART_BUS}`);
    await expect.poll(() => hasOldServer("node1"), POLL).toBe(true);
    await expectAllEvents();
  });

  test("a site's own server is preferred, and an old one gets warnings", async () => {
    await must("node1", `install -D -t ${SITE_NATS_DIRECTORY} /usr/sbin/nats-server`);
    await must("node1", `${INSTALL} ./quorate_*.deb && quorate upgrade restart`);
    for (const command of ["status", "preflight"]) {
      const output = (): Promise<string> => must("node1", `quorate ${command} || true`);
      await expect.poll(output, POLL).toMatch(/nats-server\s+2\.9\.10\s+can\s+lose/);
    }
    await must("node1", `quorate wait healthy && rm -r ${SITE_NATS_DIRECTORY}`);
  });

  test.each(NODES)("%s is upgraded", upgrade);

  test("the warning has ended", async () => {
    await expect.poll(() => must("node1", "quorate status"), POLL).not.toContain("nats-server");
  });

  test("all nodes are rolled back, as docs/reference/jetstream.md describes", async () => {
    for (const node of NODES) await must(node, ROLL_BACK);
    await expectAllEvents();
    for (const node of ["node1", "node2"]) await must(node, "systemctl stop quorate-nats-server");
    for (const node of ["node3", "node1", "node2"]) await must(node, RESTART_BUS);
    for (const node of NODES) await expect.poll(() => hasOldServer(node), POLL).toBe(true);
    await expectAllEvents();
  });

  test("no resource was touched, and no warning is left", async () => {
    const types = cluster.events.find({ after: start }).map(({ type }) => type);
    expect(types.filter((type) => /^resource\.(?:failed|stopped)|^node\.lost/.test(type))).toEqual(
      [],
    );
    expect(cluster.fencings()).toEqual([]);
    await expect.poll(async () => (await cluster.status()).warnings, POLL).toEqual([]);
    const waitMs = cluster.pollingClient.longest()?.ms;
    process.stdout.write(`${types.length} events; the client's longest wait: ${waitMs} ms\n`);
    expect(waitMs).toBeLessThan(10_000);
  });
});

async function setUp(): Promise<void> {
  webhook = await startWebhookSink({ address: TEST_ADDRESS });
  const install = async (node: string): Promise<void> => {
    await cluster.machine(node).powerOn();
    copyFileSync(OLD_PACKAGE, join(cluster.machine(node).root, "root/old.deb"));
    await must(node, `${INSTALL} ./old.deb nginx-light`);
    await must(node, `echo '${PAGE}' >/var/www/html/index.html`);
  };
  await Promise.all(NODES.map(install));
  await initAndJoin([...cluster.machines.values()], { beforeJoin: CREATE_FENCE_DEVICE });
  await cluster.settled();
  // The manual's advice for an old server
  for (const node of NODES) await must(node, RESTART_BUS);
  await expect.poll(() => currentReplicas(cluster.machine("node1")), POLL).toBeGreaterThan(0);
  await cluster.settled();
  const hook = {
    name: "hook",
    kind: "webhook",
    url: webhook.url,
    match: ["*"],
  };
  await must("node1", `echo '${JSON.stringify(hook)}' >hook.yaml && quorate notify add hook.yaml`);
  const address = `ocf:quorate:IPaddr2 ip=${ADDRESS} cidr_netmask=24`;
  await must("node1", `quorate resource create address ${address}`);
  await cluster.settled();
}

async function upgrade(node: string): Promise<void> {
  await must(node, `${INSTALL} ./quorate_*.deb && quorate upgrade restart`);
  expect(await hasOldServer(node)).toBe(false);
  expect(await must(node, "quorate upgrade restart --dry-run")).not.toContain("Would restart");
  await expectAllEvents();
}

/** Causes an event. Then the archive and the webhook must have all events so far. */
async function expectAllEvents(): Promise<void> {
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

async function hasOldServer(node: string): Promise<boolean> {
  return isOutdatedNatsServer(await serverVersion(cluster.machine(node)));
}

function must(node: string, command: string): Promise<string> {
  return cluster.machine(node).must(command, LIMIT_MS);
}
