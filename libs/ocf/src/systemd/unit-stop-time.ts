/** The default timeouts of units and init scripts. Source: systemd 252, src/core/service.c. */
import { type UnitStatus, isFromInitScript, isWrapper } from "./unit-status.ts";

/** A resource's unit, followed by the other units that its stop waits for. */
type StoppedUnits = readonly UnitStatus[];

/** For every operation. It is a little more than systemd's own default of 90 s. */
export const SERVICE_TIMEOUT_MS = 100_000;
/**
 * At a shutdown, quorate-leave.service waits 600 s. The rest is left for the resources that stop
 * afterwards, and for the node's leave.
 */
export const STOP_TIMEOUT_MS_MAX = 540_000;
/** For SIGKILL to take effect, and for the executor to see that. */
const KILL_MS = 10_000;
/** systemd-sysv-generator gives this timeout to every script, so it says nothing about a daemon. */
const SCRIPT_WAIT_MS = 300_000;
const BEFORE_REBOOT = "run `quorate node stop` before a reboot";

/**
 * Returns the timeout within which systemd stops all `units`, by SIGKILL if need be. With a
 * shorter one, the node would be fenced for a daemon that systemd was about to end.
 */
export function stopTimeoutMs(units: StoppedUnits): number {
  return Math.min(Math.max(neededMs(units), SERVICE_TIMEOUT_MS), STOP_TIMEOUT_MS_MAX);
}

/** Returns null if the default timeout covers the longest stop that systemd allows. */
export function slowStopWarning(units: StoppedUnits): string | null {
  const [own] = units;
  if (own === undefined || hasScriptDefault(own) || neededMs(units) <= STOP_TIMEOUT_MS_MAX)
    return null;
  return (
    `TimeoutStopSec lets the stop of ${own.id} outlast the longest default timeout of ` +
    `${STOP_TIMEOUT_MS_MAX / 1_000} s, which gets the node fenced. If it can be that slow, set ` +
    `\`op stop timeout=TIME\`, and ${BEFORE_REBOOT}`
  );
}

/**
 * The members of a group stop in turn, within the time of one shutdown. `members` has their units
 * by resource id. Only raised timeouts count, since most daemons stop long before the default.
 */
export function slowGroupWarning(members: ReadonlyMap<string, StoppedUnits>): string | null {
  const slow = [...members]
    .map(([id, units]) => ({ id, waitMs: Math.max(0, ...units.map(chosenWaitMs)) }))
    .filter(({ waitMs }) => waitMs > SERVICE_TIMEOUT_MS);
  const totalMs = slow.reduce((sum, { waitMs }) => sum + waitMs, 0);
  if (slow.length < 2 || totalMs <= STOP_TIMEOUT_MS_MAX) return null;
  return (
    `${slow.map(({ id }) => id).join(", ")} stop in turn, and their TimeoutStopSec adds up to ` +
    "more than a shutdown allows, which gets the node fenced. If they can be that slow, " +
    BEFORE_REBOOT
  );
}

/** A related unit is usually ordered against the resource's own, so their times add up. */
function neededMs(units: StoppedUnits): number {
  const [ownMs = 0, ...othersMs] = units.map(longestStopMs);
  return Math.ceil((ownMs + Math.max(0, ...othersMs)) / 1_000) * 1_000 + KILL_MS;
}

/** The unit's timeout begins anew for each stop command, and for each round of SIGTERM. */
function longestStopMs(unit: UnitStatus): number {
  const { stopWaitMs, stopCommands, killMode, serviceType } = unit;
  if (isWrapper(unit) && stopCommands === 0) return 0;
  // The first round ends with the main process. Its children then get one of their own
  const hasSecondRound = killMode === "control-group" && !["", "oneshot"].includes(serviceType);
  return stopWaitMs * (stopCommands + (hasSecondRound ? 2 : 1));
}

function chosenWaitMs(unit: UnitStatus): number {
  return hasScriptDefault(unit) ? 0 : unit.stopWaitMs;
}

function hasScriptDefault(unit: UnitStatus): boolean {
  return isFromInitScript(unit) && unit.stopWaitMs === SCRIPT_WAIT_MS;
}
