/** One finding, good or bad. */

/** In the order in which they are told. */
export const PREFLIGHT_CHECKS = [
  "answers",
  "names",
  "clocks",
  "links",
  "devices",
  "addresses",
  "programs",
  "fencing",
  "versions",
  "space",
  "pauses",
] as const;
export type PreflightCheck = (typeof PREFLIGHT_CHECKS)[number];

/** `error`: something will fail, or data are in danger. `warning`: it may, or is not known. */
export type PreflightLevel = "ok" | "warning" | "error";

export interface PreflightRow {
  readonly check: PreflightCheck;
  /** Null: it is about no single node. */
  readonly node: string | null;
  readonly level: PreflightLevel;
  /** For people, without the node's name at its beginning. */
  readonly text: string;
  /** What to do; null when all is well. At level `ok` it is a recommendation. */
  readonly remedy: string | null;
}

const LEVELS: readonly PreflightLevel[] = ["error", "warning", "ok"];

/** Worst first, then in the order of the checks and by node. */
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
