/** Finds the likely cause of a scheduling delay from the kernel's counters. Pure. */

/**
 * `network` can only explain missing heartbeats from a peer. The other causes explain why a node's
 * membership service did not run.
 */
export const DELAY_CAUSES = ["paused", "cpu", "paging", "disk", "network", "unknown"] as const;
export type DelayCause = (typeof DELAY_CAUSES)[number];

/** A period in which a node's membership service did not run. */
export interface Delay {
  readonly durationMs: number;
  readonly cause: DelayCause;
}

/** Cumulative counters; each is null if the kernel does not provide it. */
export interface SchedulingCounters {
  /** Time in which this thread ran or waited for a CPU. */
  readonly runnableMs: number | null;
  /** Time that the hypervisor took from the machine, per CPU. */
  readonly stealMs: number | null;
  /** Page faults of this thread that needed a disk. */
  readonly majorFaults: number | null;
  /** Time in which some task of the machine waited for memory. */
  readonly memoryStallMs: number | null;
  /** Time in which some task of the machine waited for a disk. */
  readonly ioStallMs: number | null;
}

/**
 * A kernel counter is taken as the cause of a delay if the counter grew by at least this fraction
 * of the delay's duration.
 */
const EXPLAINING_SHARE = 0.5;

/**
 * Returns the likely cause of a delay. Checks per-thread counters before machine-wide ones, which
 * other processes also affect. If no counter explains the delay, the cause is `paused`: the kernel
 * did not see the thread wait for anything.
 */
export function delayCause(
  durationMs: number,
  { before, after }: { readonly before: SchedulingCounters; readonly after: SchedulingCounters },
): DelayCause {
  const growth = (name: keyof SchedulingCounters): number =>
    (after[name] ?? 0) - (before[name] ?? after[name] ?? 0);
  const explains = (name: keyof SchedulingCounters): boolean =>
    growth(name) >= durationMs * EXPLAINING_SHARE;
  if (explains("runnableMs")) return "cpu";
  const waitedForPages = after.ioStallMs === null || explains("ioStallMs");
  if (growth("majorFaults") > 0 && waitedForPages) return "paging";
  if (explains("stealMs")) return "cpu";
  if (explains("memoryStallMs")) return "paging";
  if (explains("ioStallMs")) return "disk";
  return after.runnableMs === null ? "unknown" : "paused";
}
