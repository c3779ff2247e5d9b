/**
 * Runs a real cluster configuration from 2008, whose CIB uses the old syntax and fences with
 * `external/ipmi`. The test changes only the IP addresses in the CIB. Needs that CIB, root and some
 * Debian packages.
 */
import { execFileSync } from "node:child_process";
import { mkdirSync, mkdtempSync, readFileSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { startIpmiSim } from "@quorate/fixtures/ipmi-sim";
import { findNatsServer } from "@quorate/fixtures/nats-server";
import { PVFS2_PORT } from "./testbed/agents.ts";
import { BRIDGE } from "./testbed/bridge.ts";
import { type Cluster, makeNetwork, removeNetwork, makeTestbed } from "./testbed/cluster.ts";
import { type EventLog, followCluster } from "./testbed/event-log.ts";
import { DOCUMENT, findFirstClusterPrograms } from "./testbed/find-legacy-cib-test-files.ts";
import { installation } from "@quorate/fixtures/installation";
import { type Layout, makeLayout } from "./testbed/cluster-addresses-and-paths.ts";
import { makeOwnDisks } from "./testbed/private-root-disks.ts";
import { findResourceAgents } from "./testbed/resource-agents.ts";
import { KIND, STEP_TIMEOUT_MS, measured } from "./testbed/test-cluster.ts";

const IPMI_PORT = 623;
const LOGIN = { user: "Administrator", password: "password" };
const GROUPS = [0, 1, 2, 3];
const POLL_MS = 20;

const programs = KIND === "namespaces" ? await findFirstClusterPrograms() : null;

let cluster: Cluster;
let events: EventLog;
/** One entry for each time that two nodes were seen holding the same resource group. */
const doubles: string[] = [];
const cleanups: (() => Promise<void> | void)[] = [];

describe.runIf(programs !== null)("the cluster of 2008", { timeout: 5 * STEP_TIMEOUT_MS }, () => {
  beforeAll(start, 5 * STEP_TIMEOUT_MS);
  afterAll(async () => {
    for (const cleanup of cleanups.toReversed()) await cleanup();
  });

  test("each server runs on the node that its CIB prefers", async () => {
    await cluster.until("all servers", serversRunOn(["node1", "node2", "node3", "node4"]), 90_000);
  });

  test("node2 dies, is fenced by its BMC, and its server runs on the spare node5", async () => {
    const mark = events.mark();
    const lostMs = Date.now();
    await cluster.machine("node2").powerOff();
    const places = ["node1", "node5", "node3", "node4"];
    await cluster.until("the server on node5", serversRunOn(places), STEP_TIMEOUT_MS);
    measured("from the death of node2 to its server on node5", Date.now() - lostMs);
    const [fenced] = events.find({ type: "fencing.succeeded", node: "node2", after: mark });
    const started = events.find({ type: "resource.started", resource: "server1_*", after: mark });
    expect(fenced?.message).toContain("fence1");
    expect(started.map(({ node }) => node)).toEqual(["node5", "node5", "node5"]);
    expect(started[0]!.index).toBeGreaterThan(fenced!.index);
    expect(cluster.switchings.map(({ node }) => node)).toContain("node2");
  });

  test("node2 rejoins after its reboot, and its server does not move back", async () => {
    await cluster.until(
      "node2 to be back",
      async () => {
        const { nodes } = await cluster.client("node1").status();
        return nodes.every(({ online, pending, unclean }) => online && !pending && !unclean);
      },
      STEP_TIMEOUT_MS,
    );
    expect(await serversRunOn(["node1", "node5", "node3", "node4"])()).toBe(true);
    expect([...doubles, ...events.problems()]).toEqual([]);
  });
});

async function start(): Promise<void> {
  const { cacheDir, root } = installation;
  const [natsServer, ocfRoot] = await Promise.all([
    findNatsServer(cacheDir),
    findResourceAgents(cacheDir),
  ]);
  const dir = mkdtempSync(join(process.env["QUORATE_TEST_DIR"] ?? tmpdir(), "cluster-"));
  const layout = makeLayout({ cluster: "pvfs2", dir, network: "10.77.0", nodes: 5, groups: 4 });
  await makeNetwork(layout, KIND);
  cleanups.push(() => removeNetwork(KIND));
  for (const group of GROUPS) cleanups.push(makeDisk(layout, group));
  const disks = await makeOwnDisks(layout);
  cleanups.push(() => disks.release());
  install(disks.files, layout);
  cluster = await makeTestbed({
    layout,
    kind: KIND,
    disks,
    programs: { nodeBinary: process.execPath, natsServer, layout: "node" },
    settings: {
      ocfRoot: ocfRoot!,
      ocfAgents: [join(root, "deploy", "ocf"), join(ocfRoot!, "resource.d")],
      fenceAgents: ["/usr/sbin", "/usr/lib/stonith/plugins"],
      initialDeadTimeMs: 60_000,
      logLevel: "debug",
      sinks: [],
    },
    initialCib: () => readDocument(layout),
  });
  cleanups.push(() => cluster.stop());
  for (const [index, { name }] of layout.nodes.slice(0, GROUPS.length).entries()) {
    await startBmc(name, bmcAddress(index));
  }
  await Promise.all([...cluster.machines.values()].map((machine) => machine.powerOn()));
  events = followCluster(cluster);
  const watch = setInterval(noteDoubles, POLL_MS);
  cleanups.push(
    () => events.close(),
    () => clearInterval(watch),
  );
}

/** Reads the CIB and rewrites its addresses: .1 to .4 are servers, .10 to .13 are BMCs. */
function readDocument({ virtualAddresses }: Layout): string {
  const tolerance = '<nvpair id="no-tolerance" name="pause-tolerance" value="0"/>';
  const text = readFileSync(DOCUMENT, "utf8").replace("</cluster_property_set>", `${tolerance}$&`);
  return text.replace(/192\.168\.0\.(\d+)/g, (_, last: string) => {
    const number = Number(last);
    return number < 10 ? virtualAddresses[number - 1]! : bmcAddress(number - 10);
  });
}

function bmcAddress(index: number): string {
  return `10.77.0.${200 + index}`;
}

async function startBmc(node: string, address: string): Promise<void> {
  execFileSync("ip", ["addr", "add", `${address}/24`, "dev", BRIDGE]);
  const bmc = await startIpmiSim({
    program: programs!.ipmiSim,
    dir: join(cluster.layout.dir, `bmc-${node}`),
    address,
    port: IPMI_PORT,
    ...LOGIN,
    onPower: (powered) => cluster.setPower(node, powered),
  });
  cleanups.push(() => bmc.close());
}

/** Creates a fake SAN disk, which each node finds by its label. */
function makeDisk({ sharedDir }: Layout, group: number): () => void {
  mkdirSync(sharedDir, { recursive: true });
  const image = join(sharedDir, `disk${group}.img`);
  execFileSync("truncate", ["-s", "16M", image]);
  execFileSync("mkfs.ext3", ["-q", "-F", "-L", `label${group}`, image]);
  const device = execFileSync("losetup", ["-f", "--show", image], { encoding: "utf8" }).trim();
  return () => void execFileSync("losetup", ["-d", device]);
}

/**
 * Installs what the CIB's resources need: PVFS2 and its configuration, the fencing plug-in, and
 * mount points.
 */
function install(files: string, { virtualAddresses }: Layout): void {
  const standins = join(installation.root, "deploy", "ocf", "standin");
  const put = (path: string, text: string): void => {
    mkdirSync(dirname(join(files, path)), { recursive: true });
    writeFileSync(join(files, path), text, { mode: 0o755 });
  };
  for (const [path, program] of Object.entries(programs!.installed)) {
    if (program !== `/${path}`) put(path, `#!/bin/sh\nexec ${program} "$@"\n`);
  }
  put("usr/sbin/pvfs2-server", readFileSync(join(standins, "pvfs2-standin-server"), "utf8"));
  put("usr/bin/pvfs2-check-server", readFileSync(join(standins, "pvfs2-standin-check"), "utf8"));
  const sections = GROUPS.map((group) => [
    `<Aliases>\nAlias virtual${group + 1} tcp://${virtualAddresses[group]}:${PVFS2_PORT}\n</Aliases>`,
    `<ServerOptions>\nServer virtual${group + 1}`,
    `StorageSpace /san_mount${group}/storage\n</ServerOptions>`,
  ]);
  put("etc/pvfs2/pvfs2-fs.conf", `${sections.flat().join("\n")}\n`);
  for (const group of GROUPS) mkdirSync(join(files, `san_mount${group}`));
}

/**
 * Returns a function that checks that group N runs entirely on the Nth of `nodes`, according to
 * both the cluster status and the kernels.
 */
function serversRunOn(nodes: readonly string[]): () => Promise<boolean> {
  return async () => {
    const { resources } = await cluster.client("node1").status();
    return nodes.every((node, group) => {
      const members = resources.find(({ id }) => id === `server${group}`)?.children ?? [];
      const runs = members.every((one) => one.role === "Started" && one.nodes.join() === node);
      return members.length === 3 && runs && holders(group).join() === `${node},${node}`;
    });
  };
}

/**
 * Returns the nodes that have the group's IP address, followed by the nodes that have the group's
 * disk mounted.
 */
function holders(group: number): readonly string[] {
  const machines = [...cluster.machines].map(([node, one]) => ({ node, ...one.holdings() }));
  const address = cluster.layout.virtualAddresses[group]!;
  return [
    ...machines.filter(({ addresses }) => addresses.includes(address)),
    ...machines.filter(({ mounts }) => mounts.includes(`/san_mount${group}`)),
  ].map(({ node }) => node);
}

function noteDoubles(): void {
  for (const group of GROUPS) {
    const nodes = new Set(holders(group));
    if (nodes.size > 1) doubles.push(`server${group} is held by ${[...nodes].join(" and ")}`);
  }
}
