/**
 * Debian machines as users have them: systemd, a network card, a disk and a power supply each, a
 * power switch, and a disk that all see. They are gone with the process that made them, however it
 * ends.
 */
import { execFileSync } from "node:child_process";
import { chmodSync, copyFileSync, mkdirSync, mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { basename, dirname, join } from "node:path";
import { type Cleanups, runCleanups } from "../../testbed/cleanups.ts";
import { type Images, images, serverLayers } from "./images.ts";
import { type SystemdMachine, type Movable, makeMachine } from "./machine.ts";
import { TEST_ADDRESS, makeLan, removeLan } from "./network.ts";
import { type PowerSwitch, startPowerSwitch } from "./power-switch.ts";
import { makeSharedDisk } from "./shared-disk.ts";

const DISK_MB = 1_500;
/** Of the power switch, on all machines. */
const FENCE_AGENT = "usr/sbin/fence_test_power";
const FENCE_AGENT_SOURCE = join(import.meta.dirname, "fence-agent.pl");

/** False where this machine cannot make others; then the runner has said why. */
export const HAS_MACHINES: boolean = images() !== null;

export interface SystemdMachinesOptions {
  readonly machines: number;
  /** A Debian on which nothing was installed has that package in /root. Default: `installed`. */
  readonly quorate?: "installed" | "npm package" | "Debian package";
  /** With databases and file servers. Default: false. */
  readonly servers?: boolean;
  /** Default: 1500. */
  readonly diskMb?: number;
  /** Gives each machine a separate disk for /var/lib/quorate. Default: false. */
  readonly dataDisks?: boolean;
}

export interface SystemdMachines {
  /** Work folder, for files of the test. */
  readonly dir: string;
  /** node1, node2, ... with the addresses 10.77.0.1, 10.77.0.2, ... They are off. */
  readonly machines: ReadonlyMap<string, SystemdMachine>;
  readonly power: PowerSwitch;
  machine(name: string): SystemdMachine;
  /** Ends and removes everything. */
  close(): Promise<void>;
}

export async function makeSystemdMachines(
  options: SystemdMachinesOptions,
): Promise<SystemdMachines> {
  const made = images();
  if (made === null) throw new Error("this machine cannot make others");
  const dir = mkdtempSync(join(process.env["QUORATE_TEST_DIR"] ?? tmpdir(), "machines-"));
  const cleanups: Cleanups = [];
  const close = (): Promise<void> => runCleanups(cleanups);
  try {
    cleanups.push(() => rmSync(dir, { recursive: true, force: true }));
    await makeLan();
    cleanups.push(removeLan);
    const { quorate = "installed" } = options;
    const layer = mountLayer(dir, made, quorate);
    const base = quorate === "installed" ? made.debian : made.bare;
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
        layers: [layer, ...(options.servers === true ? serverLayers(made) : [base])],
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

function hostAt(number: number): Movable {
  const network = TEST_ADDRESS.replace(/\d+$/, "");
  return { name: `node${number}`, address: `${network}${number}` };
}

function find(machines: ReadonlyMap<string, SystemdMachine>, name: string): SystemdMachine {
  const found = machines.get(name);
  if (found === undefined) throw new Error(`no machine ${name}`);
  return found;
}

/** What all machines have beside Debian's files. */
function mountLayer(dir: string, made: Images, quorate: SystemdMachinesOptions["quorate"]): string {
  const layer = join(dir, "installed");
  const home = join(layer, "root");
  mkdirSync(layer);
  execFileSync("mount", ["-t", "tmpfs", "-o", "mode=0755", "tmpfs", layer]);
  if (quorate === "Debian package") {
    mkdirSync(home, { mode: 0o700 });
    copyFileSync(made.debianPackage, join(home, basename(made.debianPackage)));
  } else {
    // With what npm downloaded, as machines have no way out
    const part = quorate === "npm package" ? ["./root"] : [];
    const from = ["--extract", "--xattrs", "--xattrs-include=*", "--file", made.installed];
    execFileSync("tar", [...from, "--directory", layer, ...part]);
  }
  mkdirSync(join(layer, dirname(FENCE_AGENT)), { recursive: true });
  copyFileSync(FENCE_AGENT_SOURCE, join(layer, FENCE_AGENT));
  chmodSync(join(layer, FENCE_AGENT), 0o755);
  return layer;
}
