/** How an attempt divides the time of a device; see attempt.ts and device-times.ts. */

/**
 * How long a device that took a command may go on saying the opposite before the command is given
 * again.
 */
export const VERIFY_WINDOW_MS = 10_000;
export const RETRY_PAUSE_MS = 250;
/**
 * A question takes seconds: with the whole `stonith-timeout` for each, a failover would wait for
 * nothing.
 */
export const QUESTION_MS = 20_000;
/**
 * Where devices share one time, so much of a device's is for its command; the rest is for the
 * status.
 */
export const COMMAND_SHARE = 0.6;
/** And so much for the question whether it feeds the target. */
export const IDENTIFY_SHARE = 0.3;
/**
 * A command is not repeated when more than this much of its time is over: the agent would be ended
 * midway.
 */
export const RETRY_UNTIL_SHARE = 0.7;
