/**
 * Exhausts the process table of a machine. The machines share the host's table, so the cgroup
 * controller `pids` refuses their new processes and threads instead, with the same error.
 */
import { existsSync, mkdirSync, readFileSync, readdirSync, writeFileSync } from "node:fs";
import { basename, join } from "node:path";
import { expect } from "vitest";
import { currentGroupOfRun } from "../machines/control-group.ts";
import type { Injector } from "./injector.ts";

const PIDS_V1 = "/sys/fs/cgroup/pids";

export const fillProcessTable: Injector = async ({ victim, bmc }, work) => {
  const group = groupWithLimit(victim.name);
  const setLimit = (limit: string): void => writeFileSync(join(group, "pids.max"), limit);
  const refusals = (): string => readFileSync(join(group, "pids.events"), "utf8");
  const before = refusals();
  const powerOn = (): Promise<void> => {
    setLimit("max");
    return victim.powerOn();
  };
  try {
    setLimit("0");
    await bmc.overrideDuring({ powerOn }, work);
  } finally {
    setLimit("max");
  }
  expect(refusals(), "the count of refused processes").not.toBe(before);
};

/** Returns a cgroup that has the controller `pids`, and contains all processes of the machine. */
function groupWithLimit(machine: string): string {
  const ofRun = currentGroupOfRun();
  if (!existsSync(PIDS_V1)) {
    writeFileSync(join(ofRun, "cgroup.subtree_control"), "+pids");
    return join(ofRun, machine);
  }
  // clean-up.ts removes the cgroups that are named after the run
  const group = join(PIDS_V1, `${basename(ofRun)}-${machine}`);
  mkdirSync(group, { recursive: true });
  // The second pass finds the processes that were started during the first
  for (let pass = 0; pass < 2; pass += 1) {
    for (const pid of processesBelow(join(ofRun, machine))) move(pid, group);
  }
  return group;
}

function processesBelow(group: string): readonly string[] {
  return readdirSync(group, { recursive: true, encoding: "utf8" })
    .filter((file) => basename(file) === "cgroup.procs")
    .flatMap((file) => readFileSync(join(group, file), "utf8").match(/\d+/g) ?? []);
}

function move(pid: string, group: string): void {
  try {
    writeFileSync(join(group, "cgroup.procs"), pid);
  } catch (error) {
    if ((error as { code?: string }).code !== "ESRCH") throw error;
  }
}
