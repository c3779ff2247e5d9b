/** Stops and starts both cluster stacks on this node, without stopping any resource. */
import { existsSync } from "node:fs";
import { lstat, mkdir, readFile, readdir, rename, rm, symlink, writeFile } from "node:fs/promises";
import { dirname, join } from "node:path";
import { DROP_IN_FILE, OLD_DROP_IN_FILE } from "@quorate/ocf";
import { isPacemakerRunning } from "@quorate/machine";
import type { UnitState } from "@quorate/setup";
import { DISTRIBUTION_BUS, stopDistributionBus } from "../../bootstrap/bootstrap-machine.ts";
import { startUnits, unitsOf } from "../../bootstrap/systemd-units.ts";
import { installTools } from "./swap-tools.ts";
import { runProgram } from "./run-program.ts";

export interface UnitFacts extends UnitState {
  readonly killMode: string;
  readonly file: string;
}

export const PACEMAKER = "pacemaker.service";
/** The units that the takeover masks, in the order in which an undo starts them. */
export const MASKED_UNITS: readonly string[] = [
  "corosync.service",
  "corosync-qdevice.service",
  "corosync-notifyd.service",
  PACEMAKER,
  "pcsd-ruby.service",
  "pcsd.service",
];
const WATCHDOG = "quorate-watchdog";
const RUNTIME_UNITS = "/run/systemd/system";
const NO_LEAVE = `${RUNTIME_UNITS}/quorate-leave.service.d/takeover.conf`;
/** `HA_RSCTMP` under Pacemaker and under Quorate. */
const PACEMAKER_AGENT_STATE = "/run/resource-agents";
export const QUORATE_AGENT_STATE = "/run/quorate/agents";

/** Returns the facts of those units that are installed or masked. */
export async function unitFacts(names: readonly string[]): Promise<readonly UnitFacts[]> {
  const properties = "--property=LoadState,ActiveState,UnitFileState,KillMode,FragmentPath";
  const blocks = (await systemctl("show", properties, ...names)).trim().split("\n\n");
  if (blocks.length !== names.length) throw new Error("systemctl show left out a unit");
  return names.flatMap((name, at) => {
    const value = (key: string): string =>
      new RegExp(`^${key}=(.*)$`, "m").exec(blocks[at] ?? "")?.[1] ?? "";
    if (value("LoadState") === "not-found") return [];
    return {
      name,
      isActive: !["inactive", "failed"].includes(value("ActiveState")),
      isEnabled: value("UnitFileState") === "enabled",
      isMasked: value("LoadState") === "masked",
      killMode: value("KillMode"),
      file: value("FragmentPath"),
    };
  });
}

export interface ManagerStates {
  readonly pacemaker: boolean;
  readonly isPacemakerMasked: boolean;
  readonly quorate: boolean;
  /** True if `quorate-watchdog` runs. It arms the device whatever the CIB says. */
  readonly watchdog: boolean;
}

export async function runningManagers(): Promise<ManagerStates> {
  const quorate = ["quorate-policy-engine", "quorate-node"];
  const units = await unitFacts([PACEMAKER, WATCHDOG, ...quorate]);
  const active = units.filter(({ isActive }) => isActive).map(({ name }) => name);
  return {
    pacemaker: active.includes(PACEMAKER) || isPacemakerRunning(),
    isPacemakerMasked: units.some(({ name, isMasked }) => name === PACEMAKER && isMasked),
    quorate: active.some((name) => quorate.includes(name)),
    watchdog: active.includes(WATCHDOG),
  };
}

/**
 * Daemons that agents started live in Pacemaker's control group, and only `KillMode=process` lets
 * them survive. A masked unit has lost that setting, so the unit is masked after it has stopped.
 */
export async function stopPacemaker(): Promise<void> {
  const [unit] = await unitFacts([PACEMAKER]);
  if (unit?.isActive === true) {
    if (unit.killMode !== "process") throw new Error(killModeText(unit.killMode));
    await systemctl("stop", PACEMAKER);
  }
  if (isPacemakerRunning()) throw new Error("Pacemaker's daemons are still running");
}

