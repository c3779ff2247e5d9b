/** What the programs of a test cluster take of the processor. */
import { readFileSync, readdirSync } from "node:fs";
import { setTimeout as sleep } from "node:timers/promises";

/** USER_HZ: /proc counts in it on every Linux that we run on. */
const TICKS_PER_SECOND = 100;

/**
 * Percent of one core that each process whose command line has `word` in it takes, over `forMs`.
 * nsenter, which starts a program in another namespace, has it too and takes nothing.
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

/** What the same processes have taken since they began. */
export function processorSeconds(word: string): number {
  const pids = readdirSync("/proc").filter((name) => /^\d+$/.test(name) && isProgram(name, word));
  return pids.reduce((sum, pid) => sum + ticksOf(pid), 0) / TICKS_PER_SECOND;
}

/** What one process has taken since it began. */
export function processorSecondsOf(pid: number): number {
  return ticksOf(String(pid)) / TICKS_PER_SECOND;
}

/** Whether the process has `word` in its command line, and did not only start one that has. */
export function isProgram(pid: string, word: string): boolean {
  const [command = "", ...args] = read(`/proc/${pid}/cmdline`).split("\0");
  return !command.endsWith("nsenter") && [command, ...args].some((part) => part.includes(word));
}

/** User and system time, fields 14 and 15 of proc(5), "stat". */
function ticksOf(pid: string): number {
  const stat = read(`/proc/${pid}/stat`);
  const fields = stat.slice(stat.lastIndexOf(")") + 2).split(" ");
  return Number(fields[11] ?? 0) + Number(fields[12] ?? 0);
}

function read(file: string): string {
  try {
    return readFileSync(file, "latin1");
  } catch {
    return "";
  }
}
