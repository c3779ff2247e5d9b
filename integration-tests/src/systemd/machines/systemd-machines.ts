/**
 * Creates realistic Debian machines, each with systemd, a network interface, a disk and a power
 * supply. Also creates a power switch and a shared disk. All of these disappear when this process
 * exits, even if it is killed.
 */
import { execFileSync } from "node:child_process";
import { chmodSync, copyFileSync, mkdirSync, mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { basename, dirname, join } from "node:path";
import { type Cleanups, runCleanups } from "../../testbed/cleanups.ts";
import { type Images, images, serverLayers } from "./images.ts";
import { type SystemdMachine, type MovableHost, makeMachine } from "./machine.ts";
import { TEST_ADDRESS, makeLan, removeLan } from "./network.ts";
import { type PowerSwitch, startPowerSwitch } from "./power-switch.ts";
import { makeSharedDisk } from "./shared-disk.ts";

const DISK_MB = 1_500;
/** The path of the power switch's fence agent on every machine. */
const FENCE_AGENT = "usr/sbin/fence_test_power";
const FENCE_AGENT_SOURCE = join(import.meta.dirname, "fence-agent.pl");

/**
 * False if this host cannot run test machines. In that case run-tests.ts has printed the reason.
 */
export const HAS_MACHINES: boolean = images() !== null;

export interface SystemdMachinesOptions {
  readonly machines: number;
  /**
   * How Quorate is provided: `installed` (the default), or as a package file in /root of a fresh
   * Debian, or not at all.
   */
  readonly quorate?: "installed" | "npm package" | "Debian package" | "RPM" | "none";
  /** The root directory of another Debian than the default one. */
  readonly base?: string;
  /** If true, databases and file servers are installed. Default: false. */
  readonly servers?: boolean;
  /** The path of a further layer, which lies directly below Quorate's. */
  readonly extraLayer?: string;
  /** Default: 1500. */
  readonly diskMb?: number;
  /** Gives each machine a separate disk for /var/lib/quorate. Default: false. */
  readonly dataDisks?: boolean;
}

export interface SystemdMachines {
  /** A working directory for the test's files. */
  readonly dir: string;
  /** node1, node2, ... with the addresses 10.77.0.1, 10.77.0.2, ... All are off at first. */
  readonly machines: ReadonlyMap<string, SystemdMachine>;
  readonly power: PowerSwitch;
  machine(name: string): SystemdMachine;
  /** Powers off and removes all machines. */
  close(): Promise<void>;
}

export async function makeSystemdMachines(
  options: SystemdMachinesOptions,
): Promise<SystemdMachines> {
  const made = images();
  if (made === null) throw new Error("this host cannot run test machines");
  const dir = mkdtempSync(join(process.env["QUORATE_TEST_DIR"] ?? tmpdir(), "machines-"));
  const cleanups: Cleanups = [];
  const close = (): Promise<void> => runCleanups(cleanups);
  try {
    cleanups.push(() => rmSync(dir, { recursive: true, force: true }));
    await makeLan();
    cleanups.push(removeLan);
    const { quorate = "installed" } = options;
    const layer = mountLayer(dir, made, quorate);
    const base = options.base ?? (quorate === "installed" ? made.debian : made.bare);
    const extra = options.extraLayer === undefined ? [] : [options.extraLayer];
    cleanups.push(() => void execFileSync("umount", ["--lazy", layer]));
    const sharedDisk = makeSharedDisk(dir);
    cleanups.push(() => sharedDisk.remove());
    const hosts = Array.from({ length: options.machines }, (_, index) => hostAt(index + 1));
    const machines = new Map<string, SystemdMachine>();
    for (const host of hosts) {
      const machine = await makeMachine({
        host,
        dir,
        hosts,
        layers: [layer, ...extra, ...(options.servers === true ? serverLayers(made) : [base])],
        sharedDisk: sharedDisk.device,
        diskMb: options.diskMb ?? DISK_MB,
        hasDataDisk: options.dataDisks ?? false,
      });
      machines.set(host.name, machine);
      cleanups.push(() => machine.remove());
    }
    const power = await startPowerSwitch(machines);
    cleanups.push(() => power.close());
    return { dir, machines, power, machine: (name) => find(machines, name), close };
  } catch (error) {
    await close();
    throw error;
  }
}

function hostAt(number: number): MovableHost {
  const network = TEST_ADDRESS.replace(/\d+$/, "");
  return { name: `node${number}`, address: `${network}${number}` };
}

function find(machines: ReadonlyMap<string, SystemdMachine>, name: string): SystemdMachine {
  const found = machines.get(name);
  if (found === undefined) throw new Error(`no machine ${name}`);
  return found;
}

/**
 * Mounts the file system layer that contains Quorate and the fence agent. All machines share this
 * layer on top of the Debian image.
 */
function mountLayer(dir: string, made: Images, quorate: SystemdMachinesOptions["quorate"]): string {
  const layer = join(dir, "installed");
  const home = join(layer, "root");
  mkdirSync(layer);
  execFileSync("mount", ["-t", "tmpfs", "-o", "mode=0755", "tmpfs", layer]);
  if (quorate === "Debian package" || quorate === "RPM") {
    const file = quorate === "RPM" ? (made.rpms[0] ?? "") : made.debianPackage;
    mkdirSync(home, { mode: 0o700 });
    copyFileSync(file, join(home, basename(file)));
  } else if (quorate !== "none") {
    // /root includes npm's cache, because the machines have no internet access
    const part = quorate === "npm package" ? ["./root"] : [];
    const from = ["--extract", "--xattrs", "--xattrs-include=*", "--file", made.installed];
    execFileSync("tar", [...from, "--directory", layer, ...part]);
  }
  installFenceAgent(layer);
  return layer;
}

/** Installs the fence agent of the power switch below the directory `root`. */
export function installFenceAgent(root: string): void {
  mkdirSync(join(root, dirname(FENCE_AGENT)), { recursive: true });
  copyFileSync(FENCE_AGENT_SOURCE, join(root, FENCE_AGENT));
  chmodSync(join(root, FENCE_AGENT), 0o755);
}
