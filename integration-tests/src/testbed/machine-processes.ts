/**
 * Finds and kills the processes of a test machine that has no PID namespace. Searching command
 * lines is not enough: the user's own tools may also mention the machine's directory, and must not
 * be killed.
 */
import { readFileSync, readdirSync } from "node:fs";
import { setTimeout as sleep } from "node:timers/promises";

const END_MS = 10_000;
const PAUSE_MS = 2;

interface Found {
  readonly pid: number;
  readonly parent: number;
  readonly isMarked: boolean;
}

/**
 * Simulates a power cut of the machine in `dir`, and resolves when no process is left. All
 * processes get SIGSTOP before any is killed, because the children of a killed process could no
 * longer be traced to the machine.
 */
export async function cutPower(dir: string): Promise<void> {
  const stopped = new Set<number>();
  for (;;) {
    const fresh = processesOfMachine(dir).filter((pid) => !stopped.has(pid));
    if (fresh.length === 0) break;
    for (const pid of fresh) {
      signal(pid, "SIGSTOP");
      stopped.add(pid);
    }
  }
  for (const pid of stopped) signal(pid, "SIGKILL");
  const endMs = performance.now() + END_MS;
  while ([...stopped].some(isRunning)) {
    if (performance.now() > endMs) throw new Error(`processes of ${dir} survive SIGKILL`);
    await sleep(PAUSE_MS);
  }
}

function isRunning(pid: number): boolean {
  try {
    return !/^State:\s+Z/m.test(readFileSync(`/proc/${pid}/status`, "latin1"));
  } catch {
    return false;
  }
}

/**
 * Returns the processes whose environment identifies them as part of the machine in `dir`, and all
 * their descendants.
 */
function processesOfMachine(dir: string): number[] {
  const all = readdirSync("/proc").flatMap((name) =>
    /^\d+$/.test(name) ? inspect(name, dir) : [],
  );
  const own = new Set(all.filter(({ isMarked }) => isMarked).map(({ pid }) => pid));
  // Iterating over a set also visits the elements that are added meanwhile
  for (const origin of own) for (const { pid, parent } of all) if (parent === origin) own.add(pid);
  own.delete(process.pid);
  return [...own];
}

function inspect(name: string, dir: string): Found[] {
  try {
    const parent = /^PPid:\t(\d+)$/m.exec(readFileSync(`/proc/${name}/status`, "latin1"))?.[1];
    const environment = readFileSync(`/proc/${name}/environ`, "latin1").split("\0");
    return [{ pid: Number(name), parent: Number(parent), isMarked: environment.some(isMark(dir)) }];
  } catch {
    return []; // the process has exited, or belongs to another user
  }
}

/**
 * Returns a predicate that is true for an environment variable that identifies a process of the
 * machine in `dir`: HOME for services, or HA_RSCTMP for agents, pointing to the machine's
 * directory.
 */
function isMark(dir: string): (variable: string) => boolean {
  return (variable) => variable === `HOME=${dir}` || variable.startsWith(`HA_RSCTMP=${dir}/`);
}

function signal(pid: number, name: NodeJS.Signals): void {
  try {
    process.kill(pid, name);
  } catch {
    // the process exited before the signal
  }
}
