/** How long calls to a cluster may take, in ms. */

export interface CallLimits {
  /** Calls that only read. */
  readonly read: number;
  /** Changes that are answered once committed. */
  readonly change: number;
  /** Fencing: longer than the devices may take together. The policy-engine answers before that. */
  readonly fence: number;
}

export const DEFAULT_LIMITS_MS: CallLimits = { read: 5_000, change: 15_000, fence: 1_800_000 };
