/** Measures the CPU use of a test cluster's processes. */
import { readFileSync, readdirSync } from "node:fs";
import { uptime } from "node:os";
import { setTimeout as sleep } from "node:timers/promises";

/** USER_HZ, the unit of CPU times in /proc. It is 100 on every Linux that we support. */
const TICKS_PER_SECOND = 100;

/**
 * For each process whose command line contains `word`, returns the CPU use during the next `forMs`,
 * in percent of a core. `nsenter` wrappers are excluded.
 */
export async function processorShares(word: string, forMs: number): Promise<number[]> {
  const pids = readdirSync("/proc").filter((name) => /^\d+$/.test(name) && isProgram(name, word));
  const before = pids.map(ticksOf);
  const startedMs = performance.now();
  await sleep(forMs);
  const seconds = (performance.now() - startedMs) / 1_000;
  const share = (ticks: number): number => (100 * ticks) / TICKS_PER_SECOND / seconds;
  return pids.map((pid, index) => share(ticksOf(pid) - before[index]!));
}

/** Returns the total CPU time of the processes whose command line contains `word`. */
export function processorSeconds(word: string): number {
  const pids = readdirSync("/proc").filter((name) => /^\d+$/.test(name) && isProgram(name, word));
  return pids.reduce((sum, pid) => sum + ticksOf(pid), 0) / TICKS_PER_SECOND;
}

/** Returns the total CPU time of one process. */
export function processorSecondsOf(pid: number): number {
  return ticksOf(String(pid)) / TICKS_PER_SECOND;
}

/** Returns how long a process has run (field 22 of /proc/PID/stat), or 0 if it has exited. */
export function ageSecondsOf(pid: string): number {
  const startTicks = statOf(pid)[19];
  return startTicks === undefined ? 0 : uptime() - Number(startTicks) / TICKS_PER_SECOND;
}

/** True if the process's command line contains `word` and it is not an `nsenter` wrapper. */
export function isProgram(pid: string, word: string): boolean {
  const [command = "", ...args] = read(`/proc/${pid}/cmdline`).split("\0");
  return !command.endsWith("nsenter") && [command, ...args].some((part) => part.includes(word));
}

/** Returns a process's user plus system time in ticks (fields 14 and 15 of /proc/PID/stat). */
function ticksOf(pid: string): number {
  const fields = statOf(pid);
  return Number(fields[11] ?? 0) + Number(fields[12] ?? 0);
}

/** Returns the fields of /proc/PID/stat from the third on. */
function statOf(pid: string): readonly string[] {
  const stat = read(`/proc/${pid}/stat`);
  return stat.slice(stat.lastIndexOf(")") + 2).split(" ");
}

function read(file: string): string {
  try {
    return readFileSync(file, "latin1");
  } catch {
    return "";
  }
}
