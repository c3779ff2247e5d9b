/** The four machines, their BMCs and the pools of docs/recipes/lustre.md. */
import { copyFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { findDebianProgram } from "@quorate/fixtures/debian-programs";
import { startIpmiSim } from "@quorate/fixtures/ipmi-sim";
import { BRIDGE, ip } from "../../testbed/bridge.ts";
import type { Cleanups } from "../../testbed/cleanups.ts";
import { machinesOf } from "../../testbed/guide-steps.ts";
import { makePageReader, sectionsOf } from "../docs-page-runner.ts";
import { images } from "../machines/images.ts";
import type { SystemdMachine } from "../machines/machine.ts";
import { type ObservedCluster, observe } from "../machines/observed-cluster.ts";
import { LAYER } from "../machines/overlay.ts";
import { makeSystemdMachines } from "../machines/systemd-machines.ts";
import { type Lun, makeLun } from "../pvfs2/luns.ts";

export interface RecipeSite {
  readonly cluster: ObservedCluster;
  /** The machines that their BMCs have switched off, in order. */
  readonly switchedOff: readonly string[];
  /** Types the sections of the recipe that have these titles. */
  follow(...titles: readonly string[]): Promise<void>;
}

/** The dataset of node1, node2 and so on. */
const DATASETS = ["mgs/mgt", "mdt0/mdt", "ost0/ost", "ost1/ost"];
const FAKE_AGENT = join(import.meta.dirname, "fake-lustre-agent.sh");
const FAKE_LNET_AGENT = join(import.meta.dirname, "fake-lnet-agent.sh");
/** zfs-fuse cannot suspend a pool. */
const ZPOOL_WRAPPER = `#!/bin/sh
case "$*" in
  *"-o health"*) [ ! -e /run/suspended ] || exec echo SUSPENDED ;;
  import) [ ! -e /etc/refuse-scans ] || exit 1 ;;
esac
exec /usr/sbin/zpool.real "$@"
`;
const FAKE_LCTL = `#!/bin/sh
if [ -e /run/recovering ]; then echo "status: RECOVERING"; else echo "status: COMPLETE"; fi
`;
/** Debian's unit raises resource limits, which a machine in a namespace may not be able to. */
const ZFS_UNIT = `[Unit]
DefaultDependencies=no
After=systemd-tmpfiles-setup.service
Before=sysinit.target
[Service]
ExecStart=/sbin/zfs-fuse --no-daemon --no-kstat-mount
ExecStartPost=/bin/sh -c 'until zpool list; do sleep 0.2; done'
[Install]
WantedBy=sysinit.target
`;

export async function startRecipeSite(cleanups: Cleanups): Promise<RecipeSite> {
  const extraLayer = join(images()!.storage, LAYER);
  const cluster = observe(await makeSystemdMachines({ machines: 4, extraLayer }));
  const machines = [...cluster.machines.values()];
  cleanups.push(() => cluster.close());
  const luns = machines.map((_, at) => makeLun(cluster.dir, at));
  cleanups.push(...luns.map((lun) => () => lun.remove()));
  const program = await findDebianProgram({ package: "openipmi", name: "ipmi_sim" });
  if (program === null) throw new Error("ipmi_sim is needed: apt install openipmi");
  const switchedOff: string[] = [];
  for (const [at, machine] of machines.entries()) {
    await machine.powerOn();
    await installStorage(machine, at < 2 ? luns.slice(0, 2) : luns.slice(2));
    const [pool] = DATASETS[at]!.split("/");
    await machine.must(`zpool create -m none ${pool} ${luns[at]!.device} &&
      zfs create -o canmount=noauto ${DATASETS[at]} && zpool export ${pool}`);
    await setBmcReachable(machine.name, true);
    const bmc = await startIpmiSim({
      program,
      dir: join(cluster.dir, `${machine.name}.bmc`),
      address: bmcAddress(machine.name),
      port: 623,
      user: "admin",
      password: "secret",
      onPower(isOn) {
        if (isOn) return machine.powerOn().catch(() => undefined);
        switchedOff.push(machine.name);
        return machine.powerCut();
      },
    });
    cleanups.push(() => bmc.close());
  }
  const reader = makePageReader(cluster.machines);
  const sections = sectionsOf("docs/recipes/lustre.md");
  async function follow(...titles: readonly string[]): Promise<void> {
    for (const step of titles.flatMap(
      (title) => sections.find((one) => one.title === title)!.steps,
    )) {
      if (step.kind === "command") await reader.run(step.on, adapted(step.command), step.want);
      if (step.kind === "crash") await cluster.machine(step.node).powerCut();
      if (step.kind === "file")
        for (const { root } of machinesOf(step, machines))
          writeFileSync(join(root, step.path), adapted(step.text));
    }
  }
  return { cluster, switchedOff, follow };
}

/** Shortens the rolling run, and allows for how OpenIPMI's simulator opens a session. */
function adapted(text: string): string {
  return text
    .replace("LAN_2_0", "LAN_2_0\nworkaround-flags opensesspriv")
    .replace("--detach", "--detach --settle 1s");
}

export function setBmcReachable(node: string, isReachable: boolean): Promise<void> {
  return ip("addr", isReachable ? "add" : "del", `${bmcAddress(node)}/24`, "dev", BRIDGE);
}

function bmcAddress(node: string): string {
  return `10.77.0.20${node.at(-1)}`;
}

async function installStorage(machine: SystemdMachine, luns: readonly Lun[]): Promise<void> {
  const { root } = machine;
  const devices = ["c /dev/fuse 600 - - - 10:229\n", ...luns.map((lun) => lun.deviceFiles)];
  writeFileSync(join(root, "etc/tmpfiles.d/storage.conf"), devices.join(""));
  writeFileSync(join(root, "etc/systemd/system/zfs.service"), ZFS_UNIT);
  writeFileSync(join(root, "usr/sbin/lctl"), FAKE_LCTL, { mode: 0o755 });
  await machine.must("mkdir /usr/lib/ocf/resource.d/lustre");
  copyFileSync(FAKE_AGENT, join(root, "usr/lib/ocf/resource.d/lustre/Lustre"));
  copyFileSync(FAKE_LNET_AGENT, join(root, "usr/lib/ocf/resource.d/lustre/healthLNET"));
  await machine.must("mv /usr/sbin/zpool /usr/sbin/zpool.real");
  writeFileSync(join(root, "usr/sbin/zpool"), ZPOOL_WRAPPER, { mode: 0o755 });
  await machine.must("systemd-tmpfiles --create storage.conf && systemctl enable --now zfs");
}
