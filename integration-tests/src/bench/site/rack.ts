/** Five machines with the targets' agent. The targets are observed without asking the cluster. */
import { copyFileSync, existsSync, mkdirSync, readdirSync } from "node:fs";
import { join } from "node:path";
import type { SystemdMachine } from "../../systemd/machines/machine.ts";
import { type FenceDevices, bootMachines } from "../failover/fence-devices.ts";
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
  const { rack, machines, devices } = await bootMachines(NODES);
  for (const { root } of machines) {
    const provider = join(root, "usr/lib/ocf/resource.d/bench");
    mkdirSync(provider, { recursive: true });
    copyFileSync(join(import.meta.dirname, "target-agent.sh"), join(provider, "Target"));
  }
  return { dir: rack.dir, machines, devices, running: () => machines.flatMap(runningOn) };
}

function runningOn(machine: SystemdMachine): readonly string[] {
  const dir = join(machine.root, "run/targets");
  return machine.isOn() && existsSync(dir) ? readdirSync(dir) : [];
}
