/** Five machines with the targets' agent. The targets are observed without asking the cluster. */
import { copyFileSync, existsSync, mkdirSync, readdirSync } from "node:fs";
import { join } from "node:path";
import { images } from "../../systemd/machines/images.ts";
import type { SystemdMachine } from "../../systemd/machines/machine.ts";
import { LAYER } from "../../systemd/machines/overlay.ts";
import { makeSystemdMachines } from "../../systemd/machines/systemd-machines.ts";
import { type FenceDevices, startFenceDevices } from "../failover/fence-devices.ts";
import { NODES } from "./plan.ts";

export interface Rack {
  readonly dir: string;
  readonly machines: readonly SystemdMachine[];
  readonly devices: FenceDevices;
  /** Returns the ids of the targets that run, once for each copy. */
  running(): readonly string[];
}

/** The machines run until the process exits. */
export async function startRack(): Promise<Rack> {
  const extraLayer = join(images()?.pacemaker ?? "", LAYER);
  const made = await makeSystemdMachines({ machines: NODES, extraLayer, dataDisks: true });
  const machines = [...made.machines.values()];
  const devices = await startFenceDevices(machines, "fence_redfish");
  await devices.restorePower();
  for (const { root } of machines) {
    const provider = join(root, "usr/lib/ocf/resource.d/bench");
    mkdirSync(provider, { recursive: true });
    copyFileSync(join(import.meta.dirname, "target-agent.sh"), join(provider, "Target"));
  }
  return { dir: made.dir, machines, devices, running: () => machines.flatMap(runningOn) };
}

function runningOn(machine: SystemdMachine): readonly string[] {
  const dir = join(machine.root, "run/targets");
  return machine.isOn() && existsSync(dir) ? readdirSync(dir) : [];
}
