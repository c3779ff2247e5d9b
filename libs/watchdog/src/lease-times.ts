/**
 * Self-fencing by a watchdog: how long a node can keep running after its fencing has begun.
 * The argument is in docs/adr/0024-watchdog.md.
 */
import {
  type XmlElement,
  clusterValue,
  configuredWait,
  longestNoticeMs,
  makeCib,
} from "@quorate/cib";

export interface WatchdogTimes {
  /** From the question whether the node may live, to the last moment at which its answer counts. */
  readonly leaseMs: number;
  /** Of the device: without a sign of life for so long, it resets the machine. */
  readonly timeoutMs: number;
}

/**
 * The last sign of life was decided on within the lease. It may reach the device late, but no later
 * than the time-out after the one before, or the machine is reset by then. And then it lasts for
 * one time-out more.
 */
export function resetsWithinMs({ leaseMs, timeoutMs }: WatchdogTimes): number {
  return leaseMs + 2 * timeoutMs;
}

/**
 * What the cluster's configuration asks of a node's lease. `leastLeaseMs` lets the node outlast a
 * loss of quorum that `pause-tolerance` tolerates; 0 without that property. `resetsWithinMsMax` is
 * the longest notice that a fixed `stonith-watchdog-timeout` covers; absent if there is no limit.
 */
export interface LeaseBounds {
  readonly leastLeaseMs?: number;
  readonly resetsWithinMsMax?: number;
}

/** After quorum has returned: one interval between questions, an election, and the bus. */
const LEASE_RENEWAL_MS = 5_000;

export function leaseBounds(root: XmlElement): LeaseBounds {
  const toleranceMs = clusterValue(makeCib(root), "pause-tolerance");
  if (toleranceMs <= 0) return {};
  const leastLeaseMs = toleranceMs + LEASE_RENEWAL_MS;
  const configured = configuredWait(root);
  if (configured === 0 || configured === "as needed") return { leastLeaseMs };
  return { leastLeaseMs, resetsWithinMsMax: longestNoticeMs(configured) };
}
