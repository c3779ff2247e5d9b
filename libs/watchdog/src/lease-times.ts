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
  /** How long a confirmation from the cluster is valid, counted from when it was requested. */
  readonly leaseMs: number;
  /** The device resets the machine if it is not fed for this long. */
  readonly timeoutMs: number;
}

/**
 * Returns the longest time until the machine is reset. The last decision to feed the device is made
 * within the lease. That write may be delayed by up to one timeout, since otherwise the device
 * resets anyway. The device then waits one more timeout.
 */
export function resetsWithinMs({ leaseMs, timeoutMs }: WatchdogTimes): number {
  return leaseMs + 2 * timeoutMs;
}

/**
 * The limits that the cluster's configuration puts on a node's lease. `leastLeaseMs` lets the node
 * survive a loss of quorum within `pause-tolerance`; it is absent without that property.
 * `resetsWithinMsMax` is the longest reset time that a node may promise under a fixed
 * `stonith-watchdog-timeout`; it is absent if there is no limit.
 */
export interface LeaseBounds {
  readonly leastLeaseMs?: number;
  readonly resetsWithinMsMax?: number;
}

/**
 * The time needed to renew a lease after quorum returns: one query interval, an election, and the
 * recovery of the message bus.
 */
const LEASE_RENEWAL_MS = 5_000;

export function leaseBounds(root: XmlElement): LeaseBounds {
  const toleranceMs = clusterValue(makeCib(root), "pause-tolerance");
  if (toleranceMs <= 0) return {};
  const leastLeaseMs = toleranceMs + LEASE_RENEWAL_MS;
  const configured = configuredWait(root);
  if (configured === 0 || configured === "as needed") return { leastLeaseMs };
  return { leastLeaseMs, resetsWithinMsMax: longestNoticeMs(configured) };
}
