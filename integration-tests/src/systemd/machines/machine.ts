/**
 * A Debian machine of its own: systemd is its first process, and it has a power supply that can be
 * cut.
 */
import { rmSync, symlinkSync } from "node:fs";
import { join } from "node:path";
import { until } from "../../testbed/until.ts";
import { type Host, makeDisk } from "./disk.ts";
import { type PowerSupplyOptions, makePowerSupply } from "./power-supply.ts";
import { type Result, runInside } from "./shell.ts";

const COMMAND_MS = 5 * 60_000;
/** Services that stop in good order take their time. */
const BOOT_WAIT = { timeoutMs: 12 * 60_000 };

/** Its address may change. */
export interface Movable {
  readonly name: string;
  address: string;
}

export interface SystemdMachine extends Host {
  /** Its file system as seen from here, while it is on. */
  readonly root: string;
  isOn(): boolean;
  /** How often it was started. */
  boots(): number;
  /** Resolves when its systemd takes commands; services may still be starting. */
  powerOn(): Promise<void>;
  /** Everything on it ends at once. */
  powerCut(): Promise<void>;
  /** Freezes all its processes during `work`. Its clocks go on. A power cut ends the pause. */
  pauseDuring(work: () => Promise<void>): Promise<void>;
  /** Its data disk completes no write during `work`. A power cut ends the stall. */
  stallDiskDuring(work: () => Promise<void>): Promise<void>;
  /** Types `reboot`. Resolves when it is back. */
  reboot(): Promise<void>;
  /** Types `poweroff`. Resolves when it is off. */
  shutDown(): Promise<void>;
  /** Types a command into a shell of root. */
  run(command: string, limitMs?: number): Promise<Result>;
  /** The same, for what must succeed. Gives what it prints. */
  must(command: string, limitMs?: number): Promise<string>;
  /** Tells the test, after an administrator has changed the address on the machine. */
  hasMoved(address: string): void;
  /** A new disk, as installed, without its keys and data. The machine must be off. */
  replaceDisk(): Promise<void>;
  /**
   * Copies /var/lib/quorate as a backup does, in a moment in which nothing is written. Gives its
   * name.
   */
  saveDataDir(): Promise<string>;
  /** The machine must be off. */
  restoreDataDir(backup: string): Promise<void>;
  /** Takes it away for good. */
  remove(): Promise<void>;
}

export interface MachineOptions extends PowerSupplyOptions {
  /** One of `hosts`. */
  readonly host: Movable;
  readonly diskMb: number;
  readonly hasDataDisk: boolean;
  /** All machines, for /etc/hosts. */
  readonly hosts: readonly Host[];
}

export async function makeMachine(options: MachineOptions): Promise<SystemdMachine> {
  const { host, dir, hosts, diskMb, hasDataDisk } = options;
  const { name } = host;
  const disk = await makeDisk({ host, hosts, path: join(dir, name), sizeMb: diskMb, hasDataDisk });
  const supply = makePowerSupply(options, disk);
  const root = join(dir, `${name}.root`);
  let backups = 0;
  const run = (command: string, limitMs = COMMAND_MS): Promise<Result> => {
    const pid = supply.pid();
    if (pid === null) return Promise.resolve({ code: 1, stdout: "", stderr: `${name} is off` });
    return runInside(pid, command, limitMs);
  };
  const isUp = async (): Promise<boolean> =>
    supply.pid() !== null && (await run("systemctl is-active --quiet basic.target")).code === 0;
  const up = async (boot: number): Promise<void> => {
    await until(`${name} to boot`, async () => supply.boots() >= boot && (await isUp()), BOOT_WAIT);
    rmSync(root, { force: true });
    symlinkSync(`/proc/${supply.pid()}/root`, root);
  };
  const mustBeOff = (): void => {
    if (supply.isOn()) throw new Error(`${name} is on`);
  };
  return {
    name,
    get address() {
      return host.address;
    },
    root,
    isOn: () => supply.isOn(),
    boots: () => supply.boots(),
    async powerOn() {
      const boot = supply.boots() + (supply.isOn() ? 0 : 1);
      supply.on();
      await up(boot);
    },
    powerCut: () => supply.cut(),
    pauseDuring: (work) => supply.holdStill(work),
    async stallDiskDuring(work) {
      const dataDisk = disk.dataDisk();
      if (dataDisk === null) throw new Error(`${name} has no data disk: use the option dataDisks`);
      await dataDisk.freeze();
      try {
        await work();
      } finally {
        await dataDisk.thaw();
      }
    },
    async reboot() {
      const boot = supply.boots() + 1;
      await run("systemctl reboot");
      await up(boot);
    },
    async shutDown() {
      await run("systemctl poweroff");
      await until(`${name} to shut down`, () => !supply.isOn(), BOOT_WAIT);
    },
    run,
    async must(command, limitMs) {
      const { code, stdout, stderr } = await run(command, limitMs);
      if (code === 0) return stdout;
      throw new Error(`${name}: ${command}: exit code ${code}\n${stdout}${stderr}`);
    },
    hasMoved(address) {
      host.address = address;
    },
    async replaceDisk() {
      mustBeOff();
      await disk.replace();
    },
    async saveDataDir() {
      backups += 1;
      const backup = join(dir, `${name}.backup${backups}`);
      await supply.holdStill(() => disk.saveData(backup));
      return backup;
    },
    async restoreDataDir(backup) {
      mustBeOff();
      await disk.restoreData(backup);
    },
    async remove() {
      await supply.cut();
      supply.remove();
      await disk.remove();
    },
  };
}
