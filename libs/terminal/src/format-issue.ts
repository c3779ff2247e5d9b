/**
 * Formats validation issues one per line, as `FILE:LINE:COLUMN: ...`, which editors and CI logs
 * turn into links.
 */
import type { Issue } from "@quorate/core";
import { visibleLine } from "./control-characters.ts";

/** Returns `FILE:LINE:COLUMN: error: path: message`, omitting any unknown part. */
export function issueLine(file: string, { severity, path, place, message }: Issue): string {
  const where = place === null ? file : `${file}:${place.line}:${place.column}`;
  return visibleLine(`${where}: ${severity}: ${path === "" ? "" : `${path}: `}${message}`);
}

export function countText(issues: readonly Pick<Issue, "severity">[]): string {
  const errors = issues.filter(({ severity }) => severity === "error").length;
  const warnings = issues.length - errors;
  return [plural(errors, "error"), plural(warnings, "warning")].join(", ");
}

export function plural(count: number, noun: string): string {
  return `${count} ${noun}${count === 1 ? "" : "s"}`;
}
