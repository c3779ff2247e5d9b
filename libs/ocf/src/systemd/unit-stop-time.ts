/** The default timeouts of units and init scripts. Source: systemd.service(5), systemd.kill(5). */
import type { UnitStatus } from "./unit-status.ts";

/** For every operation. It is a little more than systemd's own default of 90 s. */
export const SERVICE_TIMEOUT_MS = 100_000;
/**
 * At a shutdown, quorate-leave.service waits 600 s. The rest is left for the resources that stop
 * afterwards, and for the node's leave.
 */
export const STOP_TIMEOUT_MS_MAX = 540_000;
/** For SIGKILL to take effect, and for the executor to see that. */
const KILL_MS = 10_000;

/**
 * Returns the timeout within which systemd stops each of `units`, by SIGKILL if need be. With a
 * shorter one, the node would be fenced for a daemon that systemd was about to end.
 */
export function stopTimeoutMs(units: readonly UnitStatus[]): number {
  // The unit's timeout begins anew for each command, and for the signal between them
  const times = units.map(({ stopWaitMs, stopCommands }) => stopWaitMs * (stopCommands + 1));
  const neededMs = Math.ceil(Math.max(0, ...times) / 1_000) * 1_000 + KILL_MS;
  return Math.min(Math.max(neededMs, SERVICE_TIMEOUT_MS), STOP_TIMEOUT_MS_MAX);
}
