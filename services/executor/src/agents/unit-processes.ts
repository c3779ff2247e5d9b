/**
 * Reads the processes of a systemd unit from the kernel. Command lines are never read: that would
 * block on a process whose memory is paged in from dead storage. Source: cgroups(7), proc(5).
 */
import { existsSync } from "node:fs";
import { readFile, readdir } from "node:fs/promises";
import { join } from "node:path";
import { QuorateError } from "@quorate/core";
import {
  type LiveProcess,
  type UnitProcesses,
  type UnitStatus,
  defaultControlGroups,
  printable,
} from "@quorate/ocf";

const CGROUP_MOUNT = "/sys/fs/cgroup";

/** The places of the hierarchy in which systemd tracks processes: cgroup v2, hybrid and v1. */
const HIERARCHIES = [".", "unified", "systemd"];
/** Errors that mean that a process or group is gone, or that a threaded group lists none. */
const NOTHING_THERE: ReadonlySet<unknown> = new Set(["ENOENT", "ESRCH", "ENODEV", "ENOTSUP"]);
/** Times in /proc are in units of USER_HZ, which is 100 on every architecture of Node.js. */
const TICK_MS = 10;
/** Positions in /proc/PID/stat, counted from the field after the name. */
const STAT = { state: 0, threads: 17, started: 19 };

/** Rejects if the processes cannot be read. */
export async function readUnitProcesses(
  status: UnitStatus,
  mount: string = CGROUP_MOUNT,
): Promise<UnitProcesses> {
  const groups: string[] = [];
  for (const top of await groupsOf(status, mount)) groups.push(...(await withSubgroups(top)));
  const inGroup: LiveProcess[] = [];
  let isPopulated = false;
  for (const group of groups) {
    // cgroup v1 may list a process twice, and lists 0 for one in another PID namespace
    for (const pid of new Set((await read(join(group, "cgroup.procs"))).match(/\d+/g))) {
      const process = await liveProcess(Number(pid));
      if (process !== null) inGroup.push(process);
    }
    isPopulated ||= /^populated 1$/m.test(await read(join(group, "cgroup.events")));
    isPopulated ||= (await read(join(group, "tasks"))) !== "";
  }
  const withMainPid = status.main === null ? null : await liveProcess(status.main.pid);
  return { inGroup, isPopulated, withMainPid };
}

async function groupsOf(status: UnitStatus, mount: string): Promise<readonly string[]> {
  const paths = status.controlGroup === "" ? await usualGroups(status) : [status.controlGroup];
  if (paths.length === 0) return [];
  const hierarchy = HIERARCHIES.find((name) => existsSync(join(mount, name, "cgroup.procs")));
  if (hierarchy === undefined) {
    throw new QuorateError("QUORATE_NOT_FOUND", `no control groups are mounted on ${mount}`);
  }
  return paths.map((path) => join(mount, hierarchy, path));
}

/** In a container without a cgroup namespace, systemd's groups lie below the container's group. */
async function usualGroups(status: UnitStatus): Promise<readonly string[]> {
  const ofInit = await read("/proc/1/cgroup");
  const root = /^\d+:(?:name=systemd)?:(.*)\/init\.scope$/m.exec(ofInit)?.[1] ?? "";
  return defaultControlGroups(status).map((path) => `${root}${path}`);
}

async function withSubgroups(group: string): Promise<readonly string[]> {
  const entries = await readdir(group, { withFileTypes: true }).catch(nullIfGone);
  if (entries === null) return [];
  const groups = [group];
  for (const { name } of entries.filter((entry) => entry.isDirectory())) {
    groups.push(...(await withSubgroups(join(group, name))));
  }
  return groups;
}

async function liveProcess(pid: number): Promise<LiveProcess | null> {
  const [, name, rest] = /^\d+ \((.*)\) (.*)/s.exec(await read(`/proc/${pid}/stat`)) ?? [];
  if (name === undefined || rest === undefined) return null;
  const fields = rest.split(" ");
  const state = fields[STAT.state];
  // A killed process is shown as a zombie even while another of its threads is stuck in a write
  const isZombie = state === "Z" || state === "X";
  if (isZombie && Number(fields[STAT.threads]) <= 1) return null;
  const startedMs = Number(fields[STAT.started]) * TICK_MS;
  return { pid, name: printable(name), startedMs, isBlocked: state === "D" };
}

async function read(file: string): Promise<string> {
  return (await readFile(file, "utf8").catch(nullIfGone)) ?? "";
}

function nullIfGone(error: unknown): null {
  if (error instanceof Error && "code" in error && NOTHING_THERE.has(error.code)) return null;
  throw error;
}
