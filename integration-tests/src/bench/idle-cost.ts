/** Measures the CPU use and the wake-ups of idle nodes. */
import { readFileSync, readdirSync } from "node:fs";

export interface ThreadCount {
  readonly ns: number;
  readonly wakes: number;
}

/** Covers the work that follows a start: the JIT warm-up, and the first check of readiness. */
export const IDLE_WARM_UP_MS = 60_000;

/** Returns the totals of a process by thread name. */
export function countThreads(pid: string): ReadonlyMap<string, ThreadCount> {
  const counts = new Map<string, ThreadCount>();
  for (const task of readdirSync(`/proc/${pid}/task`)) {
    const folder = `/proc/${pid}/task/${task}`;
    const name = readFileSync(`${folder}/comm`, "utf8").trim();
    const [ns = "0"] = readFileSync(`${folder}/schedstat`, "utf8").split(" ");
    const status = readFileSync(`${folder}/status`, "utf8");
    const [, slept = "0"] = /^voluntary_ctxt_switches:\s+(\d+)/m.exec(status) ?? [];
    const known = counts.get(name) ?? { ns: 0, wakes: 0 };
    counts.set(name, { ns: known.ns + Number(ns), wakes: known.wakes + Number(slept) });
  }
  return counts;
}
