/** Tests on loop devices that a resource stays on its file system, and refuses an older copy. */
import { execFileSync } from "node:child_process";
import { realpathSync, writeFileSync } from "node:fs";
import { basename, join } from "node:path";
import { afterAll, beforeAll, describe, expect, test, vi } from "vitest";
import { type Disks, makeLoopDisks } from "./testbed/agents.ts";
import {
  KIND,
  STEP_TIMEOUT_MS,
  type TestCluster,
  startTestCluster,
} from "./testbed/test-cluster.ts";

const WAIT = { timeout: STEP_TIMEOUT_MS, interval: 200 };
const NODES = ["node1", "node2", "node3"];

let cluster: TestCluster;
let disks: Disks;

// Skipped without root and private namespaces
describe.runIf(KIND === "namespaces")("disk records", { timeout: 3 * STEP_TIMEOUT_MS }, () => {
  beforeAll(async () => {
    cluster = await startTestCluster({ nodes: NODES.length, groups: 0 });
    disks = await makeLoopDisks({ ...cluster.layout, virtualAddresses: ["a", "b", "c", "d"] });
    // The machines list only these disks: one that cannot be read might be the recorded one
    const folders = disks.devices.map((disk) => realpathSync(`/sys/class/block/${basename(disk)}`));
    const setup = `mount -t tmpfs none /dev/shm && mount -t tmpfs none /sys/class/block &&
      ln -s ${folders.join(" ")} /sys/class/block`;
    for (const node of NODES) await runOn(node, setup);
  }, 4 * STEP_TIMEOUT_MS);
  afterAll(async () => {
    await cluster?.close();
    await disks?.release();
  });

  describe.each([
    ["quorate", 0],
    ["heartbeat", 2],
  ])("ocf:%s:Filesystem", (provider, first) => {
    const id = `fs-${provider}`;
    /** Each machine has its own /dev/shm, so that the name can lead to different disks. */
    const device = `/dev/shm/${id}`;
    const advice = `quorate resource accept-disk ${id}`;
    let lun: string;
    let other: string;

    const link = (node: string, disk: string): Promise<void> =>
      runOn(node, `ln -sfn ${disk} ${device}`);

    async function expectOn(...nodes: readonly string[]): Promise<void> {
      const mounts = nodes.map((node) => `${node} ${lun}`);
      await vi.waitFor(async () => expect(await startedOn(id)).toEqual(mounts), WAIT);
    }

    async function disable(): Promise<void> {
      await quorate(`resource disable ${id}`);
      await expectOn();
    }

    /** node2 is the first spare, and has the other disk. */
    async function failOver(): Promise<void> {
      const after = cluster.events.mark();
      await link("node2", other);
      await quorate(`resource ban ${id} node1`);
      await expectOn("node3");
      const failures = cluster.events.find({ type: "resource.failed", resource: id, after });
      expect(failures).toMatchObject([{ node: "node2" }]);
      expect(await textOf("status -1")).toContain(advice);
      await link("node2", lun);
      await quorate(`resource cleanup ${id}`);
      await quorate(`resource clear ${id}`);
      await expectOn("node1");
    }

    beforeAll(async () => {
      [lun = "", other = ""] = disks.devices.slice(first);
      for (const node of NODES) await link(node, lun);
      const file = join(cluster.layout.dir, "disk.crm");
      writeFileSync(
        file,
        `primitive ${id} ocf:${provider}:Filesystem params device=${device} directory=/run/${id} fstype=ext4 meta resource-stickiness=0 op monitor interval=10s
location ${id}-home ${id} 1000: node1
location ${id}-spare ${id} 500: node2`,
      );
      await quorate(`configure load update ${file}`);
      await expectOn("node1");
    }, 2 * STEP_TIMEOUT_MS);
    afterAll(disable, STEP_TIMEOUT_MS);

    test("another disk on the spare is refused, and a third node is tried", failOver);

    test("an older copy on the spare is refused", async () => {
      await disable();
      copy(lun, other);
      await quorate(`resource enable ${id}`);
      await expectOn("node1");
      await failOver();
      expect(await quorate(`resource accept-disk ${id}`)).toContain("nothing to accept");
    });

    test("a restored disk starts after accept-disk", async () => {
      await disable();
      copy(other, lun);
      const after = cluster.events.mark();
      await quorate(`resource enable ${id}`);
      await expect
        .poll(() => cluster.events.find({ type: "resource.failed", resource: id, after }), WAIT)
        .toHaveLength(NODES.length);
      await expectOn();
      for (const line of ["status -1", "health", "readiness"])
        await expect.poll(() => textOf(line), WAIT).toContain(advice);
      const said = await quorate(`resource accept-disk ${id}`);
      expect(said).toContain(`node2 still sees the recorded UUID on ${other}`);
      await expectOn("node1");
    });

    test("a disk that is formatted anew after a disable needs no command", async () => {
      await disable();
      for (const disk of [lun, other]) execFileSync("mkfs.ext4", ["-q", "-F", disk]);
      await link("node2", other);
      expect(await textOf(`resource accept-disk ${id}`)).toContain("is not the same disk");
      await link("node2", lun);
      const after = cluster.events.mark();
      await quorate(`resource enable ${id}`);
      await expectOn("node1");
      expect(cluster.events.find({ type: "resource.failed", after })).toEqual([]);
    });
  });

  test("no node was fenced", () => {
    expect(cluster.events.find({ type: "fencing.started" })).toEqual([]);
  });
});

async function quorate(line: string): Promise<string> {
  const result = await cluster.cli("node3", ...line.split(" "));
  expect(result).toMatchObject({ code: 0 });
  return result.stdout;
}

async function textOf(line: string): Promise<string> {
  const { stdout, stderr } = await cluster.cli("node3", ...line.split(" "));
  return `${stdout}${stderr}`.replaceAll(/\s+/g, " ");
}

async function runOn(node: string, line: string): Promise<void> {
  expect(await cluster.machine(node).run(line)).toMatchObject({ code: 0 });
}

function copy(from: string, to: string): void {
  execFileSync("dd", [`if=${from}`, `of=${to}`, "bs=1M", "conv=fsync", "status=none"]);
}

/** Returns `NODE DEVICE` for each mount, or null while the cluster is at work. */
async function startedOn(id: string): Promise<readonly string[] | null> {
  const line = `findmnt -n -o SOURCE --mountpoint /run/${id} | xargs -r realpath`;
  const mounts = await Promise.all(NODES.map((node) => cluster.machine(node).run(line)));
  if ((await cluster.client("node3").dcWork())?.isIdle !== true) return null;
  return mounts.flatMap(({ stdout }, at) => (stdout === "" ? [] : `${NODES[at]} ${stdout.trim()}`));
}
