/** One row of the preflight report: a problem or a passed check. */

/** All checks, in report order. */
export const PREFLIGHT_CHECKS = [
  "answers",
  "names",
  "clocks",
  "links",
  "firewall",
  "devices",
  "addresses",
  "programs",
  "starts",
  "fencing",
  "failover",
  "versions",
  "space",
  "security",
  "pauses",
] as const;
export type PreflightCheck = (typeof PREFLIGHT_CHECKS)[number];

/**
 * `error` means that something will fail or data is at risk. `warning` means that something might
 * fail, or could not be checked.
 */
export type PreflightLevel = "ok" | "warning" | "error";

export interface PreflightRow {
  readonly check: PreflightCheck;
  /** Null if the finding is not about a single node. */
  readonly node: string | null;
  readonly level: PreflightLevel;
  /** The human-readable finding. The report prints the node name separately, before this text. */
  readonly text: string;
  /**
   * The suggested fix, or null if none is needed. If `level` is `ok`, the fix is only a
   * recommendation.
   */
  readonly remedy: string | null;
}

/** A finding, with its effect on a failover. */
export interface CheckRow extends PreflightRow {
  /** The primitives that the node cannot start. */
  readonly prevents?: readonly string[];
  /** Set if their start would not fail in a way that makes the cluster try another node. */
  readonly isFatal?: true;
  /** The fence devices that the node cannot use. */
  readonly disables?: readonly string[];
}

const LEVELS: readonly PreflightLevel[] = ["error", "warning", "ok"];

/** Orders rows by severity (worst first), then by check, then by node. */
export function compareRows(a: PreflightRow, b: PreflightRow): number {
  return (
    LEVELS.indexOf(a.level) - LEVELS.indexOf(b.level) ||
    PREFLIGHT_CHECKS.indexOf(a.check) - PREFLIGHT_CHECKS.indexOf(b.check) ||
    compareTexts(a.node ?? "", b.node ?? "") ||
    compareTexts(a.text, b.text)
  );
}

function compareTexts(a: string, b: string): number {
  if (a === b) return 0;
  return a < b ? -1 : 1;
}
