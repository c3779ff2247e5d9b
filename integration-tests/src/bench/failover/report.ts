/** Turns the samples of the failover benchmark into medians, ratios and goals. */
import { type Summary, median, summarize } from "../table.ts";
import { JUST_ABOVE, JUST_BELOW, type PauseLimit, pauseLimit } from "./pause-search.ts";
import { type Row, isResourceFault } from "./rows.ts";
import { type Column, type Sample, type Times, columnName, isSameColumn } from "./samples.ts";

export interface Setting {
  readonly columns: readonly Column[];
  readonly rows: readonly Row[];
  readonly toleranceMs: number;
}

/** The runs of one column, in ms. */
export interface Cell extends Column, Summary {
  /** The median divided by Pacemaker's. */
  readonly ratioToPacemaker: number | null;
  /** The median divided by the lowest among the commits of `--against` with the same agents. */
  readonly ratioToCommit: number | null;
}

export interface Line {
  readonly row: string;
  readonly title: string;
  readonly figure: keyof Times;
  /** Only the columns that have a run. */
  readonly cells: readonly Cell[];
}

export interface Goal {
  readonly title: string;
  readonly agents: Column["agents"];
  readonly unit: "ms" | "ratio";
  readonly value: number;
  readonly limit: number;
  readonly met: boolean;
}

export interface PauseLine extends Column, PauseLimit {
  /** True if a pause just below the tolerance was survived, and one just above it was not. */
  readonly verified: boolean;
}

export interface Report extends Omit<Setting, "rows"> {
  readonly lines: readonly Line[];
  /** The goals whose figures were measured. */
  readonly goals: readonly Goal[];
  readonly pauses: readonly PauseLine[];
  readonly errors: readonly string[];
}

const NOTICED_MS_MAX = 100;
const RESTART_MS_MAX = 1_000;
const PANIC_MS_MAX = 1_500;
const TWO_NODES_BEYOND_TOLERANCE_MS_MAX = 4_000;
const RATIO_TO_FENCE_REDFISH_MAX = 0.5;
/** "No slower", with room for the noise of a few runs. */
const RATIO_TO_COMMIT_MAX = 1.1;

export function makeReport(samples: readonly Sample[], setting: Setting): Report {
  const { columns, rows, toleranceMs } = setting;
  const byRow = rows.map((row) => {
    const lines = figuresOf(row).map((figure) => lineOf(samples, { row, figure, columns }));
    return { lines, goals: lines.flatMap((line) => goalsOf(row, line, toleranceMs)) };
  });
  return {
    columns,
    toleranceMs,
    lines: byRow.flatMap(({ lines }) => lines),
    goals: byRow.flatMap(({ goals }) => goals),
    pauses: columns.flatMap((column) => pauseLines(samples, column, toleranceMs)),
    errors: samples.flatMap((sample) =>
      sample.kind === "error" ? [`${columnName(sample)}: ${sample.message}`] : [],
    ),
  };
}

function figuresOf({ fault, device }: Row): readonly (keyof Times)[] {
  if (isResourceFault(fault)) return ["outageMs", "noticedMs"];
  return device === "redfish" ? ["outageMs", "fencingMs"] : ["outageMs"];
}

function lineOf(
  samples: readonly Sample[],
  { row, figure, columns }: { row: Row; figure: keyof Times; columns: readonly Column[] },
): Line {
  const valuesOf = (column: Column): number[] =>
    samples.flatMap((sample) => {
      const fits = sample.kind === "outage" && sample.row === row.id;
      return fits && isSameColumn(sample, column) ? (sample[figure] ?? []) : [];
    });
  const cells = columns.flatMap((column): Cell[] => {
    const values = valuesOf(column);
    if (values.length === 0) return [];
    const ratioTo = (other: Column): number | null => {
      const others = valuesOf(other);
      return others.length === 0 ? null : median(values) / median(others);
    };
    const toCommits = columns
      .filter(({ system, agents }) => system === "against" && agents === column.agents)
      .flatMap((other) => ratioTo(other) ?? []);
    return [
      {
        ...column,
        ...summarize(values),
        ratioToPacemaker: ratioTo({ system: "pacemaker", agents: "heartbeat" }),
        ratioToCommit: toCommits.length === 0 ? null : Math.max(...toCommits),
      },
    ];
  });
  return { row: row.id, title: row.title, figure, cells };
}

/** Goals apply to the medians of this checkout. */
function goalsOf(row: Row, { title, figure, cells }: Line, toleranceMs: number): Goal[] {
  const ours = cells.filter(({ system }) => system === "quorate");
  return ours.flatMap(({ agents, median: ms, ratioToCommit }): Goal[] => {
    const goal = (suffix: string, unit: Goal["unit"], value: number, limit: number): Goal[] => [
      { title: `${title}${suffix}`, agents, unit, value, limit, met: value <= limit },
    ];
    if (figure === "noticedMs") return goal(": noticed", "ms", ms, NOTICED_MS_MAX);
    if (figure === "fencingMs") {
      const agent = ours.find((cell) => cell.agents === "heartbeat");
      if (agents !== "quorate" || agent === undefined) return [];
      return goal(": to fence_redfish", "ratio", ms / agent.median, RATIO_TO_FENCE_REDFISH_MAX);
    }
    if (isResourceFault(row.fault))
      return agents === "quorate" ? goal("", "ms", ms, RESTART_MS_MAX) : [];
    if (row.fault === "panic") return goal("", "ms", ms, PANIC_MS_MAX);
    if (row.nodes === 2) return goal("", "ms", ms, toleranceMs + TWO_NODES_BEYOND_TOLERANCE_MS_MAX);
    if (ratioToCommit === null) return [];
    return goal(": to commit", "ratio", ratioToCommit, RATIO_TO_COMMIT_MAX);
  });
}

function pauseLines(samples: readonly Sample[], column: Column, toleranceMs: number): PauseLine[] {
  const pauses = samples
    .filter((sample) => sample.kind === "pause")
    .filter((sample) => isSameColumn(sample, column));
  if (pauses.length === 0) return [];
  const limit = pauseLimit(pauses);
  const verified =
    (limit.survivedMs ?? 0) >= Math.round(toleranceMs * JUST_BELOW) &&
    (limit.fencedMs ?? Number.POSITIVE_INFINITY) <= Math.round(toleranceMs * JUST_ABOVE);
  return [{ ...column, ...limit, verified }];
}
