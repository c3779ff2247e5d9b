/** What is wrong with a configuration, for people and programs. */

/**
 * `error`: failover fails or loses data. `warning`: applications may notice a failover. `advice`:
 * it works, and could be quicker.
 */
export type Severity = "error" | "warning" | "advice";

export interface Finding {
  readonly severity: Severity;
  /** Null: the CIB. */
  readonly file: string | null;
  /** From 1; null: the file as a whole. */
  readonly line: number | null;
  readonly message: string;
  /** Lines to write instead; none where the message says what to do. */
  readonly instead: readonly string[];
}
