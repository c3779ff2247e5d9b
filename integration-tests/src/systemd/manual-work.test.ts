/** An administrator works by hand on a group with an address, a real disk and nginx. */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import type { EventPosition } from "@quorate/client";
import { afterEach, beforeEach, describe, expect, test } from "vitest";
import { LIMIT_MS, shareCluster } from "./disturbances/shared-cluster.ts";
import type { SystemdMachine } from "./machines/machine.ts";
import { ADDRESS } from "./machines/node-config-files.ts";
import type { ObservedCluster } from "./machines/observed-cluster.ts";
import { PAGE } from "./machines/shared-disk.ts";
import { HAS_MACHINES } from "./machines/systemd-machines.ts";

const DIRECTORY = "/var/www/html";
const MONITOR = "op monitor interval=2s";
const COMMANDS = [
  `quorate resource create address ocf:quorate:IPaddr2 ip=${ADDRESS} cidr_netmask=24`,
  `quorate resource create disk ocf:quorate:Filesystem device=/dev/sdb directory=${DIRECTORY} \
    fstype=ext4`,
  "quorate resource create server nginx",
].map((command) => `${command} ${MONITOR} --group web`);
const IDLE = "quorate crm crm_resource --wait --timeout 2min";
const HEALTHY = "quorate wait healthy --timeout 2min";
/** The agent has the same process name as the server, but not its titles. */
const PROCESS_IDS = "pgrep -f '^nginx: '";
/** Three monitor intervals, in which an unwanted recovery would begin. */
const QUIET_MS = 6_000;
const SAMPLE_MS = 20;
const SOON = { timeout: 90_000, interval: 250 };

const MAINTENANCE: Record<string, (node: string, isOn: boolean) => string> = {
  cluster: (_, isOn) => `quorate property set maintenance-mode=${isOn}`,
  node: (node, isOn) => `quorate node maintenance ${node} ${isOn ? "" : "--off"}`,
  group: (_, isOn) => `quorate resource set-meta web maintenance ${isOn}`,
};

