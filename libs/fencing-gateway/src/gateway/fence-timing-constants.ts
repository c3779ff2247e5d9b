/** Timing constants for fencing attempts; see attempt.ts and device-action-timeouts.ts. */

/** How long to poll the status after a device accepted a command, before repeating the command. */
export const VERIFY_WINDOW_MS = 10_000;
export const RETRY_PAUSE_MS = 250;
/**
 * Default timeout for `list` and `status` queries. A working device answers within seconds, so
 * waiting for the full `stonith-timeout` would only delay a failover.
 */
export const QUERY_TIMEOUT_MS = 20_000;
/**
 * A long command timeout shows that the device is slow. A query then gets this fraction of it: an
 * agent's `off` consists of a query, the command and another query.
 */
export const QUERY_SHARE: number = 1 / 3;
/**
 * If all devices of a request share one timeout, the power command may use this fraction of each
 * device's share. The rest is for verifying the power state.
 */
export const COMMAND_SHARE = 0.6;
/**
 * If all devices of a request share one timeout, the check whether a device can fence the target
 * may use this fraction of that device's share.
 */
export const IDENTIFY_SHARE = 0.3;
/**
 * Do not retry a command after this fraction of its timeout has passed: the agent would be killed
 * midway.
 */
export const RETRY_UNTIL_SHARE = 0.7;