export function killModeText(killMode: string): string {
  return `${PACEMAKER} has KillMode=${killMode}, so stopping it would kill the resources`;
}

/** Call this once Pacemaker has stopped on all nodes, so that none of them sees quorum go. */
export async function maskOldStack(): Promise<void> {
  const names = (await unitFacts(MASKED_UNITS)).map(({ name }) => name);
  await systemctl("stop", ...names);
  await systemctl("mask", ...names);
}

/** `before` is the state of the units before the takeover. */
export async function startOldStack(before: readonly UnitState[]): Promise<void> {
  const named = (test: (unit: UnitState) => boolean): string[] =>
    before.filter(test).map(({ name }) => name);
  await systemctl(
    "unmask",
    ...named(({ name, isMasked }) => name !== DISTRIBUTION_BUS && !isMasked),
  );
  const bus = named(({ name, isEnabled }) => name === DISTRIBUTION_BUS && isEnabled);
  if (bus.length > 0) await systemctl("enable", ...bus);
  await systemctl("start", PACEMAKER);
  // The resources do not depend on the other units, so a failure there must not hold up the undo
  await systemctl("start", "--no-block", ...named(({ isActive }) => isActive));
}

export async function startQuorate(): Promise<void> {
  const inUse = await stopDistributionBus();
  if (inUse !== null) throw new Error(inUse);
  await shareAgentState();
  await installTools();
  await startUnits({ witness: false });
}

/** Skips the clean leave, which would wait for resources that are meant to keep running. */
export async function stopQuorate(): Promise<void> {
  if ((await runningManagers()).watchdog) {
    throw new Error(`${WATCHDOG} is running, so stopping Quorate here would reset the machine`);
  }
  await mkdir(dirname(NO_LEAVE), { recursive: true });
  await writeFile(NO_LEAVE, "[Service]\nExecStop=\n");
  try {
    await systemctl("daemon-reload");
    await systemctl("stop", "quorate.target", "quorate-*.service");
    await passOnUnitOverrides();
  } finally {
    await rm(NO_LEAVE);
    await systemctl("daemon-reload");
  }
  await systemctl("disable", ...unitsOf({ witness: false }), "quorate-node", WATCHDOG);
  await shareAgentState();
}

/**
 * Some agents know from a file in `HA_RSCTMP` that their resource runs. Until the next boot, both
 * cluster managers therefore use one directory.
 */
async function shareAgentState(): Promise<void> {
  await mkdir(PACEMAKER_AGENT_STATE, { recursive: true });
  const own = await lstat(QUORATE_AGENT_STATE).catch(() => null);
  if (own?.isSymbolicLink() === true) return;
  for (const name of own === null ? [] : await readdir(QUORATE_AGENT_STATE)) {
    await rm(join(PACEMAKER_AGENT_STATE, name), { recursive: true, force: true });
    await rename(join(QUORATE_AGENT_STATE, name), join(PACEMAKER_AGENT_STATE, name));
  }
  await rm(QUORATE_AGENT_STATE, { recursive: true, force: true });
  await mkdir(dirname(QUORATE_AGENT_STATE), { recursive: true });
  await symlink(PACEMAKER_AGENT_STATE, QUORATE_AGENT_STATE);
}

/** Renames the drop-ins of running `systemd` resources, so that Pacemaker will remove them. */
async function passOnUnitOverrides(): Promise<void> {
  for (const folder of await readdir(RUNTIME_UNITS)) {
    for (const name of [OLD_DROP_IN_FILE, DROP_IN_FILE]) {
      const file = join(RUNTIME_UNITS, folder, name);
      if (!existsSync(file)) continue;
      const text = (await readFile(file, "utf8")).replace("quorate-leave.service", PACEMAKER);
      if (folder.endsWith(".service.d"))
        await writeFile(join(dirname(file), "50-pacemaker.conf"), text);
      await rm(file);
    }
  }
}

function systemctl(...args: readonly string[]): Promise<string> {
  return runProgram("systemctl", args);
}
