/** Tests on loop devices what the cluster does when an absent, dead or damaged disk returns. */
import { execFileSync } from "node:child_process";
import { symlinkSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { afterAll, afterEach, beforeAll, describe, expect, test } from "vitest";
import { AGENT_PROVIDERS, type Disks, makeLoopDisks } from "./testbed/agents.ts";
import { serversOf } from "./testbed/double-active-resource-detector.ts";
import { loopDevicesIn, setLoopDead } from "./testbed/loop-devices.ts";
import {
  KIND,
  STEP_TIMEOUT_MS,
  type TestCluster,
  startTestCluster,
} from "./testbed/test-cluster.ts";

const WAIT = { timeout: STEP_TIMEOUT_MS, interval: 500 };
/** Longer than the pause before the first retry. */
const RETRY_MS = 15_000;
const FILE_SYSTEM = "server0_fs";

let cluster: TestCluster;
let disks: Disks;
let serverDisk: string;

// Skipped without root and private namespaces
describe.runIf(KIND === "namespaces")("a disk", { timeout: 4 * STEP_TIMEOUT_MS }, () => {
  beforeAll(async () => {
    cluster = await startTestCluster({ nodes: 3, groups: 1 });
    serverDisk = loopDevicesIn(cluster.layout.sharedDir)[0]!.device;
    const sharedDir = join(cluster.layout.dir, "more");
    const virtualAddresses = ["a", "b", "c", "d"];
    disks = await makeLoopDisks({ ...cluster.layout, sharedDir, virtualAddresses });
  }, 4 * STEP_TIMEOUT_MS);
  afterAll(async () => {
    await cluster?.close();
    await disks?.release();
  });
  afterEach(() => expect(cluster.events.find({ type: "fencing.started" })).toEqual([]));

  test("that is absent at the start is mounted when it appears, without a cleanup", async () => {
    const link = (at: number): string => join(cluster.layout.dir, `lun${at}`);
    const ids = await createFileSystems("late", link);
    await expect.poll(() => ids.map(failedStarts), WAIT).toEqual([3, 3]);
    for (const at of ids.keys()) symlinkSync(disks.devices[at]!, link(at));
    for (const id of ids) await expect.poll(() => nodesWith(`/run/${id}`), WAIT).toHaveLength(1);
  });

  test("whose fsck has failed is not tried again, even after its repair", async () => {
    const devices = disks.devices.slice(2);
    for (const device of devices)
      for (const request of ["clri <2>", "ssv state 2"])
        execFileSync("debugfs", ["-w", "-R", request, device], { stdio: "ignore" });
    const ids = await createFileSystems("damaged", (at) => devices[at]!, "run_fsck=force");
    await expect.poll(() => ids.map(failedStarts), WAIT).toEqual([3, 3]);
    for (const device of devices) execFileSync("mkfs.ext4", ["-q", "-F", device]);
    await sleep(RETRY_MS);
    expect(ids.map(failedStarts)).toEqual([3, 3]);
    for (const id of ids) expect(await nodesWith(`/run/${id}`)).toEqual([]);
    await quorate(`resource delete ${ids.join(" ")}`);
  });

  test("that is dead only while its PVFS2 server is stopped holds nothing", async () => {
    await quorate("resource disable server0");
    await expect.poll(() => nodesWith("/mnt/server0"), WAIT).toEqual([]);
    setLoopDead(serverDisk, true);
    await cluster.cli("node3", "resource", "enable", "server0");
    await expect.poll(() => failedStarts(FILE_SYSTEM), WAIT).toBeGreaterThanOrEqual(3);
    setLoopDead(serverDisk, false);
    await cluster.settled();
    expect(await health()).not.toContain("pvfs2");
    await quorate("resource cleanup server0");
  });

  test("that has died under a PVFS2 server is mounted again, but the server is held", async () => {
    await killServerDisk();
    await expect.poll(() => nodesWith("/mnt/server0"), WAIT).toHaveLength(1);
    await sleep(3_000);
    expect(serversOf(cluster)).toEqual([]);
    expect(await quorate("why server0_daemon")).toContain("pvfs2 acknowledge server0_daemon");
    await acknowledge();
  });

  test("that has died needs only the acknowledgement if no retry comes", async () => {
    await quorate("resource cleanup server0");
    await quorate(`resource set-meta ${FILE_SYSTEM} failure-timeout 24h`);
    await cluster.settled();
    await killServerDisk();
    await acknowledge();
  });
});

/** Kills the disk until the cluster has raised its condition. */
async function killServerDisk(): Promise<void> {
  setLoopDead(serverDisk, true);
  await expect.poll(health, WAIT).toContain("The disk of server0_daemon has died");
  setLoopDead(serverDisk, false);
}

async function acknowledge(): Promise<void> {
  expect(await quorate("pvfs2 acknowledge server0_daemon")).toContain("may start again");
  await cluster.settled();
  await expect.poll(health, WAIT).not.toContain("has died");
}

/** Creates a resource with each provider's agent. */
async function createFileSystems(
  name: string,
  deviceOf: (at: number) => string,
  more = "",
): Promise<readonly string[]> {
  const ids = AGENT_PROVIDERS.map((provider) => `${name}-${provider}`);
  const lines = ids.map(
    (id, at) =>
      `primitive ${id} ocf:${AGENT_PROVIDERS[at]}:Filesystem params device=${deviceOf(at)} ` +
      `directory=/run/${id} fstype=ext4 ${more} op monitor interval=10s`,
  );
  const file = join(cluster.layout.dir, "disks.crm");
  writeFileSync(file, lines.join("\n"));
  await quorate(`configure load update ${file}`);
  return ids;
}

function failedStarts(resource: string): number {
  const failures = cluster.events.find({ type: "resource.failed", resource });
  return failures.filter(({ data }) => data["task"] === "start").length;
}

/** Returns the nodes whose kernels list a mount on a directory with this ending. */
async function nodesWith(directory: string): Promise<readonly string[]> {
  const nodes = [...cluster.machines.keys()];
  const tables = await Promise.all(
    nodes.map((node) => cluster.machine(node).run("cat /proc/mounts")),
  );
  return nodes.filter((_, at) => tables[at]!.stdout.includes(`${directory} `));
}

async function quorate(line: string): Promise<string> {
  const result = await cluster.cli("node3", ...line.split(" "));
  expect(result).toMatchObject({ code: 0 });
  return result.stdout.replaceAll(/\s+/g, " ");
}

async function health(): Promise<string> {
  return (await cluster.cli("node3", "health")).stdout.replaceAll(/\s+/g, " ");
}