describe.runIf(HAS_MACHINES)("manual work", { timeout: LIMIT_MS }, () => {
  const shared = shareCluster({
    programs: "node",
    commands: [...COMMANDS, "quorate resource set-meta web resource-stickiness 1"],
  });
  let cluster: ObservedCluster;
  let active: SystemdMachine;
  let spare: SystemdMachine;
  let mark: EventPosition;
  let powerMark: number;
  let endMountWatch: () => readonly string[];

  const type = (command: string): Promise<string> => active.must(`${command} && ${IDLE}`);
  const events = (...types: readonly string[]): readonly string[] =>
    cluster.events
      .find({ after: mark })
      .filter((event) => types.includes(event.type))
      .map((event) => `${event.type} ${event.resource} ${event.node}`);
  const changes = () => events("resource.started", "resource.stopped", "resource.failed");
  const isServed = async () => (await spare.run(`curl -sm 2 ${ADDRESS}`)).stdout.includes(PAGE);

  beforeEach(async () => {
    cluster = shared();
    await cluster.machine("node1").must(`quorate resource cleanup && ${IDLE} && ${HEALTHY}`);
    const [node] = await nodesOf(cluster, "disk");
    active = cluster.machine(node!);
    spare = [...cluster.machines.values()].findLast((machine) => machine !== active)!;
    mark = cluster.events.mark();
    powerMark = cluster.power.commands.length;
    endMountWatch = watchMounts(cluster);
  }, LIMIT_MS);

  afterEach(() => {
    expect(endMountWatch(), "simultaneous mounts").toEqual([]);
    expect(cluster.power.commands.slice(powerMark)).toEqual([]);
  });

  test.each(Object.entries(MAINTENANCE))(
    "maintenance of the %s without changes restarts nothing",
    async (_, maintenance) => {
      const processIds = await active.must(PROCESS_IDS);
      await type(maintenance(active.name, true));
      await type(maintenance(active.name, false));
      await sleep(QUIET_MS);
      await active.must(HEALTHY);
      expect(changes()).toEqual([]);
      expect(await active.must(PROCESS_IDS)).toBe(processIds);
    },
  );

  test.each(["cluster", "group"])(
    "a move by hand in maintenance of the %s is adopted, and monitored",
    async (kind) => {
      await type(MAINTENANCE[kind]!(active.name, true));
      await active.must(`set -e
        nginx -s stop
        while ${PROCESS_IDS}; do sleep 0.1; done
        umount ${DIRECTORY}
        ip address del ${ADDRESS}/24 dev eth0`);
      await spare.must(`set -e
        ip address add ${ADDRESS}/24 dev eth0
        mount /dev/sdb ${DIRECTORY}
        nginx`);
      await expect.poll(isServed, SOON).toBe(true);
      const processIds = await spare.must(PROCESS_IDS);

      await type(MAINTENANCE[kind]!(active.name, false));
      await sleep(QUIET_MS);
      expect(events("resource.started", "resource.failed")).toEqual([]);
      expect(changes().filter((line) => line.endsWith(spare.name))).toEqual([]);
      for (const id of ["address", "disk", "server"])
        expect(await nodesOf(cluster, id), id).toEqual([spare.name]);
      expect(await spare.must(PROCESS_IDS)).toBe(processIds);
      expect(mountsOf(cluster)).toEqual([`${spare.name} ${DIRECTORY}`]);
      await active.must(HEALTHY);

      // From the last member to the first, so that a recovery never replaces a monitor under test
      for (const [id, fault] of Object.entries({
        server: "nginx -s stop",
        disk: `umount ${DIRECTORY}`,
        address: `ip address del ${ADDRESS}/24 dev eth0`,
      })) {
        await spare.must(fault);
        await expect.poll(changes, SOON).toContain(`resource.failed ${id} ${spare.name}`);
        await expect.poll(isServed, SOON).toBe(true);
        await active.must(IDLE);
      }
    },
  );

  test("a disk that gets a new directory and a cleanup in maintenance is mounted once", async () => {
    // Without its history the disk would start on the preferred node
    await type("quorate resource set-meta web resource-stickiness 100");
    await type(`quorate constraint location web prefers ${spare.name}=10`);
    await type("quorate property set maintenance-mode=true");
    await type("quorate resource update disk directory=/srv/new");
    await type("quorate resource cleanup disk");
    expect(mountsOf(cluster)).toEqual([`${active.name} ${DIRECTORY}`]);

    await type("quorate property set maintenance-mode=false");
    await expect
      .poll(() => mountsOf(cluster), SOON)
      .toEqual([expect.stringMatching(/ \/srv\/new$/)]);
    await cluster.settled();
    expect(events("resource.failed")).toEqual([]);

    await type(`quorate resource update disk directory=${DIRECTORY}`);
    await type(`quorate constraint delete location-web-${spare.name}-10`);
    await expect.poll(isServed, SOON).toBe(true);
  });

  test("a disk that is remounted by hand on its new directory is adopted", async () => {
    const processIds = await active.must(PROCESS_IDS);
    await type("quorate property set maintenance-mode=true");
    await active.must(`umount ${DIRECTORY} && mkdir -p /srv/new && mount /dev/sdb /srv/new`);
    await type("quorate resource update disk directory=/srv/new");
    await type("quorate resource cleanup disk");
    await type("quorate property set maintenance-mode=false");
    await sleep(QUIET_MS);
    expect(changes()).toEqual([]);
    expect(mountsOf(cluster)).toEqual([`${active.name} /srv/new`]);
    expect(await active.must(PROCESS_IDS)).toBe(processIds);

    await type(`quorate resource update disk directory=${DIRECTORY}`);
    await expect.poll(isServed, SOON).toBe(true);
    expect(mountsOf(cluster)).toEqual([`${active.name} ${DIRECTORY}`]);
  });

  test("a disk that was mounted by hand on another directory starts nowhere", async () => {
    await type("quorate resource disable disk");
    expect(mountsOf(cluster)).toEqual([]);
    await spare.must(`set -e
      mkdir -p /mnt/rescue
      mount /dev/sdb /mnt/rescue
      systemd-run --unit reader --working-directory /mnt/rescue sleep infinity`);

    // The command fails if it waits for the start
    await active.run("quorate resource enable disk");
    const health = async () => (await active.run("quorate health")).stdout.replaceAll(/\s+/g, " ");
    await expect.poll(health, SOON).toContain("/dev/sdb is mounted on /mnt/rescue");
    await active.must(IDLE);
    await sleep(QUIET_MS);
    expect(await health()).toMatch(/\/mnt\/rescue.*quorate resource cleanup disk/);
    expect(await health()).toContain(spare.name);
    expect(events("resource.started")).toEqual([]);
    expect(mountsOf(cluster)).toEqual([`${spare.name} /mnt/rescue`]);

    // A cleanup alone must not release the disk
    await active.run("quorate resource cleanup disk");
    await active.must(IDLE);
    await expect.poll(health, SOON).toContain("/dev/sdb is mounted on /mnt/rescue");
    expect(events("resource.started")).toEqual([]);

    await spare.must("systemctl is-active reader && systemctl stop reader && umount /mnt/rescue");
    await type("quorate resource cleanup disk");
    await expect.poll(isServed, SOON).toBe(true);
    await active.must(HEALTHY);
  });
});

/** Returns the nodes on which a member of the group runs. */
async function nodesOf(cluster: ObservedCluster, id: string): Promise<readonly string[]> {
  const { resources } = await cluster.status();
  return resources.flatMap(({ children }) => children).find((one) => one.id === id)?.nodes ?? [];
}

/** Returns `NODE DIRECTORY` for each mount of the shared disk. */
function mountsOf(cluster: ObservedCluster): readonly string[] {
  return [...cluster.machines.values()]
    .filter((machine) => machine.isOn())
    .flatMap(({ name, root }) =>
      readFileSync(join(root, "proc/1/mounts"), "utf8")
        .split("\n")
        .filter((line) => line.startsWith("/dev/sdb "))
        .map((line) => `${name} ${line.split(" ")[1]}`),
    );
}

/** Samples the mounts until the returned function is called, which lists all simultaneous ones. */
function watchMounts(cluster: ObservedCluster): () => readonly string[] {
  const found = new Set<string>();
  const timer = setInterval(() => {
    const mounts = mountsOf(cluster);
    // The machines are read one by one, so a move can look like two mounts once
    if (mounts.length > 1 && mountsOf(cluster).length > 1) found.add(mounts.join(" and "));
  }, SAMPLE_MS);
  return () => {
    clearInterval(timer);
    return [...found];
  };
}
