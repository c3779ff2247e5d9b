/**
 * Types docs/reference/pvfs2-heartbeat.md, with the CIB of the 2007 paper and real OrangeFS, on
 * machines that have neither ifconfig nor eth0. PVFS2_PREFIX is as for orangefs.test.ts.
 */
import { copyFileSync, existsSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { type Cleanups, runCleanups } from "../../testbed/cleanups.ts";
import { mustRun } from "../../testbed/run-setup-command.ts";
import { type PageReader, STEP_MS, makePageReader, sectionsOf } from "../docs-page-runner.ts";
import { HAS_MACHINES } from "../machines/systemd-machines.ts";
import { type ClientOptions, acknowledged, readBack, startWriter } from "./clients.ts";
import { type GuideSite, startGuideSite } from "./guide-site.ts";
import { PAPER_CIB, SERVER_NAMES, siteFiles } from "./paper-files.ts";

const PREFIX = process.env["PVFS2_PREFIX"] ?? "";
const CAN_RUN = HAS_MACHINES && PREFIX !== "" && existsSync(PAPER_CIB);
const CARD = "ens3";
const SLOWLY = { timeout: 300_000, interval: 1_000 };

const cleanups: Cleanups = [];
const written: string[] = [];
let site: GuideSite;
let reader: PageReader;
let clients: ClientOptions;

// Skipped without root, without the paper's CIB, or unless PVFS2_PREFIX names an OrangeFS
describe.runIf(CAN_RUN)("the path of 2007", { timeout: STEP_MS }, () => {
  beforeAll(setUp, STEP_MS);
  afterAll(() => runCleanups(cleanups));

  test("the page leads to a served file", async () => {
    await follow("The key", "The 2007 script", "The 2007 CIB");
    await expect.poll(servers, SLOWLY).toEqual(["node1", "node2", "node3", "node4"]);
    expect(await on("node2", `ip -brief address show ${CARD}`)).toContain("10.77.0.102/24");
    await writeAndRead("first");
  });

  test("a spare that lacks a server's name is not ready", async () => {
    await on("node5", "cp /etc/hosts hosts; grep -v virtualnode2 hosts >/etc/hosts");
    try {
      const said = (await on("node1", "quorate readiness || true")).replaceAll(/\s+/g, " ");
      expect(said).toContain("NOT READY");
      expect(said).toContain('On node5: add "10.77.0.102 virtualnode2" to /etc/hosts');
    } finally {
      await on("node5", "cp hosts /etc/hosts");
    }
    await on("node1", "quorate readiness");
  });

  test("the plugin fences a dead node, and the spare serves its files", async () => {
    const mark = site.cluster.events.mark();
    await site.setOutlet("node2", false);
    await expect.poll(servers, SLOWLY).toEqual(["node1", "node5", "node3", "node4"]);
    const fenced = site.cluster.events.find({ type: "fencing.succeeded", after: mark });
    expect(fenced.map(({ node }) => node)).toEqual(["node2"]);
    expect(fenced[0]!.message).toContain("do_fencing");
    await writeAndRead("second");
  });

  test("the commands of 2007 work", async () => {
    await site.cluster.machine("node2").powerOn();
    await follow("The 2007 commands");
    expect(new Set(site.switchedOff)).toEqual(new Set(["node2"]));
  });
});

async function setUp(): Promise<void> {
  const programs = {
    "pvfs2-server": join(PREFIX, "sbin/pvfs2-server"),
    "pvfs2-check-server": join(PREFIX, "bin/pvfs2-check-server"),
  };
  site = await startGuideSite(programs, cleanups);
  const { dir, machines } = site.cluster;
  reader = makePageReader(machines);
  clients = { program: join(PREFIX, "bin/pvfs2fuse"), dir };
  const hosts = join(dir, "hosts");
  writeFileSync(hosts, `${readFileSync("/etc/hosts", "utf8")}\n${SERVER_NAMES}`);
  mustRun("mount", ["--bind", hosts, "/etc/hosts"]); // the run has its own mount namespace
  cleanups.push(() => void mustRun("umount", ["/etc/hosts"]));
  for (const machine of machines.values()) {
    await machine.must(`set -e; printf '${SERVER_NAMES}' >>/etc/hosts
      dpkg --purge --force-depends net-tools
      ifdown eth0; sed -i s/eth0/${CARD}/ /etc/network/interfaces
      echo '  pre-up ip link set eth0 name ${CARD}' >>/etc/network/interfaces; ifup ${CARD}`);
    expect(await machine.must("command -v ifconfig; ip -brief link")).not.toMatch(/ifconfig|eth0/);
  }
  await on("node1", "mkdir /etc/pvfs2");
  for (const [path, text] of Object.entries(siteFiles()))
    writeFileSync(join(site.cluster.machine("node1").root, path), text, { mode: 0o600 });
  await on("node1", "for i in 1 2 3 4; do mkfs.ext3 -q /dev/mapper/lun$i; done");
}

async function follow(...titles: readonly string[]): Promise<void> {
  const { machines } = site.cluster;
  const sections = sectionsOf("docs/reference/pvfs2-heartbeat.md");
  for (const step of titles.flatMap((one) => sections.find(({ title }) => title === one)!.steps)) {
    if (step.kind === "command") await reader.run(step.on, step.command, step.want);
    else if (step.kind !== "copy") throw new Error(`this page has no ${step.kind} step`);
    else {
      for (const { name, root } of machines.values()) {
        if (name !== step.node)
          copyFileSync(join(machines.get(step.node)!.root, step.path), join(root, step.path));
      }
    }
  }
}

/** A new client then reads all files that have been written so far. */
async function writeAndRead(directory: string): Promise<void> {
  const writer = await startWriter(clients, directory);
  try {
    // A file's parts are on all servers, but its metadata only on one
    for (let round = 0; round < 4; round += 1) expect(await writer.progress()).toBeNull();
  } finally {
    writer.stop();
  }
  written.push(...acknowledged(writer.writes));
  expect(await readBack(clients, written)).toEqual([]);
}

/** Returns the node of each server that has started. */
async function servers(): Promise<readonly string[]> {
  const { resources } = await site.cluster.status("node1");
  return resources
    .flatMap(({ children }) => children)
    .filter(({ id, role }) => id.endsWith("_daemon") && role === "Started")
    .map(({ nodes }) => nodes.join());
}

const on = (node: string, command: string) => site.cluster.machine(node).must(command);
