/**
 * Runs real OrangeFS in the cluster of docs/recipes/pvfs2.md. Three clients write during each fault,
 * and a new client then reads every acknowledged file. All cases share one cluster, which is
 * repaired before each. PVFS2_PREFIX names an installation for Berkeley DB, with pvfs2fuse.
 */
import { readFileSync, writeFileSync } from "node:fs";
import { loadavg } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, beforeEach, describe, expect, test } from "vitest";
import { ip } from "../../testbed/bridge.ts";
import { type Cleanups, runCleanups } from "../../testbed/cleanups.ts";
import { mustRun } from "../../testbed/run-setup-command.ts";
import { plugIntoSecond } from "../machines/network.ts";
import { HAS_MACHINES } from "../machines/systemd-machines.ts";
import { effectsSince, untilRun } from "../rolling/observe-run.ts";
import { type ClientOptions, acknowledged, readBack, startWriter } from "./clients.ts";
import { type GuideSite, startGuideSite } from "./guide-site.ts";
import { LABEL } from "./luns.ts";

const PREFIX = process.env["PVFS2_PREFIX"] ?? "";
const NODES = ["node1", "node2", "node3", "node4", "node5"];
const HOMES = NODES.slice(0, 4);
const CONF = "/etc/pvfs2/pvfs2-fs.conf";
const CASE_MS = 25 * 60_000;
const SLOWLY = { timeout: 180_000, interval: 1_000 };

const cleanups: Cleanups = [];
/** The files that were intact after their own case. */
const intact: string[] = [];
let site: GuideSite;
let clients: ClientOptions;
let trials = 0;
let offMark = 0;

