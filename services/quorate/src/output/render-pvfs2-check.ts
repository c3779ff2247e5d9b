/** Formats PVFS2 findings as `file:line:` messages, which editors can jump to. */
import { textOfLines, plural } from "@quorate/terminal";
import type { Pvfs2Check } from "@quorate/pvfs2";

export interface FindingCounts {
  readonly errors: number;
  readonly warnings: number;
  readonly advice: number;
}

export function countFindings({ findings }: Pick<Pvfs2Check, "findings">): FindingCounts {
  const countOf = (wanted: string): number =>
    findings.filter(({ severity }) => severity === wanted).length;
  return { errors: countOf("error"), warnings: countOf("warning"), advice: countOf("advice") };
}

/**
 * Renders the findings, followed by a summary line. `name` is the name of the PVFS2 configuration
 * file.
 */
export function renderPvfs2Check(
  check: Pvfs2Check,
  { name, cibName }: { readonly name: string; readonly cibName: string },
): string {
  const lines = check.findings.flatMap(({ severity, file, line, message, instead }) => {
    const where = `${file ?? cibName}${line === null ? "" : `:${line}`}`;
    return [`${where}: ${severity}: ${message}`, ...insteadLines(instead)];
  });
  const unchecked = check.unchecked.map((text) => `  * ${text}`);
  const heading = unchecked.length === 0 ? [] : ["Not checked:"];
  return textOfLines([...lines, ...heading, ...unchecked, sumUp(name, check), ""]);
}

function insteadLines(instead: readonly string[]): readonly string[] {
  return instead.map((text, at) => `${at === 0 ? "    write: " : "           "}${text}`);
}

function sumUp(name: string, check: Pvfs2Check): string {
  const { errors, warnings, advice } = countFindings(check);
  const counts = `${plural(errors, "error")}, ${plural(warnings, "warning")}, ${advice} advice`;
  return `${name}: ${verdict(errors, check.unchecked.length)} (${counts})`;
}

/**
 * Returns the verdict for the summary line. The verdict is "ready" only if there are no errors and
 * no check was skipped.
 */
function verdict(errors: number, unchecked: number): string {
  if (errors > 0) return "NOT ready for failover";
  return unchecked > 0 ? "no errors in the checks that ran" : "ready for failover";
}
