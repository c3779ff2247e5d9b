/** Lists the processes of an agent. Reads nothing that would access their memory or files. */
import { readFileSync, readdirSync } from "node:fs";
import { uptime } from "node:os";
import { type ProcessStat, readStat } from "./process-group.ts";

export interface TreeProcess {
  readonly pid: number;
  /** 0 for the agent itself, and for its orphans. */
  readonly depth: number;
  /** The letter that ps(1) shows, such as `D` for uninterruptible sleep. */
  readonly state: string;
  /** The kernel function in which the process sleeps, or "" if that is unknown. */
  readonly waitChannel: string;
  readonly ageMs: number;
  /** The command line, or only the program's name. */
  readonly command: string;
}

/** A snapshot of a command's processes and of the machine's load, taken at its timeout. */
export interface HangEvidence {
  /** Each process is followed by its descendants. */
  readonly processes: readonly TreeProcess[];
  /** The percentage of the last 10 s in which tasks waited for `cpu`, `memory` and `io`. */
  readonly pressure: Readonly<Record<string, number>>;
}

/** /proc counts time in ticks of USER_HZ, which is 100 on Linux. */
const TICK_MS = 10;

/**
 * Returns at most `limit` live processes: the members of the process group, and their descendants,
 * which may have left it as `su` does.
 */
export function processTree(group: number, limit: number): readonly TreeProcess[] {
  const stats = new Map<number, ProcessStat>();
  for (const name of readdirSync("/proc")) {
    const stat = /^\d/.test(name) ? readStat(name) : null;
    if (stat !== null && stat.state !== "Z") stats.set(Number(name), stat);
  }
  const tree = new Map<number, TreeProcess>();
  const visit = (pid: number, depth: number): void => {
    if (tree.size >= limit || tree.has(pid)) return;
    const { state, name: command, startTime } = stats.get(pid)!;
    const ageMs = Math.max(0, Math.round(uptime() * 1_000 - Number(startTime) * TICK_MS));
    tree.set(pid, { pid, depth, state, waitChannel: waitChannelOf(pid), ageMs, command });
    for (const [child, { parent }] of stats) if (parent === pid) visit(child, depth + 1);
  };
  if (stats.get(group)?.group === group) visit(group, 0);
  for (const [pid, stat] of stats)
    if (stat.group === group && stats.get(stat.parent)?.group !== group) visit(pid, 0);
  return [...tree.values()];
}

function waitChannelOf(pid: number): string {
  try {
    const channel = readFileSync(`/proc/${pid}/wchan`, "latin1");
    return channel === "0" ? "" : channel;
  } catch {
    return "";
  }
}
