/** Timeouts for calls to a cluster, in milliseconds. */

export interface CallLimits {
  /** The timeout for calls that only read. */
  readonly read: number;
  /** The timeout for changes, which are answered once they are committed. */
  readonly change: number;
  /**
   * The timeout for fence calls. It must exceed the sum of the fence devices' timeouts, so that the
   * server answers before the client gives up.
   */
  readonly fence: number;
}

export const DEFAULT_LIMITS_MS: CallLimits = { read: 5_000, change: 15_000, fence: 1_800_000 };

/** A change gets its usual time again for each full MiB of XML. */
export function changeLimitMs(
  { change }: CallLimits,
  operations: readonly { readonly xml: string }[],
): number {
  const length = operations.reduce((sum, { xml }) => sum + xml.length, 0);
  return change * (1 + Math.floor(length / 1_048_576));
}

/** The limit of calls that wait for long work in a thread, such as many runs of the scheduler. */
export function analysisLimitMs({ change }: CallLimits): number {
  return Math.max(change, 120_000);
}
