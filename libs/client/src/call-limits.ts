/** Timeouts for calls to a cluster, in milliseconds. */

export interface CallLimits {
  /** Calls that only read. */
  readonly read: number;
  /** Changes, which are answered once committed. */
  readonly change: number;
  /** Fencing. Must exceed the devices' combined timeouts, so that the server answers first. */
  readonly fence: number;
}

export const DEFAULT_LIMITS_MS: CallLimits = { read: 5_000, change: 15_000, fence: 1_800_000 };
