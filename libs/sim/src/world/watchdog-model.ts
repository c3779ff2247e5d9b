/** How the machines of one run reset themselves. */
import type { Prng } from "@quorate/core";

export interface WatchdogModel {
  /** The timeout of the watchdog device. */
  readonly timeoutMs: number;
  /** False for a machine on which neither sysrq nor the reboot command works. */
  readonly canResetAtOnce: boolean;
  /** True if the death of the watchdog service feeds the device, as with most Linux drivers. */
  readonly feedsOnClose: boolean;
}

/** Keeps runs short. Only the device resets the machine, so no wait that is too short is hidden. */
export const QUICK_WATCHDOG: WatchdogModel = {
  timeoutMs: 1_000,
  canResetAtOnce: false,
  feedsOnClose: false,
};

const TIMEOUT_SECONDS_MAX = 60;

/** Draws a timeout of 1 to 60 s. Short ones are more likely, because they cost less to simulate. */
export function drawWatchdog(prng: Prng): WatchdogModel {
  const timeoutMs = 1_000 * (1 + prng.below(1 + prng.below(TIMEOUT_SECONDS_MAX)));
  return { timeoutMs, canResetAtOnce: prng.below(2) === 0, feedsOnClose: prng.below(4) !== 0 };
}

/**
 * Returns how much longer than with `QUICK_WATCHDOG` a fencing by elapsed time may take: three
 * timeouts, and the allowance for clock drift. Deadlines that include such a fencing grow by this.
 */
export function extraWaitMs({ timeoutMs }: WatchdogModel): number {
  return Math.ceil(3.2 * (timeoutMs - QUICK_WATCHDOG.timeoutMs));
}
