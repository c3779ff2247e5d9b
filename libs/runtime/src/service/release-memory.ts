/**
 * Returns unused memory to the kernel after a period of work. V8 and the C library otherwise keep
 * what they needed at the peak, because an idle process allocates too little to trigger a cleanup.
 */
import { createRequire } from "node:module";
import { getHeapStatistics, setFlagsFromString } from "node:v8";
import { runInNewContext } from "node:vm";
import { every } from "../timers.ts";

export interface MemoryPorts {
  /** The total time for which this thread has been busy. */
  readonly busyMs: () => number;
  readonly sizeBytes: () => number;
  readonly release: () => void;
}

const CHECK_MS = 10_000;
/** A thread counts as idle if it was busy for less than this between two checks. */
const BUSY_MS_MAX = 300;
const GROWTH_BYTES_MIN = 4 * 1_048_576;
/** Compaction blocks its thread for about 4 ms per MB, so larger heaps are left to V8. */
const LIVE_BYTES_MAX = 64 * 1_048_576;

/** Returns a periodic check that releases memory if the size has grown and the thread is idle. */
export function createMemoryCheck({ busyMs, sizeBytes, release }: MemoryPorts): () => void {
  let lastBusyMs = busyMs();
  let leastBytes = 0;
  return () => {
    const isIdle = busyMs() - lastBusyMs < BUSY_MS_MAX;
    leastBytes = Math.min(leastBytes, sizeBytes());
    if (isIdle && sizeBytes() - leastBytes >= GROWTH_BYTES_MIN) {
      release();
      leastBytes = sizeBytes();
    }
    lastBusyMs = busyMs();
  };
}

/** Compacts this thread's heap when it is idle. Must not run in the membership thread. */
export function compactHeapWhenIdle(): void {
  setFlagsFromString("--expose-gc");
  const collect = runInNewContext("gc") as (options: object) => void;
  const sizeBytes = (): number => getHeapStatistics().total_physical_size;
  const release = (): void => {
    if (getHeapStatistics().used_heap_size > LIVE_BYTES_MAX) return;
    collect({ type: "major", execution: "sync", flavor: "last-resort" });
  };
  every(CHECK_MS, createMemoryCheck({ busyMs: threadBusyMs, sizeBytes, release }));
}

/** Trims the C library's heap, which all threads share. Needs glibc and the optional koffi. */
export function trimMallocWhenIdle(): void {
  try {
    const koffi = createRequire(import.meta.url)("koffi") as {
      load(library: null): { func(prototype: string): (padBytes: number) => number };
    };
    const trim = koffi.load(null).func("int malloc_trim(size_t)");
    let lastBusyMs = threadBusyMs();
    every(CHECK_MS, () => {
      if (threadBusyMs() - lastBusyMs < BUSY_MS_MAX) trim(0);
      lastBusyMs = threadBusyMs();
    });
  } catch {
    // Without malloc_trim the process is only larger
  }
}

function threadBusyMs(): number {
  return performance.eventLoopUtilization().active;
}
