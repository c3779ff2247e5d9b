/** The failover benchmark's report as tables of at most 80 columns. */
import { ratioText, seconds, table } from "../table.ts";
import { CLIENT_INTERVAL_MS } from "./client.ts";
import { PACEMAKER_RACE_DELAY_S } from "./pacemaker-manager.ts";
import type { Cell, Goal, Line, Report } from "./report.ts";
import { type Column, columnName, isSameColumn } from "./samples.ts";

const STEP_TITLES = { noticedMs: "  until noticed", fencingMs: "  the fencing alone" } as const;
const AGENT_NAMES = { heartbeat: "Debian's", quorate: "own" } as const;

/** Each note is shown if a row's id begins with its key. */
const NOTES: Readonly<Record<string, string>> = {
  daemon: "The daemon has a monitor every 20 s.",
  "main-process":
    "Main process: the time until a new nginx answers. The old workers serve\n  clients for part of it.",
  address: "The address has a monitor every 10 s.",
  mount: "The mount has a monitor every 20 s.",
  panic:
    "Kernel panic: crash reports are on. The machine is frozen, and the recorded\n  netconsole packets of a real panic are replayed from its address.",
  "power-loss-slow": "The slow device takes 1 s per request.",
  redfish:
    "The BMC takes 300 ms per request. Own agents: the built-in Redfish driver;\n  the other columns: fence_redfish.",
  "two-nodes": `Two nodes: the standby was fenced once before. Pacemaker has a\n  priority-fencing-delay of ${PACEMAKER_RACE_DELAY_S} s.`,
};

export function renderReport(report: Report): string {
  const { columns, toleranceMs, lines } = report;
  const intro = `Seconds from the fault until a client, which asks every ${CLIENT_INTERVAL_MS} ms, has its page
again: the median, and below it the range. Both tolerate a pause of ${toleranceMs / 1_000} s.
Pacemaker and Quorate run Debian's IPaddr2, Filesystem and nginx. Own agents:
Quorate with its IPaddr2 and Filesystem, and systemd:nginx.`;
  const pacemaker: Column = { system: "pacemaker", agents: "heartbeat" };
  const ours = (["heartbeat", "quorate"] as const).map((agents): Column => ({
    system: "quorate",
    agents,
  }));
  const ofCommit = columns
    .filter(({ system }) => system === "against")
    .map((column) =>
      compare(lines, {
        head: [
          `With ${AGENT_NAMES[column.agents]} agents`,
          column.commit ?? "",
          "Quorate",
          "ratio",
        ],
        base: column,
        others: [{ system: "quorate", agents: column.agents }],
      }),
    );
  const head = ["Failure", "Pacemaker", "Quorate", "ratio", "own agents", "ratio"];
  return [
    intro,
    compare(lines, { head, base: pacemaker, others: ours }),
    Object.entries(NOTES)
      .filter(([id]) => lines.some(({ row }) => row.startsWith(id)))
      .map(([, note]) => `- ${note}`)
      .join("\n"),
    ...ofCommit,
    table([
      ["Longest pause", "survived", "fenced", `tolerance of ${toleranceMs / 1_000} s`],
      ...report.pauses.map((pause) => [
        columnName(pause),
        seconds(pause.survivedMs),
        seconds(pause.fencedMs),
        pause.verified ? "verified" : "NOT VERIFIED",
      ]),
    ]),
    table([["Goal", "agents", "median", "at most", "result"], ...report.goals.map(goalCells)]),
    report.errors.map((error) => `Failed: ${error}`).join("\n"),
  ]
    .filter((part) => part !== "")
    .join("\n\n");
}

interface Comparison {
  readonly head: readonly string[];
  readonly base: Column;
  readonly others: readonly Column[];
}

function compare(lines: readonly Line[], { head, base, others }: Comparison): string {
  const texts = lines.flatMap(({ title, figure, cells }) => {
    const cellOf = (column: Column): Cell | undefined =>
      cells.find((cell) => isSameColumn(cell, column));
    const medians = [
      figure === "outageMs" ? title : STEP_TITLES[figure],
      seconds(cellOf(base)?.median ?? null),
      ...others
        .map(cellOf)
        .flatMap((cell) => [
          seconds(cell?.median ?? null),
          ratioText(cell?.median, cellOf(base)?.median),
        ]),
    ];
    const ranges = [rangeOf(cellOf(base)), ...others.flatMap((one) => [rangeOf(cellOf(one)), ""])];
    return ranges.join("") === "" ? [medians] : [medians, ["", ...ranges]];
  });
  return table([head, ...texts]);
}

function goalCells({ title, agents, unit, value, limit, met }: Goal): string[] {
  const text = (number: number): string =>
    unit === "ms" ? `${(number / 1_000).toFixed(3)} s` : number.toFixed(2);
  return [title, AGENT_NAMES[agents], text(value), text(limit), met ? "met" : "MISSED"];
}

function rangeOf(cell: Cell | undefined): string {
  return cell === undefined || cell.count < 2 ? "" : `${seconds(cell.min)}-${seconds(cell.max)}`;
}
