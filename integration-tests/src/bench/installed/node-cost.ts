/** Measures what the processes of some systemd units cost the machine that runs them. */
import { closeSync, globSync, openSync, readFileSync, readSync } from "node:fs";
import { join } from "node:path";
import { countThreads } from "../idle-cost.ts";

export interface Memory {
  readonly megabytes: number;
  readonly anonymousMegabytes: number;
}

const PAGE_BYTES = 4_096;
const PAGES_PER_MB = 256;
/** An entry of /proc/PID/pagemap: Linux, admin-guide/mm/pagemap. */
const ENTRY_BYTES = 8;
const IS_PRESENT = 1n << 63n;
const IS_FILE_OR_SHARED = 1n << 61n;
const FRAME = (1n << 55n) - 1n;
const RESIDENT_MAPPING = /^([\da-f]+)-([\da-f]+) .*\n(?:[A-Z].*\n)*?Rss: +(\d+) kB/gm;

/** Returns the processes of the units that match `pattern`, in the control group of a machine. */
export function processesOfUnits(group: string, pattern: string): readonly string[] {
  return globSync(join(group, "**", pattern, "cgroup.procs")).flatMap((file) =>
    readFileSync(file, "latin1").split("\n").filter(Boolean),
  );
}

/** Returns the CPU time of a process without its children, or null if it has exited. */
export function processorNs(pid: string): number | null {
  try {
    return [...countThreads(pid).values()].reduce((sum, { ns }) => sum + ns, 0);
  } catch {
    return null;
  }
}

/**
 * Counts each page that the processes hold once, and in full even if other machines on this host
 * share it. That is what a machine of its own would hold.
 */
export function memoryOf(pids: readonly string[]): Memory {
  const pages = new Set(pids.flatMap(residentPages));
  const anonymous = [...pages].filter((page) => (page & IS_FILE_OR_SHARED) === 0n);
  return {
    megabytes: pages.size / PAGES_PER_MB,
    anonymousMegabytes: anonymous.length / PAGES_PER_MB,
  };
}

function residentPages(pid: string): readonly bigint[] {
  const mappings = readFileSync(`/proc/${pid}/smaps`, "latin1").matchAll(RESIDENT_MAPPING);
  const pagemap = openSync(`/proc/${pid}/pagemap`, "r");
  try {
    return [...mappings].flatMap(([, from, to, residentKb]) => {
      if (residentKb === "0") return [];
      const [first = 0, end = 0] = [from, to].map((hex) => Number(`0x${hex}`) / PAGE_BYTES);
      const entries = new BigUint64Array(end - first);
      readSync(pagemap, entries, 0, entries.byteLength, first * ENTRY_BYTES);
      const present = entries.filter((entry) => (entry & IS_PRESENT) !== 0n);
      return [...present].map((entry) => entry & (FRAME | IS_FILE_OR_SHARED));
    });
  } finally {
    closeSync(pagemap);
  }
}
