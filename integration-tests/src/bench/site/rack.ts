/** Five machines with the targets' agent. The targets are observed without asking the cluster. */
import { spawnSync } from "node:child_process";
import { copyFileSync, existsSync, mkdirSync, readFileSync, readdirSync } from "node:fs";
import { join } from "node:path";
import { currentGroupOfRun } from "../../systemd/machines/control-group.ts";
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

export function runningOn(machine: SystemdMachine): readonly string[] {
  const dir = join(machine.root, "run/targets");
  return machine.isOn() && existsSync(dir) ? readdirSync(dir) : [];
}

/** Confines the machines' processes, and this one, from which machines that boot later inherit. */
export function confineToOneCore(): void {
  const status = readFileSync("/proc/self/status", "latin1");
  const core = /^Cpus_allowed_list:\s*(\d+)/m.exec(status)![1]!;
  const group = currentGroupOfRun();
  const pids = readdirSync(group, { recursive: true, encoding: "utf8" })
    .filter((path) => path.endsWith("/cgroup.procs"))
    .flatMap((path) => readFileSync(join(group, path), "latin1").match(/[1-9]\d*/g) ?? []);
  if (pids.length === 0) throw new Error(`found no process of a machine in ${group}`);
  for (const pid of [String(process.pid), ...pids]) {
    const words = ["--all-tasks", "--pid", "--cpu-list", core, pid];
    const { status: code, stderr } = spawnSync("taskset", words, { encoding: "utf8" });
    if (code !== 0 && existsSync(`/proc/${pid}`))
      throw new Error(`taskset cannot confine process ${pid}: ${stderr}`);
  }
}