// Skipped without root, or unless PVFS2_PREFIX names an installation of OrangeFS
describe.runIf(HAS_MACHINES && PREFIX !== "")("real OrangeFS", { timeout: CASE_MS }, () => {
  beforeAll(setUp, CASE_MS);
  afterAll(() => runCleanups(cleanups));
  beforeEach(async ({ onTestFailed }) => {
    onTestFailed(({ task }) => console.log(task.result?.errors?.[0]?.stack));
    await repair();
    offMark = site.switchedOff.length;
  }, CASE_MS);

  test("a new storage space survives a power cut", async () => {
    await cutPower(1);
    await site.follow("A failover");
    await whileWriting("no fault", () => healthy());
  });

  test.each([0, 2, 3])("the node of server%i loses its power", async (server) => {
    await whileWriting("power cut", () => cutPower(server));
    expect(new Set(switchedOff()).size).toBe(1);
  });

  test.each([0, 1, 2])("server%i is killed", async (server) => {
    const pid = `$(cat /run/quorate/agents/pvfs2-server${server}_daemon.pid)`;
    const node = await holder(server);
    await whileWriting("kill", () => untilRestart(server, () => on(node, `kill -KILL ${pid}`)));
    expect(switchedOff()).toEqual([]);
  });

  test("servers that share a node are reported, and go home", async () => {
    const constraints = await quorate("constraint list");
    await whileWriting("standby and rebalance", async () => {
      for (const verb of ["standby", "online"]) {
        for (const node of ["node4", "node5"]) await quorate(`node ${verb} ${node}`);
        await idle();
      }
      await expect.poll(conditions, SLOWLY).toContain("shared-node");
      await quorate("resource rebalance");
    });
    expect(await holders()).toEqual(HOMES);
    expect(await quorate("constraint list")).toBe(constraints);
    await expect.poll(conditions, SLOWLY).not.toContain("shared-node");
  });

  test("low space raises a condition, and moves nothing", async () => {
    const [node, mark] = [await holder(2), site.cluster.events.mark()];
    await whileWriting("low space", async () => {
      await on(node, "fallocate -l $(($(stat -f -c '%a * %S' /san/3))) /san/3/ballast");
      try {
        await expect.poll(conditions, SLOWLY).toContain("storage");
      } finally {
        await on(node, "rm /san/3/ballast");
      }
      await expect.poll(conditions, SLOWLY).not.toContain("storage");
    });
    expect(effectsSince(site.cluster, mark).starts).toEqual({});
  });

  test("an empty LUN with the right label is refused, and stays empty", async () => {
    const link = (lun: number) =>
      onAll(`ln -sf /dev/mapper/lun${lun} /dev/disk/by-label/${LABEL}2`);
    await on("node1", `mkfs.ext4 -qF -L ${LABEL}2 /dev/mapper/lun5`);
    await whileWriting("empty LUN", async () => {
      try {
        await whileStopped(1, () => link(5));
        await expect.poll(() => failedStarts("server1_daemon"), SLOWLY).toHaveLength(5);
        expect(await quorate("status -1")).toContain("pvfs2 replace-storage server1_daemon");
      } finally {
        await whileStopped(1, () => link(2));
      }
      await repair();
    });
    expect(await on("node1", "mount /dev/mapper/lun5 /mnt; ls -A /mnt; umount /mnt")).toBe(
      "lost+found\n",
    );
    expect(switchedOff()).toEqual([]);
  });

  test("an address leaves a pulled cable, and returns after a restart of the switch", async () => {
    for (const [at, node] of NODES.entries())
      await plugIntoSecond(node, site.cluster.machine(node).root, `192.0.2.${at + 1}`);
    const setPorts = (nodes: readonly string[], state: string) =>
      Promise.all(nodes.map((node) => ip("link", "set", `san-${node}`, state)));
    const owners = async (): Promise<string[]> => {
      const shown = await onAll("ip addr show to 192.0.2.9");
      return NODES.filter((_, at) => shown[at] !== "");
    };
    await quorate(`resource create front ocf:quorate:IPaddr2 ip=192.0.2.9 cidr_netmask=24 \
      check_link_status=true meta failure-timeout=30s`);
    try {
      await expect.poll(owners, SLOWLY).toHaveLength(1);
      const first = await owners();
      await setPorts(first, "down");
      await expect.poll(owners, SLOWLY).toEqual([expect.not.stringMatching(first[0]!)]);
      await setPorts(NODES, "down");
      await expect.poll(() => failedStarts("front"), SLOWLY).toHaveLength(5);
      await setPorts(NODES, "up");
      await expect.poll(owners, SLOWLY).toHaveLength(1);
    } finally {
      await quorate("resource delete front");
    }
    expect(switchedOff()).toEqual([]);
  });

  test("a rolling reboot", async () => {
    await site.follow("Check that it would fail over", "Patch and reboot");
    await whileWriting("rolling reboot", async () => {
      await quorate("rolling reboot --settle 1s --detach");
      expect(await untilRun(site.cluster)).toMatchObject({ state: "completed", reason: "" });
      await quorate("resource rebalance");
    });
    expect([await holders(), switchedOff()]).toEqual([HOMES, []]);
  });

  test("a drill", async () => {
    await whileWriting("drill", async () => {
      console.log(await quorate("drill --yes --settle 1s --detach"));
      expect(await untilRun(site.cluster)).toMatchObject({ state: "completed", reason: "" });
    });
    expect(switchedOff().toSorted()).toEqual(NODES);
  });

  test("the cluster stops and starts", async () => {
    await whileWriting("cluster stop", async () => {
      await quorate("cluster stop");
      await quorate("cluster start");
    });
    expect(switchedOff()).toEqual([]);
  });

  test("all nodes lose their power", async () => {
    await whileWriting("power cut of all", async () => {
      for (const isOn of [false, true])
        await Promise.all(NODES.map((node) => site.setOutlet(node, isOn)));
    });
  });

  test("a fifth server takes data of new files", async () => {
    const fifth = `{ node: node5, name: virtualnode5, address: 10.77.0.105/24, device: LABEL=${LABEL}5, mount: /san/5 }`;
    await on("node1", `mkfs.ext4 -qF -L ${LABEL}5 /dev/mapper/lun5`);
    await onAll(`set -e; echo 10.77.0.105 virtualnode5 >>/etc/hosts
      sed -i 's|^spares:.*|  - ${fifth}|' cluster.yaml
      quorate pvfs2 generate cluster.yaml --output-dir grown`);
    for (const server of HOMES.keys()) await quorate(`resource disable server${server}`);
    await idle();
    await onAll(`cp grown/pvfs2-fs.conf ${CONF}`);
    await quorate("cib replace --force grown/cib.xml");
    await healthy();
    await whileWriting("power cut of a fifth server", () => cutPower(4));
    expect(await on(await holder(4), "find /san/5/data -name '*.bstream' -size +1")).not.toBe("");
  });

  // The last case with writers: OrangeFS can block or damage any file that is written later
  test("a LUN that is dead for all nodes gets at most its holder fenced", async () => {
    const node = await holder(3);
    await whileWriting("dead LUN", async (excuseLaterWrites) => {
      const [mark, beganMs] = [site.cluster.events.mark(), Date.now()];
      // OrangeFS logs a failed sync, and acknowledges the write all the same
      excuseLaterWrites();
      site.luns[3]!.setDead(true);
      await expect.poll(() => failedStarts("server3_fs"), SLOWLY).toHaveLength(5);
      const [noticed] = site.cluster.events.find({ after: mark, type: "resource.failed" });
      console.log(`after ${noticed!.atMs - beganMs} ms: ${noticed!.message}`);
      await repair();
    });
    console.log(await on(node, "grep -c 'SYNC failed' /var/log/pvfs2-server-* || true"));
    expect([[], [node]]).toContainEqual(switchedOff());
  });

  test("the files of all cases are still intact", async () => {
    console.log(`reading ${intact.length} files`);
    expect(await readBack(clients, intact)).toEqual([]);
  });

  test("replace-storage lets a server start on a formatted disk", async () => {
    await whileStopped(3, () => on("node1", `mkfs.ext4 -qF -L ${LABEL}4 /dev/mapper/lun4`));
    await expect.poll(() => failedStarts("server3_daemon"), SLOWLY).toHaveLength(5);
    await idle();
    await quorate("pvfs2 replace-storage server3_daemon");
    await untilRestart(3, () => quorate("resource cleanup server3_daemon"));
  });
});

