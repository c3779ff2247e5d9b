/** Formats the `quorate preflight` table: problems and their remedies first, then passed checks. */
import type { PreflightFinding, PreflightReport } from "@quorate/client";
import { painted } from "@quorate/status-view";
import { visibleLine, wrap } from "@quorate/terminal";

const LEVEL_COLUMNS = 9;
const CHECK_COLUMNS = 11;
const LABELS = { error: "ERROR", warning: "WARNING", ok: "ok" } as const;

export function renderPreflight(
  { cluster, nodes, rows }: PreflightReport,
  columns: number,
): string {
  const problems = merged(rows.filter(({ level }) => level !== "ok"));
  const well = rows.filter(({ level, remedy }) => level === "ok" && remedy === null);
  const advice = merged(rows.filter(({ level, remedy }) => level === "ok" && remedy !== null));
  const count = problems.length === 1 ? "1 problem" : `${problems.length} problems`;
  const title = problems.length === 0 ? "no problems" : count;
  const fold = (text: string, first: string): readonly string[] => {
    const lead = { first, rest: " ".repeat(first.length), columns };
    return wrap(visibleLine(text), lead);
  };
  const below = " ".repeat(LEVEL_COLUMNS);
  return [
    `Cluster ${visibleLine(cluster)}, ${nodes.length === 1 ? "1 node" : `${nodes.length} nodes`}: ${title}`,
    "",
    ...[...problems, ...advice].flatMap(({ row, on }) => [
      ...(on.length === 0
        ? fold(row.text, headOf(row))
        : [...fold(on.join(", "), headOf(row)), ...fold(row.text, below)]),
      ...(row.remedy === null ? [] : fold(row.remedy, `${below}-> `)),
      "",
    ]),
    ...well.flatMap((row) => fold(row.text, headOf(row))),
  ]
    .join("\n")
    .trimEnd();
}

function headOf({ level, check, remedy }: PreflightFinding): string {
  const label = level === "ok" && remedy !== null ? "NOTE" : LABELS[level];
  return label.padEnd(LEVEL_COLUMNS) + visibleLine(check).padEnd(CHECK_COLUMNS);
}

interface Merged {
  readonly row: PreflightFinding;
  readonly on: string[];
}

/** Merges identical findings from several nodes into one row. */
function merged(rows: readonly PreflightFinding[]): readonly Merged[] {
  const found = new Map<string, Merged>();
  for (const row of rows) {
    const key = JSON.stringify([row.check, row.level, row.text, row.remedy]);
    const known = found.get(key) ?? { row, on: [] };
    if (row.node !== null) known.on.push(row.node);
    found.set(key, known);
  }
  return [...found.values()];
}

const COLOURS = { ERROR: "red", WARNING: "yellow", ok: "green" } as const;

/** Colors the ERROR, WARNING or ok label at the start of each row. */
export function paintPreflight(text: string): string {
  return text.replaceAll(/^(?:ERROR|WARNING|ok)(?= )/gm, (label) =>
    painted(COLOURS[label as keyof typeof COLOURS], label),
  );
}
