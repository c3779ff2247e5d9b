/**
 * Returns unused memory to the kernel after a period of work. V8 and the C library otherwise keep
 * what they needed at the peak, because an idle process allocates too little to trigger a cleanup.
 */
import { getHeapStatistics } from "node:v8";
import { every } from "../time/timers.ts";
import { garbageCollector } from "./garbage-collector.ts";
import { loadLibc } from "./libc.ts";

export interface MemoryPorts {
  /** The total time for which this thread has been busy. */
  readonly busyMs: () => number;
  readonly sizeBytes: () => number;
  /** Returns false if the memory cannot be released now. */
  readonly release: () => boolean;
}

const CHECK_MS = 10_000;
/** A thread counts as idle if it was busy for less than this between two checks. */
const BUSY_MS_MAX = 300;
const GROWTH_BYTES_MIN = 4 * 1_048_576;
/** Compaction blocks its thread for about 4 ms per MB, so larger heaps are left to V8. */
const USED_BYTES_MAX = 64 * 1_048_576;
/** One compaction frees the garbage, and the next can then move objects out of sparse pages. */
const PASSES = 2;
const COMPACTION = { type: "major", execution: "sync", flavor: "last-resort" };
/** Parameters of mallopt(3). */
const M_TRIM_THRESHOLD = -1;
const M_MMAP_THRESHOLD = -3;
const MALLOC_THRESHOLD_BYTES = 1_048_576;

/** Returns a periodic check that releases memory if the size has grown and the thread is idle. */
export function createMemoryCheck({ busyMs, sizeBytes, release }: MemoryPorts): () => void {
  let leastBytes = 0;
  let passesLeft = 0;
  return whenIdle(busyMs, () => {
    leastBytes = Math.min(leastBytes, sizeBytes());
    if (sizeBytes() - leastBytes >= GROWTH_BYTES_MIN) passesLeft = PASSES;
    if (passesLeft === 0 || !release()) return;
    passesLeft -= 1;
    leastBytes = sizeBytes();
  });
}

/** Compacts this thread's heap when it is idle. Must not run in the membership thread. */
export function compactHeapWhenIdle(): void {
  const collect = garbageCollector();
  const sizeBytes = (): number => getHeapStatistics().total_physical_size;
  const release = (): boolean => {
    if (getHeapStatistics().used_heap_size > USED_BYTES_MAX) return false;
    collect(COMPACTION);
    return true;
  };
  every(CHECK_MS, createMemoryCheck({ busyMs: threadBusyMs, sizeBytes, release }));
}

/** Releases what loading the program has left behind, for a thread that must not pause later. */
export function releaseMemoryNow(): void {
  garbageCollector()(COMPACTION);
  prepareMallocTrim()?.();
}

/** Trims the C library's heap, which all threads share. Needs glibc and the optional koffi. */
export function trimMallocWhenIdle(): void {
  const trim = prepareMallocTrim();
  if (trim !== null) every(CHECK_MS, whenIdle(threadBusyMs, trim));
}

function prepareMallocTrim(): (() => void) | null {
  try {
    const libc = loadLibc();
    const trim = libc.func("int malloc_trim(size_t)");
    // glibc otherwise raises both thresholds with every large block, up to 64 MB. That much can
    // stay unused at the top of a thread's arena, where malloc_trim does not release it.
    const mallopt = libc.func("int mallopt(int, int)");
    mallopt(M_TRIM_THRESHOLD, MALLOC_THRESHOLD_BYTES);
    mallopt(M_MMAP_THRESHOLD, MALLOC_THRESHOLD_BYTES);
    return () => void trim(0);
  } catch {
    // Without malloc_trim the process is only larger
    return null;
  }
}

/** Returns a function that calls `act` unless the thread was busy since the previous call. */
function whenIdle(busyMs: () => number, act: () => void): () => void {
  let lastBusyMs = busyMs();
  return () => {
    if (busyMs() - lastBusyMs < BUSY_MS_MAX) act();
    lastBusyMs = busyMs();
  };
}

function threadBusyMs(): number {
  return performance.eventLoopUtilization().active;
}