async function setUp(): Promise<void> {
  const programs = {
    "pvfs2-server": join(PREFIX, "sbin/pvfs2-server"),
    "pvfs2-check-server": join(PREFIX, "bin/pvfs2-check-server"),
  };
  site = await startGuideSite(programs, cleanups);
  clients = { program: join(PREFIX, "bin/pvfs2fuse"), dir: site.cluster.dir };
  const hosts = join(site.cluster.dir, "hosts");
  const lines = NODES.map((node, at) => `10.77.0.${101 + at} virtual${node}\n`);
  writeFileSync(hosts, [readFileSync("/etc/hosts", "utf8"), ...lines].join("\n"));
  mustRun("mount", ["--bind", hosts, "/etc/hosts"]); // the run has its own mount namespace
  cleanups.push(() => void mustRun("umount", ["/etc/hosts"]));
  await site.follow("Create the cluster", "Describe the file system");
  const seconds = process.env["PVFS2_CLIENT_TIMEOUT"];
  if (seconds !== undefined) await onAll(`sed -i '/ClientJob/s/[0-9]*$/${seconds}/' ${CONF}`);
  await site.follow("Start the servers");
}

/** Prints what the clients saw. Fails if one does not recover, or an acknowledged file is wrong. */
async function whileWriting(
  title: string,
  fault: (excuseLaterWrites: () => void) => Promise<unknown>,
): Promise<void> {
  trials += 1;
  const mark = site.cluster.events.mark();
  const writers = await Promise.all([1, 2, 3].map((at) => startWriter(clients, `${trials}-${at}`)));
  const stuck = async () => (await Promise.all(writers.map((one) => one.progress()))).join("");
  let required: readonly string[] | undefined;
  const excuseLaterWrites = (): void => {
    required = writers.flatMap((one) => acknowledged(one.writes));
  };
  try {
    expect(await stuck()).toBe("");
    await fault(excuseLaterWrites);
    await healthy();
    if (required === undefined) expect.soft(await stuck()).toBe("");
  } finally {
    for (const writer of writers) writer.stop();
  }
  const writes = writers.flatMap((writer) => writer.writes);
  const names = acknowledged(writes);
  const damaged = await readBack(clients, names);
  intact.push(...names.filter((name) => !damaged.some((line) => line.startsWith(`${name}:`))));
  const starts = site.cluster.events.find({ after: mark, type: "resource.started" });
  const figures = {
    acknowledged: names.length,
    damaged,
    errors: [...new Set(writes.map(({ outcome }) => outcome))].filter((one) => one !== "ok"),
    failed: writes.length - names.length,
    pauses: writers.map((one) => Math.max(...one.writes.map(({ seconds }) => seconds))),
    restarts: starts.filter(({ resource }) => resource?.endsWith("_daemon")).length,
    load: loadavg()[0],
  };
  console.log(`${title}: ${JSON.stringify(figures)}`);
  expect
    .soft(damaged.filter((line) => (required ?? names).includes(line.split(":")[0]!)))
    .toEqual([]);
}

