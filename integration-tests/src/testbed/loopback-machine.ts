/**
 * A test machine that needs no root: processes on an address in 127.0.0.0/8. A power cut sends
 * SIGKILL to all its processes.
 */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { addressBook, directoryDisk, mountPoint } from "./agents.ts";
import type { TestNode } from "./cluster-addresses-and-paths.ts";
import { type Machine, type ProgramName, type MachineEnvironment, programsOf } from "./machine.ts";
import { beginBoot } from "./node-files.ts";
import { cutPower } from "./machine-processes.ts";
import { type Daemon, startDaemon } from "./processes.ts";

export function loopbackMachine(place: TestNode, options: MachineEnvironment): Machine {
  const daemons = new Map<ProgramName, Daemon>();
  let on = false;
  const start = (name: ProgramName): void => {
    const program = programsOf(place, options.programs).find(
      (candidate) => candidate.name === name,
    );
    if (program === undefined)
      throw new Error(`${place.name} has no program ${name} in this layout`);
    daemons.set(name, startDaemon(program));
  };
  return {
    place,
    powerOn() {
      if (on || !options.hasPower()) return Promise.resolve();
      beginBoot(place);
      for (const { name } of programsOf(place, options.programs)) start(name);
      on = true;
      return Promise.resolve();
    },
    async powerOff() {
      if (!on) return;
      on = false;
      await cutPower(place.dir); // killing the processes also releases their address and disk locks
      await Promise.all([...daemons.values()].map(({ exited }) => exited));
      daemons.clear();
    },
    isOn: () => on,
    async killProgram(name) {
      const daemon = daemons.get(name);
      daemon?.signal("SIGKILL");
      await daemon?.exited;
    },
    async stopProgram(name) {
      const daemon = daemons.get(name);
      daemon?.signal("SIGTERM");
      await daemon?.exited;
    },
    isRunning: (name) => daemons.get(name)?.isRunning() ?? false,
    startProgram: start,
    signalProgram: (name, signal) => daemons.get(name)?.signal(signal),
    disconnect: () =>
      Promise.reject(new Error("machines on the loopback network cannot be disconnected")),
    reconnect: () =>
      Promise.reject(new Error("machines on the loopback network cannot be disconnected")),
    addCard: () => Promise.reject(new Error("machines on the loopback network have no cards")),
    setPacketLoss: () =>
      Promise.reject(new Error("machines on the loopback network have no cable")),
    run: () =>
      Promise.reject(new Error("machines on the loopback network have no shell of their own")),
    holdings() {
      const { virtualAddresses } = options.layout;
      return {
        addresses: virtualAddresses.filter((address) =>
          holdsLock(place, join(addressBook(options.layout), `address-${address}`)),
        ),
        mounts: virtualAddresses.flatMap((_, group) =>
          holdsLock(place, `${directoryDisk(options.layout, group)}.mounted`)
            ? [mountPoint(options.layout, group)]
            : [],
        ),
      };
    },
  };
}

/** True if the node holds a lock of the demo's agents (deploy/ocf/lib/held-lock.sh). */
function holdsLock({ name }: TestNode, file: string): boolean {
  try {
    const [owner = "", pid = ""] = readFileSync(file, "latin1").trim().split(" ");
    if (owner.split("/")[0] !== name) return false;
    return readFileSync(`/proc/${pid}/cmdline`, "latin1").startsWith("sleep");
  } catch {
    return false;
  }
}
