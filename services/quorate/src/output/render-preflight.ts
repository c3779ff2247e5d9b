/** Formats the `quorate preflight` table: problems and their remedies first, then passed checks. */
import type { PreflightFinding, PreflightReport } from "@quorate/client";
import { painted } from "@quorate/status-view";
import { labelled, plural, visibleLine } from "@quorate/terminal";

const LEVEL_COLUMNS = 9;
const CHECK_COLUMNS = 11;
const LABELS = { error: "ERROR", warning: "WARNING", ok: "ok" } as const;
const COLOURS = { error: "red", warning: "yellow", ok: "green" } as const;

export function renderPreflight(
  { cluster, nodes, rows }: PreflightReport,
  columns: number,
  isPainted = false,
): string {
  const problems = merged(rows.filter(({ level }) => level !== "ok"));
  const well = rows.filter(({ level, remedy }) => level === "ok" && remedy === null);
  const advice = merged(rows.filter(({ level, remedy }) => level === "ok" && remedy !== null));
  const headed = ({ level, check, remedy }: PreflightFinding, text: string): string => {
    const label = level === "ok" && remedy !== null ? "NOTE" : LABELS[level];
    const head = label.padEnd(LEVEL_COLUMNS) + visibleLine(check).padEnd(CHECK_COLUMNS);
    const rest = labelled(head, text, columns).join("\n").slice(label.length);
    return (isPainted && label !== "NOTE" ? painted(COLOURS[level], label) : label) + rest;
  };
  const below = " ".repeat(LEVEL_COLUMNS);
  const title = problems.length === 0 ? "no problems" : plural(problems.length, "problem");
  const lines = [`Cluster ${visibleLine(cluster)}, ${plural(nodes.length, "node")}: ${title}`, ""];
  for (const row of [...problems, ...advice]) {
    lines.push(headed(row, row.node ?? row.text));
    if (row.node !== null) lines.push(...labelled(below, row.text, columns));
    if (row.remedy !== null) lines.push(...labelled(`${below}-> `, row.remedy, columns));
    lines.push("");
  }
  return [...lines, ...well.map((row) => headed(row, row.text))].join("\n").trimEnd();
}

/** Merges identical findings from several nodes into one row, whose `node` lists them. */
function merged(rows: readonly PreflightFinding[]): readonly PreflightFinding[] {
  const groups = Map.groupBy(rows, (row) =>
    [row.check, row.level, row.text, row.remedy].join("\n"),
  );
  return [...groups.values()].map((same) => {
    return { ...same[0]!, node: same.flatMap(({ node }) => node ?? []).join(", ") || null };
  });
}
