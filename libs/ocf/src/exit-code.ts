/**
 * Exit codes of resource agents. Source: OCF Resource Agent API 1.1, section "Exit status codes".
 * The degraded codes are Pacemaker's, and those from `neverRun` on are specific to Quorate.
 */

export const OCF_EXIT = {
  ok: 0,
  error: 1,
  invalidParameter: 2,
  unimplemented: 3,
  insufficientPrivileges: 4,
  notInstalled: 5,
  notConfigured: 6,
  notRunning: 7,
  promoted: 8,
  promotedFailed: 9,
  degraded: 190,
  promotedDegraded: 191,
  /** Never returned by an agent: the agent was missing or could not be run. */
  neverRun: 192,
  /**
   * A stop has failed, and fencing would not help. The resource is blocked, whatever `on-fail`
   * says.
   */
  stopBlocked: 201,
  /** A probe has failed on a node where the resource was not expected. `on-fail` does not apply. */
  possiblyRunning: 202,
  /** A start has changed nothing, because it was not granted the disk that it found. */
  otherDisk: 203,
} as const;

/** The name of each exit code in status output. */
const NAMES: ReadonlyMap<number, string> = new Map([
  [OCF_EXIT.ok, "ok"],
  [OCF_EXIT.error, "error"],
  [OCF_EXIT.invalidParameter, "invalid parameter"],
  [OCF_EXIT.unimplemented, "unimplemented feature"],
  [OCF_EXIT.insufficientPrivileges, "insufficient privileges"],
  [OCF_EXIT.notInstalled, "not installed"],
  [OCF_EXIT.notConfigured, "not configured"],
  [OCF_EXIT.notRunning, "not running"],
  [OCF_EXIT.promoted, "promoted"],
  [OCF_EXIT.promotedFailed, "promoted (failed)"],
  [OCF_EXIT.degraded, "degraded"],
  [OCF_EXIT.promotedDegraded, "promoted (degraded)"],
  [OCF_EXIT.neverRun, "agent not run"],
  [OCF_EXIT.stopBlocked, "blocked"],
  [OCF_EXIT.possiblyRunning, "may be running"],
  [OCF_EXIT.otherDisk, "disk not granted"],
]);

export function ocfExitName(rc: number): string {
  return NAMES.get(rc) ?? `unknown (${rc})`;
}

/** True if a monitor's exit code means that the resource is active, even if degraded. */
export function meansActive(rc: number): boolean {
  return (
    rc === OCF_EXIT.ok ||
    rc === OCF_EXIT.promoted ||
    rc === OCF_EXIT.degraded ||
    rc === OCF_EXIT.promotedDegraded
  );
}

/**
 * Maps the exit codes of an init script's `status` action to OCF codes. 150 and 151 are defined by
 * Pacemaker, in the range that LSB reserves for applications.
 */
const LSB_STATUS: Readonly<Record<number, number>> = {
  0: OCF_EXIT.ok,
  1: OCF_EXIT.notRunning,
  2: OCF_EXIT.notRunning,
  3: OCF_EXIT.notRunning,
  150: OCF_EXIT.notInstalled,
  151: OCF_EXIT.insufficientPrivileges,
};
const LSB_ACTION: Readonly<Record<number, number>> = {
  0: OCF_EXIT.ok,
  2: OCF_EXIT.invalidParameter,
  3: OCF_EXIT.unimplemented,
  4: OCF_EXIT.insufficientPrivileges,
  5: OCF_EXIT.notInstalled,
  6: OCF_EXIT.notConfigured,
  7: OCF_EXIT.notRunning,
};

/**
 * Maps an init script's exit code to an OCF code. The `status` action has its own codes: 3 is
 * stopped, 1 and 2 are stopped with a leftover pid or lock file, and 4 (unknown) is an error, like
 * any undefined code. For other actions, LSB and OCF use the same codes. Source: LSB 5.0, "Init
 * Script Actions".
 */
export function ocfCodeOfLsb(action: string, code: number): number {
  return (action === "status" ? LSB_STATUS[code] : LSB_ACTION[code]) ?? OCF_EXIT.error;
}
