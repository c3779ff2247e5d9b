/** Inspects processes and process groups through /proc. */
import { readFileSync, readdirSync } from "node:fs";

export interface ProcessStat {
  /** The program's name, cut to 15 bytes. */
  readonly name: string;
  readonly state: string;
  readonly parent: number;
  readonly group: number;
  readonly session: number;
  /** Clock ticks since boot. Together with the pid it identifies a process uniquely. */
  readonly startTime: string;
}

export function readStat(pid: number | string): ProcessStat | null {
  try {
    return parseStat(readFileSync(`/proc/${pid}/stat`, "latin1"));
  } catch {
    return null; // gone
  }
}

/** Parses the fields after the command name, which may contain spaces and parentheses (proc(5)). */
export function parseStat(text: string): ProcessStat | null {
  const fields = text.slice(text.lastIndexOf(")") + 2).split(" ");
  const [state, parent, group, session] = fields;
  const startTime = fields[19];
  if (
    state === undefined ||
    group === undefined ||
    session === undefined ||
    startTime === undefined
  )
    return null;
  const name = text.slice(text.indexOf("(") + 1, text.lastIndexOf(")"));
  const ids = { parent: Number(parent), group: Number(group), session: Number(session) };
  return { name, state, ...ids, startTime };
}

/**
 * Returns the process's start time, or null if the process is gone or a zombie. Callers compare
 * start times to detect pid reuse.
 */
export function processStartTime(pid: number): string | null {
  const stat = readStat(pid);
  return stat === null || stat.state === "Z" || stat.state === "X" ? null : stat.startTime;
}

/** True if this process is a session leader, as under systemd, and not part of a login session. */
export function leadsSession(): boolean {
  return readStat("self")?.session === process.pid;
}

/**
 * True if the group has a non-zombie member. Zombies hold no resources, and may never be reaped.
 */
export function groupAlive(pgid: number): boolean {
  try {
    process.kill(-pgid, 0);
  } catch (error) {
    return (error as NodeJS.ErrnoException).code === "EPERM";
  }
  return readdirSync("/proc").some((name) => {
    if (!/^\d/.test(name)) return false;
    const stat = readStat(name);
    return stat !== null && stat.group === pgid && stat.state !== "Z" && stat.state !== "X";
  });
}

/**
 * Sends SIGKILL to the group, if it exists. The caller should check `groupAlive`, because a process
 * in uninterruptible sleep survives.
 */
export function killGroup(pgid: number): void {
  if (pgid <= 1) return; // 0 would kill our own group, and 1 every process
  try {
    process.kill(-pgid, "SIGKILL");
  } catch (error) {
    if (
      (error as NodeJS.ErrnoException).code !== "ESRCH" &&
      (error as NodeJS.ErrnoException).code !== "EPERM"
    )
      throw error;
  }
}
