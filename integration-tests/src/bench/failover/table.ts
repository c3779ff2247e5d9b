/** The failover benchmark's report as tables of at most 80 columns. */
import { type Goal, type Report, type Row, type Spread, systemName } from "./report.ts";

/** The first column is aligned left, the others right. */
const ROW_WIDTHS = [24, 21, 21, 7, 7];
const PAUSE_WIDTHS = [24, 12, 12, 25];
const GOAL_WIDTHS = [40, 10, 10, 13];

export function renderReport(report: Report): string {
  const { commit, toleranceMs, failovers, phases } = report;
  const compare = (title: string, rows: readonly Row[], other: "against" | "pacemaker"): string =>
    table(ROW_WIDTHS, [
      [title, "quorate", systemName(other, commit), "ratio", "runs"],
      ...rows.map((row) => [
        row.title,
        spreadText(row.quorate, row.unit),
        spreadText(row[other], row.unit),
        row.ratios[other]?.toFixed(2) ?? "-",
        `${row.quorate?.count ?? 0}/${row[other]?.count ?? 0}`,
      ]),
    ]);
  const ofCommit = [...failovers, ...phases].filter((row) => row.against !== null);
  return [
    table(PAUSE_WIDTHS, [
      ["Longest pause, s", "survived", "fenced", `tolerance of ${toleranceMs / 1_000} s`],
      ...report.pauses.map(({ system, survivedMs, fencedMs, verified }) => [
        system,
        seconds(survivedMs),
        seconds(fencedMs),
        verified ? "verified" : "NOT VERIFIED",
      ]),
    ]),
    compare("Failover, s", failovers, "pacemaker"),
    compare("Steps of power loss, s", phases, "pacemaker"),
    compare("Against the commit, s", ofCommit, "against"),
    compare("Other figures", report.others, "pacemaker"),
    table(GOAL_WIDTHS, [["Goal", "median", "at most", "result"], ...report.goals.map(goalCells)]),
    report.errors.map((error) => `Failed: ${error}`).join("\n"),
  ]
    .filter((part) => part !== "")
    .join("\n\n");
}

/** Formats a table whose first line is the heading. Returns "" if there are no other lines. */
function table(widths: readonly number[], lines: readonly (readonly string[])[]): string {
  if (lines.length < 2) return "";
  const pad = (cell: string, column: number): string =>
    column === 0 ? cell.padEnd(widths[0]!) : ` ${cell}`.padStart(widths[column]!);
  return lines.map((cells) => cells.map(pad).join("")).join("\n");
}

function goalCells({ title, unit, value, limit, met }: Goal): string[] {
  const text = (number: number): string =>
    unit === "ms" ? `${seconds(number)} s` : number.toFixed(3);
  if (value === null) return [title, "-", text(limit), "not measured"];
  return [title, text(value), text(limit), met === true ? "met" : "MISSED"];
}

function spreadText(spread: Spread | null, unit: Row["unit"]): string {
  if (spread === null) return "-";
  const text = (value: number): string => (unit === "ms" ? seconds(value) : value.toFixed(1));
  const { median, min, max, count } = spread;
  return count === 1 ? text(median) : `${text(median)} (${text(min)}-${text(max)})`;
}

export function seconds(ms: number | null): string {
  return ms === null ? "-" : (ms / 1_000).toFixed(2);
}
