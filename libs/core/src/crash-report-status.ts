/** The result of a node's test of its crash reports, as stored in a transient attribute. */
import type { NodeName } from "./ids.ts";

export const CRASH_REPORTS_ATTRIBUTE = "#crash-reports";

export interface CrashReportStatus {
  /** The peers that have received this node's test line, sorted. */
  readonly reaches: readonly NodeName[];
  readonly problem: string | null;
}

/** Returns null if the node has no result yet. */
export function parseCrashReportStatus(text: string | null): CrashReportStatus | null {
  try {
    const { reaches, problem } = JSON.parse(text ?? "") as Record<string, unknown>;
    const isValid =
      Array.isArray(reaches) &&
      reaches.every((node) => typeof node === "string") &&
      (problem === null || typeof problem === "string");
    return isValid ? { reaches, problem } : null;
  } catch {
    return null;
  }
}
