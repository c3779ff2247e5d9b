/** Timing constants for fencing attempts; see attempt.ts and device-times.ts. */

/** How long to poll the status after a device accepted a command, before repeating the command. */
export const VERIFY_WINDOW_MS = 10_000;
export const RETRY_PAUSE_MS = 250;
/**
 * Default timeout for `list` and `status`. They take seconds, so allowing the full
 * `stonith-timeout` would only delay a failover.
 */
export const QUERY_TIMEOUT_MS = 20_000;
/**
 * When a request's devices share one timeout, each device may use this fraction of its time for the
 * command. The rest is for verifying the power state.
 */
export const COMMAND_SHARE = 0.6;
/**
 * When a request's devices share one timeout, each device may use this fraction of its time to
 * check whether it can fence the target.
 */
export const IDENTIFY_SHARE = 0.3;
/**
 * Do not retry a command after this fraction of its timeout has passed: the agent would be killed
 * midway.
 */
export const RETRY_UNTIL_SHARE = 0.7;
