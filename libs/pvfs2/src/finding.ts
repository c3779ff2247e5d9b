/** A problem found in a PVFS2 configuration. */

/**
 * `error`: failover fails or loses data. `warning`: applications may notice a failover. `advice`:
 * failover works but could be quicker.
 */
export type Severity = "error" | "warning" | "advice";

export interface Finding {
  readonly severity: Severity;
  /** Null if the finding is about the CIB. */
  readonly file: string | null;
  /** The 1-based line, or null if the finding is about the whole file. */
  readonly line: number | null;
  readonly message: string;
  /** Suggested replacement lines. Empty if the message itself says what to do. */
  readonly instead: readonly string[];
}
