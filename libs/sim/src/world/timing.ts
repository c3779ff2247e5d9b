/** The times that most simulations shorten, to keep their runs cheap. */

export interface Timing {
  /** `policyEngine.initialDeadTimeMs`. */
  readonly initialDeadTimeMs: number;
  /** `watchdog.leaseMs`. */
  readonly watchdogLeaseMs: number;
  /** `fencing.rehearsalMinutes`. */
  readonly deviceCheckIntervalMs: number;
  /** The time from a reset, or from the return of power, until the services start. */
  readonly bootMs: { readonly least: number; readonly more: number };
  /** If true, a machine that a fence device switches on needs no time to boot. */
  readonly bootsAtOnce: boolean;
}

export const QUICK_TIMING: Timing = {
  initialDeadTimeMs: 8_000,
  watchdogLeaseMs: 3_000,
  deviceCheckIntervalMs: 60_000,
  bootMs: { least: 500, more: 6_000 },
  bootsAtOnce: true,
};

/** The defaults of quorate.yaml, and the boot of a virtual machine. */
export const PRODUCTION_TIMING: Timing = {
  initialDeadTimeMs: 60_000,
  watchdogLeaseMs: 10_000,
  deviceCheckIntervalMs: 3_600_000,
  bootMs: { least: 5_000, more: 15_000 },
  bootsAtOnce: false,
};
