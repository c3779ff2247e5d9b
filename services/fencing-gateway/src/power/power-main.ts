/**
 * Entry point of the standalone power commands from the 2007 PVFS2 high-availability guide:
 * `quorate-power NAME ARGUMENTS…`. Exit code 0 means success. The device drivers are loaded lazily,
 * because the STONITH plug-in lists the hosts before each fencing and that must be fast.
 */
import { join } from "node:path";
import { reasonOf } from "@quorate/core";
import { type PowerFile, parsePowerFile } from "@quorate/fencing-gateway";
import { badInputText, isBadInput, readBytes } from "@quorate/runtime/input";
import { OUTLET, type PowerCommand, parsePowerCommand } from "./parse-power-command.ts";
import type { PowerSwitch } from "./power-switch.ts";

const FILE = "power.conf";
const DEFAULT_FILE = `/etc/quorate/${FILE}`;
const EXIT = { done: 0, failed: 1, usage: 64, configuration: 78 } as const;

class Refused extends Error {
  readonly exit: number;

  constructor(message: string, exit: number) {
    super(message);
    this.exit = exit;
  }
}

const [name = "", ...args] = process.argv.slice(2);
process.exitCode = await main().catch((error: unknown) => {
  process.stderr.write(`${reasonOf(error)}\n`);
  return error instanceof Refused ? error.exit : EXIT.failed;
});

async function main(): Promise<number> {
  const order = parsePowerCommand(name, args);
  if (!order.ok) throw new Refused(order.error, EXIT.usage);
  return perform(order.value);
}

async function perform(order: PowerCommand): Promise<number> {
  switch (order.kind) {
    case "switch":
      return useDevices((power) => power.turn(order.device, OUTLET, order.action));
    case "switchNode": {
      const device = (await readPower(order.dir)).deviceOf.get(order.node);
      if (device === undefined) {
        throw new Refused(`no outlet is configured for ${order.node}`, EXIT.failed);
      }
      return useDevices((power) => power.turn(device, order.node, order.action));
    }
    case "status":
      return useDevices(async (power) => {
        const powered = await power.status(order.device, OUTLET);
        process.stdout.write(`${powered === null ? "Unknown" : powered ? "On" : "Off"}\n`);
      });
    case "monitor":
      return useDevices(async (power) => {
        const [changedKey] = await power.monitor([order.device]);
        if (changedKey !== undefined) throw new Refused(changedKey, EXIT.failed);
      });
    case "monitorAll": {
      const { devices } = await readPower(order.dir);
      // This is the STONITH plug-in's monitor. Its failure would take the plug-in out of use
      return useDevices(async (power) => {
        for (const changedKey of await power.monitor(devices))
          process.stderr.write(`warning: ${changedKey}\n`);
      });
    }
    case "hosts": {
      const { deviceOf } = await readPower(order.dir);
      for (const node of deviceOf.keys()) process.stdout.write(`${node}\n`);
      return EXIT.done;
    }
  }
}

async function useDevices(task: (power: PowerSwitch) => Promise<void>): Promise<number> {
  const { createPowerSwitch } = await import("./power-switch.ts");
  const power = createPowerSwitch();
  try {
    await task(power);
    return EXIT.done;
  } finally {
    await power.close();
  }
}

/**
 * Reads the file that maps nodes to outlets. Its path is $QUORATE_POWER_FILE if set, otherwise
 * `power.conf` in the directory given by `--conf-dir`, otherwise the default path.
 */
async function readPower(dir: string | null): Promise<PowerFile> {
  const file = process.env["QUORATE_POWER_FILE"] ?? (dir === null ? DEFAULT_FILE : join(dir, FILE));
  const text = await readBytes(file).then(String, (error: NodeJS.ErrnoException) => {
    if (isBadInput(error)) throw new Refused(badInputText(file, error), EXIT.configuration);
    const why = `${file}: cannot be read (${error.code ?? "error"})`;
    throw new Refused(`${why}; this file maps nodes to outlets`, EXIT.configuration);
  });
  const read = parsePowerFile(text);
  if (read.ok) return read.value;
  const problems = read.error.map(({ place, message }) => `${file}:${place?.line}: ${message}`);
  throw new Refused(problems.join("\n"), EXIT.configuration);
}
