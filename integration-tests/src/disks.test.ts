/** Tests on loop devices that no mistake in the configuration mounts a disk twice. */
import { execFileSync } from "node:child_process";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { type Disks, makeLoopDisks } from "./testbed/agents.ts";
import {
  KIND,
  STEP_TIMEOUT_MS,
  type TestCluster,
  startTestCluster,
} from "./testbed/test-cluster.ts";

const WAIT = { timeout: STEP_TIMEOUT_MS, interval: 200 };
const NODES = ["node1", "node2", "node3"];
/** Debian's agent has the resource that gets the wrong disk. */
const PROVIDERS = { a: "heartbeat", b: "quorate" };

let cluster: TestCluster;
let disks: Disks;
let lunA: string;
let lunB: string;

// Skipped without root and private namespaces
describe.runIf(KIND === "namespaces")("two disks", { timeout: 3 * STEP_TIMEOUT_MS }, () => {
  beforeAll(async () => {
    cluster = await startTestCluster({ nodes: NODES.length, groups: 0 });
    disks = await makeLoopDisks({ ...cluster.layout, virtualAddresses: ["a", "b"] });
    [lunA = "", lunB = ""] = disks.devices;
  }, 4 * STEP_TIMEOUT_MS);
  afterAll(async () => {
    await cluster?.close();
    await disks?.release();
  });

  test("each resource mounts its disk", async () => {
    await configure(lunA, lunB);
    await expect.poll(mounts, WAIT).toEqual([`node1 a ${lunA}`, `node2 b ${lunB}`]);
  });

  test.each(["node1", "node2"])(
    "a slip on %s holds the start until it is corrected",
    async (node) => {
      await configure(lunB, lunB, node);
      const hold = `The start of a on ${node} is held: b has the same file system (UUID ${uuidOf(lunB)}) mounted on node2`;
      await expect.poll(health, WAIT).toContain(hold);
      expect(await mounts()).toEqual([`node2 b ${lunB}`]);

      await configure(lunA, lunB);
      await expect.poll(mounts, WAIT).toEqual([`node1 a ${lunA}`, `node2 b ${lunB}`]);
    },
  );

  test("swapped devices change hands only after both are unmounted", async () => {
    // Without this user, b would release its disk as early as a does
    await cluster.machine("node2").run(`cd /run/b; (trap "" TERM; sleep 4) >/dev/null 2>&1 &`);
    const after = cluster.events.mark();
    await configure(lunB, lunA);
    await expect.poll(mounts, WAIT).toEqual([`node1 a ${lunB}`, `node2 b ${lunA}`]);
    const indexOf = (type: string, resource: string): number | undefined =>
      cluster.events.find({ type, resource, after })[0]?.index;
    await expect.poll(() => indexOf("resource.started", "a"), WAIT).toBeDefined();
    expect(indexOf("resource.stopped", "b")).toBeLessThan(indexOf("resource.started", "a")!);

    await configure(lunA, lunB);
    await expect.poll(mounts, WAIT).toEqual([`node1 a ${lunA}`, `node2 b ${lunB}`]);
  });

  test("a disk that is formatted anew while its resource is stopped is held under its new UUID", async () => {
    await quorate("resource disable b");
    await expect.poll(mounts, WAIT).toEqual([`node1 a ${lunA}`]);
    execFileSync("mkfs.ext4", ["-q", "-F", lunB]);
    await quorate("resource enable b");
    await expect.poll(mounts, WAIT).toEqual([`node1 a ${lunA}`, `node2 b ${lunB}`]);

    await configure(lunB, lunB);
    await expect.poll(health, WAIT).toContain(uuidOf(lunB));
    await configure(lunA, lunB);
    await expect.poll(mounts, WAIT).toEqual([`node1 a ${lunA}`, `node2 b ${lunB}`]);
  });

  test("nothing has failed, and no node was fenced", () => {
    for (const type of ["resource.failed", "transition.failed", "fencing.started"])
      expect(cluster.events.find({ type })).toEqual([]);
  });

  test.each(Object.entries(PROVIDERS))(
    "%s does not start while a program holds its disk on another node",
    async (id) => {
      const [device, home] = id === "a" ? [lunA, "node1"] : [lunB, "node2"];
      await quorate(`resource disable ${id}`);
      await expect.poll(mounts, WAIT).toHaveLength(1);
      const program = `sysopen(F, "${device}", O_EXCL) or die; $pid = fork or sleep; print $pid`;
      await cluster.machine("node3").run(`perl -MFcntl -e '${program}' >/run/holder 2>&1`);
      await cluster.cli("node3", "resource", "enable", id);
      await expect.poll(health, WAIT).toContain(`${device} is in use by perl`);

      await cluster.machine("node3").run("kill $(cat /run/holder)");
      await quorate(`resource cleanup ${id}`);
      await expect.poll(mounts, WAIT).toContain(`${home} ${id} ${device}`);
      expect(cluster.events.find({ type: "fencing.started" })).toEqual([]);
    },
  );
});

async function quorate(line: string): Promise<void> {
  expect(await cluster.cli("node3", ...line.split(" "))).toMatchObject({ code: 0 });
}

/** `configure` only warns about a slip, where a native command would refuse it. */
async function configure(a: string, b: string, nodeOfA = "node1"): Promise<void> {
  const devices = { a, b };
  const homes = { a: nodeOfA, b: "node2" };
  const lines = (["a", "b"] as const).flatMap((id) => [
    `primitive ${id} ocf:${PROVIDERS[id]}:Filesystem params device=${devices[id]} directory=/run/${id} fstype=ext4 op monitor interval=10s`,
    `location ${id}-home ${id} 1000: ${homes[id]}`,
  ]);
  const file = join(cluster.layout.dir, "disks.crm");
  writeFileSync(file, lines.join("\n"));
  await quorate(`configure load update ${file}`);
}

async function health(): Promise<string> {
  return (await cluster.cli("node3", "health")).stdout.replaceAll(/\s+/g, " ");
}

/** Returns `NODE RESOURCE DEVICE` for each mount, as the machines' kernels list them. */
async function mounts(): Promise<readonly string[]> {
  const tables = await Promise.all(
    NODES.map((node) => cluster.machine(node).run("cat /proc/mounts")),
  );
  return tables.flatMap(({ stdout }, at) =>
    [...stdout.matchAll(/^(\S+) \/run\/([ab]) /gm)].map(
      ([, device, id]) => `${NODES[at]} ${id} ${device}`,
    ),
  );
}

function uuidOf(device: string): string {
  return execFileSync("blkid", ["-p", "-o", "value", "-s", "UUID", device], {
    encoding: "utf8",
  }).trim();
}
