/** The times that most simulations shorten, to keep their runs cheap. */
import { DELIVERY_DEFAULTS } from "@quorate/notifier";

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
  /** `stonith-timeout`. */
  readonly fenceTimeoutMs: number;
  /** The timeout of every operation of a resource. */
  readonly operationTimeoutMs: number;
  readonly monitorIntervalMs: number;
  /** The longest delay between two attempts to deliver an event. */
  readonly deliveryRetryMsMax: number;
}

export const QUICK_TIMING: Timing = {
  initialDeadTimeMs: 8_000,
  watchdogLeaseMs: 3_000,
  deviceCheckIntervalMs: 60_000,
  bootMs: { least: 500, more: 6_000 },
  bootsAtOnce: true,
  fenceTimeoutMs: 5_000,
  operationTimeoutMs: 5_000,
  monitorIntervalMs: 2_000,
  deliveryRetryMsMax: 4_000,
};

/** The defaults of quorate.yaml and of the CIB, and the boot of a virtual machine. */
export const PRODUCTION_TIMING: Timing = {
  initialDeadTimeMs: 60_000,
  watchdogLeaseMs: 10_000,
  deviceCheckIntervalMs: 3_600_000,
  bootMs: { least: 5_000, more: 15_000 },
  bootsAtOnce: false,
  fenceTimeoutMs: 60_000,
  operationTimeoutMs: 20_000,
  monitorIntervalMs: 10_000,
  deliveryRetryMsMax: DELIVERY_DEFAULTS.retryMs.max,
};
