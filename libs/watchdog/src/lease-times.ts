/**
 * Computes how long a node that self-fences with a watchdog can keep running after its fencing has
 * begun. docs/adr/0024-watchdog.md explains why these times are safe.
 */
import {
  type XmlElement,
  clusterValue,
  configuredWait,
  longestNoticeMs,
  makeCib,
} from "@quorate/cib";

export interface WatchdogTimes {
  /**
   * How long the node may keep feeding the watchdog after the cluster confirms its membership,
   * counted from when the node requested the confirmation.
   */
  readonly leaseMs: number;
  /** The watchdog device resets the machine after this long without being fed. */
  readonly timeoutMs: number;
}

/**
 * Returns the longest time until the machine is reset: the lease plus three device timeouts. The
 * last decision to feed the device is made within the lease. That write can be delayed by up to one
 * timeout, because a longer delay would itself cause the reset. The process can die up to one
 * timeout after the write, and Linux then feeds the device as it closes the file. After that, the
 * device waits one more timeout.
 */
export function resetsWithinMs({ leaseMs, timeoutMs }: WatchdogTimes): number {
  return leaseMs + 3 * timeoutMs;
}

/**
 * The limits that the cluster's configuration puts on a node's watchdog lease.
 * - `leastLeaseMs`: the minimum lease with which the node survives a loss of quorum as long as
 *   `pause-tolerance`. Absent if that option is not set.
 * - `resetsWithinMsMax`: the longest reset time that a node may promise under a fixed
 *   `stonith-watchdog-timeout`. Absent if there is no limit.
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
