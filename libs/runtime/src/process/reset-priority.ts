/**
 * Takes this service's raised priority and its protection from the OOM killer away from a child.
 * A daemon that kept them could starve the cluster, or use up the memory without being killed.
 * Source: docs/internals/choices.md.
 */
import { readFileSync, readlinkSync, writeFileSync } from "node:fs";
import { getPriority, setPriority } from "node:os";

/** Call before the child runs its command, so that none of its own children inherits either. */
export function resetPriority(pid: number): void {
  try {
    if (isOomProtected() && hasOwnProc()) writeFileSync(`/proc/${pid}/oom_score_adj`, "0");
    if (getPriority(pid) < 0) setPriority(pid, 0);
  } catch {
    // The child has already exited
  }
}

export function isOomProtected(): boolean {
  try {
    return Number(readFileSync("/proc/self/oom_score_adj", "utf8")) < 0;
  } catch {
    return false;
  }
}

/** False if /proc is missing, or shows the process ids of another namespace. */
export function hasOwnProc(): boolean {
  try {
    return readlinkSync("/proc/self") === String(process.pid);
  } catch {
    return false;
  }
}
