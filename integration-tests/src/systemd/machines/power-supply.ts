/**
 * The power supply of a test machine. Starts the machine's init process, starts init again after a
 * reboot, and kills all of the machine's processes at a power cut.
 */
import { type ChildProcess, spawn } from "node:child_process";
import { openSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { firstChild } from "../../testbed/processes.ts";
import { makeControlGroup } from "./control-group.ts";
import type { Disk, Host } from "./disk.ts";
import { plugIntoLan } from "./network.ts";

const FIRST_PROCESS = join(import.meta.dirname, "first-process.sh");
const NAMESPACES = ["--mount", "--propagation", "private", "--pid", "--net", "--uts", "--ipc"];
/** The signal with which the kernel ends a PID namespace's init after a reboot request. */
const REBOOT = "SIGHUP";
const FIRMWARE_MS = 1_000;
const POLL_MS = 10;

export interface PowerSupplyOptions {
  readonly host: Pick<Host, "name">;
  /** The working directory of the machines. */
  readonly dir: string;
  /** The layers of the machine's disk, topmost first. */
  readonly layers: readonly string[];
  readonly sharedDisk: string;
}

export interface PowerSupply {
  isOn(): boolean;
  boots(): number;
  /** Returns the pid of the machine's init process, or null if there is none. */
  pid(): number | null;
  on(): void;
  cut(): Promise<void>;
  /** Freezes the machine during `work`. A power cut ends the freeze. */
  freezeDuring(work: () => Promise<void>): Promise<void>;
  remove(): void;
}

export function makePowerSupply(options: PowerSupplyOptions, disk: Disk): PowerSupply {
  const { dir, layers, sharedDisk } = options;
  const { name } = options.host;
  const group = makeControlGroup(name);
  const log = openSync(join(dir, `${name}.log`), "a");
  const env = {
    PATH: process.env["PATH"],
    NAME: name,
    LOWER: layers.join(":"),
    DISK: disk.path,
    GROUP: group.path,
    SHARED_DISK: sharedDisk,
    DATA_DISK: disk.dataDisk()?.path ?? "",
  };
  const freeze = join(group.path, "cgroup.freeze");
  let powered = false;
  let boots = 0;
  let pid: number | null = null;
  let parent: ChildProcess | null = null;
  let running: Promise<void> = Promise.resolve();

  const boot = async (): Promise<NodeJS.Signals | null> => {
    boots += 1;
    const command = [...NAMESPACES, "--fork", "--kill-child=SIGKILL", "--", FIRST_PROCESS];
    const child = spawn("unshare", command, { env, stdio: ["ignore", log, log] });
    parent = child;
    const ended = new Promise<NodeJS.Signals | null>((resolve) => {
      child.once("error", () => resolve(null));
      child.once("exit", (_code, signal) => resolve(signal));
    });
    const first = await childOf(child);
    if (first !== null) {
      await plugIntoLan(name, first).catch(() => undefined); // the power may already be cut
      pid = first;
    }
    const signal = await ended;
    pid = null;
    await group.kill();
    return signal;
  };
  const supply = async (): Promise<void> => {
    while (powered && (await boot()) === REBOOT) await sleep(FIRMWARE_MS);
    powered = false;
  };
  return {
    isOn: () => powered,
    boots: () => boots,
    pid: () => pid,
    on() {
      if (powered) return;
      powered = true;
      running = running.then(supply);
    },
    async cut() {
      powered = false;
      parent?.kill("SIGKILL"); // early in the boot, the machine is not in its cgroup yet
      // Thaw the disk while killing, because a process that is blocked on a frozen disk cannot exit
      await Promise.all([group.kill(), disk.dataDisk()?.thaw()]);
      writeFileSync(freeze, "0");
      await running;
    },
    async freezeDuring(work) {
      writeFileSync(freeze, "1");
      try {
        await work();
      } finally {
        writeFileSync(freeze, "0");
      }
    },
    remove: () => group.remove(),
  };
}

/** Waits for the child of `unshare --fork`. Returns null if `unshare` exits first. */
async function childOf(parent: ChildProcess): Promise<number | null> {
  while (parent.pid !== undefined && parent.exitCode === null && parent.signalCode === null) {
    const child = firstChild(parent.pid);
    if (child !== null) return child;
    await sleep(POLL_MS);
  }
  return null;
}
