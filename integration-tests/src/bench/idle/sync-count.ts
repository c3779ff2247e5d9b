/** Counts the system calls that flush data to a disk, with perf and the kernel's tracepoints. */
import { execFile, execFileSync } from "node:child_process";
import { existsSync } from "node:fs";
import { promisify } from "node:util";

const run = promisify(execFile);
const TRACING = "/sys/kernel/tracing";
const CALLS = ["fsync", "fdatasync", "msync", "sync", "syncfs", "sync_file_range"];
const PERF_TIMEOUT_MS = 60_000;

/**
 * Includes the threads and children that the processes start meanwhile. The tracepoints slow every
 * system call on the host a little. Call this only in a private mount namespace.
 */
export async function countSyncs(pids: readonly string[], forMs: number): Promise<number> {
  if (!existsSync(`${TRACING}/events`)) execFileSync("mount", ["-t", "tracefs", "none", TRACING]);
  const events = CALLS.map((call) => `syscalls:sys_enter_${call}`).join(",");
  const words = ["stat", "-x,", "-e", events, "-p", pids.join(","), "sleep", `${forMs / 1_000}`];
  const { stderr } = await run("perf", words, { timeout: Math.ceil(forMs) + PERF_TIMEOUT_MS });
  const counts = [...stderr.matchAll(/^(\d+),,syscalls:/gm)].map(([, count]) => Number(count));
  if (counts.length !== CALLS.length) throw new Error(`perf did not count the syncs:\n${stderr}`);
  return counts.reduce((sum, count) => sum + count, 0);
}