/** Undoes what a fault, or a failed case, has left behind. */
async function repair(): Promise<void> {
  for (const lun of site.luns) lun.setDead(false);
  await untilBooted();
  const { nodes, failedOperations } = await site.cluster.status();
  const run = await site.cluster.client("node1").getRun();
  if (run?.state === "halted" || run?.state === "running")
    await quorate(`${run.kind === "drill" ? "drill" : "rolling"} abort`);
  for (const { name } of nodes.filter(({ standby }) => standby))
    await quorate(`node online ${name}`);
  if (failedOperations.length > 0) await quorate("resource cleanup");
  await healthy();
}

async function untilBooted(): Promise<void> {
  for (const node of NODES) await site.setOutlet(node, true);
  await Promise.all(NODES.map((node) => site.cluster.machine(node).powerOn()));
  const online = async () => (await site.cluster.status()).nodes.filter((node) => node.online);
  await expect.poll(online, SLOWLY).toHaveLength(NODES.length);
}

async function healthy(): Promise<void> {
  await untilBooted();
  await quorate("wait healthy --timeout 3min");
}

async function cutPower(server: number): Promise<void> {
  const node = await holder(server);
  await untilRestart(server, () => site.setOutlet(node, false));
}

async function untilRestart(server: number, cause: () => Promise<unknown>): Promise<void> {
  const { events } = site.cluster;
  const start = {
    after: events.mark(),
    type: "resource.started",
    resource: `server${server}_daemon`,
  };
  await cause();
  await expect.poll(() => events.find(start), SLOWLY).not.toEqual([]);
}

async function whileStopped(server: number, work: () => Promise<unknown>): Promise<void> {
  await quorate(`resource disable server${server}`);
  await idle();
  await work();
  await quorate(`resource set-meta server${server} target-role Started`);
}

async function holder(server: number): Promise<string> {
  const { resources } = await site.cluster.status();
  return resources.find(({ id }) => id === `server${server}`)!.nodes.join();
}

async function failedStarts(id: string): Promise<readonly unknown[]> {
  const { failedOperations } = await site.cluster.status();
  return failedOperations.filter(({ resource, task }) => resource === id && task === "start");
}

const holders = () => Promise.all(HOMES.map((_, server) => holder(server)));
const conditions = async () => (await site.cluster.status()).conditions?.map(({ kind }) => kind);
const switchedOff = () => site.switchedOff.slice(offMark);
const on = (node: string, command: string) => site.cluster.machine(node).must(command);
const onAll = (command: string) => Promise.all(NODES.map((node) => on(node, command)));
const quorate = (line: string) => on("node1", `quorate ${line}`);
const idle = () => quorate("crm crm_resource --wait");
