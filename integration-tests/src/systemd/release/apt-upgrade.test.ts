/**
 * A cluster that was installed from the package file of the last release adds the repository, and
 * is upgraded with the commands of docs/install.md.
 */
import { copyFileSync } from "node:fs";
import { join } from "node:path";
import type { EventPosition } from "@quorate/client";
import { FEATURE_LEVEL } from "@quorate/core";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { RELEASE_URL, VERSION, testRelease } from "../../release/test-release.ts";
import { type WebServer, serveFolder } from "../../release/web-server.ts";
import { LAST_RELEASE, oldPackage } from "../bus/old-package.ts";
import { STEP_MS, WAIT_MS } from "../docs-page-runner.ts";
import { startSystemdCluster } from "../machines/cluster.ts";
import { ADDRESS } from "../machines/node-config-files.ts";
import type { ObservedCluster } from "../machines/observed-cluster.ts";
import { PAGE } from "../machines/shared-disk.ts";
import { HAS_MACHINES } from "../machines/systemd-machines.ts";
import { freshImage } from "./fresh-image.ts";
import { publishedCommands } from "./published-steps.ts";

const { folder = "" } = testRelease() ?? {};
const NODES = ["node1", "node2", "node3"];
const POLL = { timeout: WAIT_MS };
const ADD = publishedCommands("docs/install.md", "Add the apt repository");
const [UPGRADE = "", RESTART = "", ...ROLL_BACK] = publishedCommands(
  "docs/install.md",
  "Upgrade with apt",
);
const FINISH = ROLL_BACK.pop()!;
const UNITS = "quorate-{membership,policy-engine,executor,fencing-gateway,notifier,nats-server}";
const SERVICE_PIDS = `systemctl show --property=MainPID --value ${UNITS} | grep .`;
/** The resource agent's processes are called nginx too. */
const WEB_SERVER = "ps --no-headers -C nginx -o pid,cmd | grep -F 'nginx: ' || true";

let cluster: ObservedCluster;
let server: WebServer;
let oldVersion: string;
let start: EventPosition;
let webServers: readonly string[];

// Skipped without root or the tools of a release
describe.runIf(HAS_MACHINES && folder !== "")("apt upgrade", { timeout: STEP_MS }, () => {
  beforeAll(async () => {
    cluster = await startSystemdCluster({
      quorate: "none",
      base: freshImage("apt"),
      async prepare(machine) {
        copyFileSync(oldPackage(LAST_RELEASE), join(machine.root, "root/old.deb"));
        await machine.must("apt update && apt install -y ./old.deb nginx-light curl", STEP_MS);
        await machine.must("systemctl disable --now nginx");
      },
    });
    server = await serveFolder(folder, RELEASE_URL);
  }, STEP_MS);
  afterAll(async () => {
    server?.close();
    await cluster?.close();
  });

  test("starts from the last release, encrypted and in separate services", async () => {
    oldVersion = await versionOn("node1");
    expect(oldVersion).not.toBe(VERSION);
    expect(await must("node1", "cat /etc/quorate/quorate.yaml")).toMatch(/^\s*secure: true/m);
    expect(await must("node1", SERVICE_PIDS)).toMatch(/^([1-9]\d*\n){6}$/);
    await expect
      .poll(() => cluster.events.find({ type: "resource.started", resource: "server" }), POLL)
      .not.toEqual([]);
    start = cluster.events.mark();
    webServers = await onEach(WEB_SERVER);
    expect(webServers.filter((processes) => processes.includes("master"))).toHaveLength(1);
    cluster.pollingClient.forget();
  });

  test("the repository is added", async () => {
    for (const command of ADD) await onEach(command);
  });

  test.each([
    { name: "index", files: /Release$/, from: "Label: Q", to: "Label: X", error: /is not signed/ },
    // The mode of a member of the archive, so dpkg itself would accept the package
    { name: "package", files: /\.deb$/, from: "100644", to: "100664", error: /Hash Sum mismatch/ },
  ])("rejects an altered $name", async (alteration) => {
    const result = await server.alterDuring(alteration, () =>
      cluster.machine("node1").run(UPGRADE),
    );
    expect(result).toMatchObject({ code: 100, stderr: expect.stringMatching(alteration.error) });
    expect(await versionOn("node1")).toBe(oldVersion);
  });

  test("unattended-upgrades leaves Quorate alone, and so does apt during a hold", async () => {
    await must("node3", "apt update && apt install -y unattended-upgrades");
    expect(await must("node3", "unattended-upgrade --debug 2>&1")).toMatch(/not allowed.*Quorate/);
    await must("node3", `apt-mark hold quorate && ${UPGRADE} && apt-mark unhold quorate`);
    expect(await versionOn("node3")).toBe(oldVersion);
  });

  test("the node with the web server is upgraded and rolled back", async () => {
    const node = NODES[webServers.findIndex((processes) => processes !== "")]!;
    await upgrade(node);
    for (const command of ROLL_BACK) await must(node, command.replace("VERSION", oldVersion));
    expect(await versionOn(node)).toBe(oldVersion);
    await cluster.settled();
  });

  test.each(NODES)("%s is upgraded", upgrade);

  test("the upgrade is finished", async () => {
    expect(await must("node1", FINISH)).toContain(`now has feature level ${FEATURE_LEVEL}`);
    await cluster.settled();
  });

  test("no resource was restarted, and no node was lost", async () => {
    // Events arrive in order, so a later one proves that none is missing
    await must("node1", "quorate resource create last ocf:heartbeat:Dummy");
    const changes = () =>
      cluster.events
        .find({ after: start })
        .filter(({ type }) => /^(resource\.|node\.lost)/.test(type))
        .map(({ type, resource, node }) => `${type} ${resource ?? node}`);
    await expect.poll(changes, POLL).toContain("resource.started last");
    expect(changes()).toEqual(["resource.started last"]);
    expect(await onEach(WEB_SERVER)).toEqual(webServers);
    expect(await must("node1", `curl -sS http://${ADDRESS}/`)).toContain(PAGE);
    expect(cluster.fencings()).toEqual([]);
    process.stdout.write(`The client's longest wait: ${cluster.pollingClient.longest()?.ms} ms\n`);
  });
});

async function upgrade(node: string): Promise<void> {
  const before = await must(node, SERVICE_PIDS);
  expect(await must(node, UPGRADE)).toContain(`On one node at a time, run: ${RESTART}`);
  expect(await versionOn(node)).toBe(VERSION);
  expect(await must(node, SERVICE_PIDS), "apt itself restarts nothing").toBe(before);
  await must(node, RESTART);
  expect(await must(node, SERVICE_PIDS)).not.toBe(before);
}

async function versionOn(node: string): Promise<string> {
  return (await must(node, "quorate --version")).trim();
}

function onEach(command: string): Promise<readonly string[]> {
  return Promise.all(NODES.map((node) => must(node, command)));
}

function must(node: string, command: string): Promise<string> {
  return cluster.machine(node).must(command, STEP_MS);
}
