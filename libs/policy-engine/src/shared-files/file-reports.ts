/**
 * The state of each member's shared files, in a private attribute. The DC reads it before
 * a start, and the readiness names the files that a node lacks.
 */
import type { Cib } from "@quorate/cib";
import type { BootId, LogIndex, NodeName } from "@quorate/core";
import { transientAttribute } from "@quorate/replica";
import { privateName } from "../node-state/private-attributes.ts";

export const FILE_REPORT: string = privateName("#files");

export interface FileReport {
  readonly bootId: BootId;
  /** The node has tried to write every file up to this version. */
  readonly version: LogIndex;
  /** The number of files that differ or cannot be written, and the first of their paths. */
  readonly lacking: number;
  readonly paths: readonly string[];
}

export function fileReportOf(cib: Cib, node: NodeName): FileReport | null {
  try {
    const report = JSON.parse(transientAttribute(cib, node, FILE_REPORT) ?? "null") as FileReport;
    return Array.isArray(report?.paths) ? report : null;
  } catch {
    return null;
  }
}

/** Returns 0 if there is no file. */
export function newestVersion(files: ReadonlyMap<string, { version: LogIndex }>): LogIndex {
  return Math.max(0, ...files.values().map(({ version }) => version));
}
