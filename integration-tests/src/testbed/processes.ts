/**
 * Starts testbed processes with a log file, finds them by their working directory, and kills them.
 */
import { type ChildProcess, spawn } from "node:child_process";
import { closeSync, openSync, readFileSync, readdirSync } from "node:fs";

export interface Daemon {
  readonly name: string;
  readonly pid: number;
  /** Resolves with the reason why the process exited: a signal, an exit code or a spawn error. */
  readonly exited: Promise<string>;
  isRunning(): boolean;
  signal(name: NodeJS.Signals): void;
}

export interface DaemonOptions {
  readonly name: string;
  readonly command: string;
  readonly args: readonly string[];
  readonly env: Readonly<Record<string, string>>;
  readonly logFile: string;
}

/** Starts a process in its own session, and appends its output to `logFile`. */
export function startDaemon({ name, command, args, env, logFile }: DaemonOptions): Daemon {
  const log = openSync(logFile, "a");
  const child: ChildProcess = spawn(command, [...args], {
    env: { ...env },
    detached: true,
    stdio: ["ignore", log, log],
  });
  closeSync(log);
  const exited = new Promise<string>((resolve) => {
    child.once("error", (error) => resolve(error.message));
    child.once("exit", (code, signal) => {
      if (code !== null && code !== 0) reportExit({ name, code, logFile });
      resolve(signal ?? `exit code ${code}`);
    });
  });
  const isRunning = (): boolean =>
    child.exitCode === null && child.signalCode === null && child.pid !== undefined;
  return {
    name,
    pid: child.pid ?? -1,
    exited,
    isRunning,
    signal(signalName) {
      if (isRunning()) child.kill(signalName);
    },
  };
}

/**
 * Prints the end of a process's log after an unexpected exit. Without this output, the test would
 * only report a timeout.
 */
function reportExit({
  name,
  code,
  logFile,
}: {
  name: string;
  code: number;
  logFile: string;
}): void {
  const logTail = readFileSync(logFile, "utf8").trim().split("\n").slice(-3).join("\n");
  process.stderr.write(
    `${name} ended with exit code ${code}. The end of ${logFile}:\n${logTail}\n`,
  );
}

/**
 * Returns the pids of this user's other processes whose environment or command line contains
 * `marker`.
 */
export function processesOf(marker: string): number[] {
  const found: number[] = [];
  for (const name of readdirSync("/proc")) {
    if (!/^\d+$/.test(name) || Number(name) === process.pid) continue;
    if (readProc(name, "cmdline").includes(marker) || readProc(name, "environ").includes(marker))
      found.push(Number(name));
  }
  return found;
}

/**
 * Repeatedly sends SIGKILL to all processes whose environment or command line contains `marker`.
 * Throws if a process is left after 50 rounds.
 */
export function killAllOf(marker: string): void {
  for (let round = 0; round < 50; round++) {
    const left = processesOf(marker).filter((pid) => !isZombie(pid));
    if (left.length === 0) return;
    for (const pid of left) kill(pid);
  }
  throw new Error(`processes of ${marker} survive SIGKILL: ${processesOf(marker).join(", ")}`);
}

/** The first child of a process, such as the program run by `unshare --fork`; null if none. */
export function firstChild(pid: number): number | null {
  const child = Number(readProc(String(pid), `task/${pid}/children`).split(" ")[0]);
  return child > 0 ? child : null;
}

function kill(pid: number): void {
  try {
    process.kill(pid, "SIGKILL");
  } catch {
    // the process exited before the signal
  }
}

function isZombie(pid: number): boolean {
  return /^State:\s+Z/m.test(readProc(String(pid), "status"));
}

function readProc(pid: string, file: string): string {
  try {
    return readFileSync(`/proc/${pid}/${file}`, "latin1");
  } catch {
    return "";
  }
}
