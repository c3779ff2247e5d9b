/**
 * Reads the kernel counters that can explain a scheduling delay of the calling thread. All the
 * counters are in /proc, so a read never waits for a disk. Source: proc(5), and the kernel's
 * sched-stats and psi documents.
 */
import { closeSync, openSync, readSync } from "node:fs";
import type { SchedulingCounters } from "@quorate/membership";

/** The unit of /proc/stat on all supported platforms. */
const MS_PER_CLOCK_TICK = 10;
/**
 * A read buffer that is large enough for the CPU lines of /proc/stat on a machine with several
 * hundred CPUs.
 */
const buffer = Buffer.allocUnsafe(32_768);

export function readSchedulingCounters(
  read: (path: string) => string = readProcFile,
): SchedulingCounters {
  const [runNs, waitNs] = read("/proc/thread-self/schedstat").split(" ");
  const threadStat = read("/proc/thread-self/stat");
  // The thread's name is in parentheses, and may contain spaces
  const majorFaults = threadStat.slice(threadStat.lastIndexOf(")") + 2).split(" ")[9];
  return {
    runnableMs: finite((Number(runNs) + Number(waitNs)) / 1e6),
    stealMs: stealMsPerCpu(read("/proc/stat")),
    majorFaults: finite(Number(majorFaults)),
    memoryStallMs: stallMs(read("/proc/pressure/memory")),
    ioStallMs: stallMs(read("/proc/pressure/io")),
  };
}

function stealMsPerCpu(stat: string): number | null {
  const ticks = /^cpu +(?:\d+ ){7}(\d+)/.exec(stat)?.[1];
  const cpus = stat.match(/^cpu\d/gm)?.length ?? 1;
  return finite((Number(ticks) * MS_PER_CLOCK_TICK) / cpus);
}

function stallMs(pressure: string): number | null {
  return finite(Number(/^some .*total=(\d+)/.exec(pressure)?.[1]) / 1_000);
}

function finite(value: number): number | null {
  return Number.isFinite(value) ? value : null;
}

/** Returns "" if this kernel or container does not provide the file. */
function readProcFile(path: string): string {
  try {
    const file = openSync(path, "r");
    try {
      return buffer.toString("latin1", 0, readSync(file, buffer));
    } finally {
      closeSync(file);
    }
  } catch {
    return "";
  }
}
