/** Finds the disks that a `quorate sbd` command works on, and runs a procedure on each. */
import { realpath } from "node:fs/promises";
import { resolve } from "node:path";
import { SBD_DEVICES_MAX } from "@quorate/cib";
import { type Cli, CommandFailure, EXIT } from "@quorate/cli";
import { reasonOf } from "@quorate/core";
import { type DiskOutcome, type Procedure, runProcedure } from "@quorate/fencing-gateway";
import { environmentBeside } from "../configuration/environment-file.ts";

/** Returns the absolute paths of the given devices, or else the devices in quorate.yaml. */
export async function sbdDevices(cli: Cli, given: readonly string[]): Promise<readonly string[]> {
  if (given.length === 0) return configuredDevices(cli);
  if (given.length > SBD_DEVICES_MAX) {
    const message = `expected 1 to ${SBD_DEVICES_MAX} SBD devices, got ${given.length}`;
    throw new CommandFailure(EXIT.usage, message);
  }
  const { env, cwd } = cli.environment;
  const paths = given.map((path) => resolve(env["INIT_CWD"] ?? cwd, path));
  const real = await Promise.all(paths.map((path) => realpath(path).catch(() => path)));
  const twice = real.find((path, at) => real.indexOf(path) !== at);
  if (twice !== undefined) throw new CommandFailure(EXIT.usage, `${twice} is given twice`);
  return paths;
}

async function configuredDevices({ environment }: Cli): Promise<readonly string[]> {
  const { configFileOf, loadConfig } = await import("@quorate/runtime"); // slow to load
  const file = configFileOf(environment.env);
  const env = { ...environment.env, ...(await environmentBeside(file)) };
  let why = `${file} has no watchdog.sbdDevices`;
  try {
    const { sbdDevices: paths } = loadConfig({ file, env }).watchdog;
    if (paths.length > 0) return paths;
  } catch (error) {
    why = reasonOf(error);
  }
  throw new CommandFailure(EXIT.configuration, `no SBD device was given, and ${why}`);
}

/** Runs the procedures concurrently. Returns in bounded time even if a disk hangs. */
export async function onEachDevice<T>(
  paths: readonly string[],
  procedureFor: (path: string) => Procedure<T>,
): Promise<readonly DiskOutcome<T>[]> {
  const { openDirectDisks, systemClock, systemTimers } = await import("@quorate/runtime");
  const disks = openDirectDisks();
  const ports = { access: disks.access, timers: systemTimers(systemClock) };
  const run = (path: string): Promise<DiskOutcome<T>> =>
    new Promise((onEnd) => void runProcedure(procedureFor(path), ports, onEnd));
  try {
    return await Promise.all(paths.map(run));
  } finally {
    disks.close();
  }
}
