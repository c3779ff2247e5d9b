/** Formats the failover time budget as text. Pure. */
import { type TimeText, alarmLine, spanText } from "@quorate/terminal";
import type { FailoverBudget, FenceBudget, GroupBudget } from "@quorate/policy-engine";

/** A past failover, as recorded in the cluster's events. */
export interface MeasuredFailover {
  readonly from: string;
  readonly to: string;
  /**
   * The time from the moment when the node `from` was declared lost until the failover completed.
   */
  readonly elapsedMs: number;
  readonly atMs: number;
}

type Row = readonly [label: string, text: string];

const LABEL_MAX = 48;

export function renderBudget(
  budget: FailoverBudget,
  measured: ReadonlyMap<string, MeasuredFailover>,
  timeText: TimeText,
): string {
  const { noticeMs, pauseToleranceMs, fencing, groups, warnings } = budget;
  const blocks: readonly (readonly Row[])[] = [
    [...noticeRows(noticeMs, pauseToleranceMs), ...raceRows(budget)],
    [...fencingRows(fencing), ...rebootRows(budget)],
    ...groups.map((group) => groupRows(group, measured.get(group.id) ?? null, timeText)),
  ];
  const labels = blocks.flat().flatMap(([label, text]) => (text === "" ? [] : [label.length]));
  const width = Math.min(LABEL_MAX, Math.max(...labels)) + 2;
  const lines = blocks.flatMap((rows, at) => [
    ...(at < 2 ? [] : [""]),
    ...rows.map(([label, text]) => (text === "" ? label : `${label.padEnd(width)}${text}`)),
  ]);
  return [
    "Worst-case failover time with this configuration",
    "",
    ...lines,
    ...(warnings.length === 0 ? [] : ["", "Conflicting timeouts:"]),
    ...warnings.map(({ message }) => alarmLine(1, message)),
    "",
  ].join("\n");
}

function noticeRows(noticeMs: number, pauseToleranceMs: number): readonly Row[] {
  const lost: Row = ["Until a node is declared lost", spanText(noticeMs)];
  if (pauseToleranceMs === 0) return [lost];
  const tolerance = `pause-tolerance is ${spanText(pauseToleranceMs)}`;
  return [lost, [`  ${tolerance}; less if its fence device reports it off`, ""]];
}

function raceRows(budget: FailoverBudget): readonly Row[] {
  const { raceDelayMs = 0, deviceWaitMs = 0, raceDelays = [], secondRoundMs } = budget;
  const waits = [
    { label: "Until its fence devices have answered", ms: deviceWaitMs },
    { label: "Until the other node fences it", ms: raceDelayMs },
  ].filter(({ ms }) => ms > 0);
  if (waits.length === 0) return [];
  const lateRows = (lateMs: number): readonly Row[] => [
    [`  ${spanText(lateMs)} more for a node that has no carrier to its clients`, ""],
  ];
  return [
    ...waits.map(({ label, ms }): Row => [label, spanText(ms)]),
    ["  two nodes: usually only the node with less at stake waits, for its own delay", ""],
    ...raceDelays.map(({ node, timedOffMs, usualMs }): Row => {
      const evidence =
        timedOffMs === null
          ? "its power-off has not been timed"
          : `its power-off took ${spanText(timedOffMs)}`;
      return [`  ${node} usually waits ${spanText(usualMs)}: ${evidence}`, ""];
    }),
    ...(secondRoundMs === undefined ? [] : lateRows(secondRoundMs)),
  ];
}

function fencingRows(fencing: FailoverBudget["fencing"]): readonly Row[] {
  if (fencing === null) return [["Until it is fenced", "skipped: fencing is disabled"]];
  return [
    ["Until it is fenced, if the first attempt succeeds:", ""],
    ...fencing.map((budget): Row => [`  ${budget.node}`, fencePathText(budget)]),
  ];
}

function rebootRows({ afterRebootMs }: FailoverBudget): readonly Row[] {
  if (afterRebootMs === undefined) return [];
  return [
    ["If it has just been rebooted", `${spanText(afterRebootMs)} more, also for each total`],
    ['  its fence device may still show the "off" of that reboot', ""],
  ];
}

/**
 * Describes how long fencing a node can take and which devices are tried, for example `60s by
 * ipmi2, else pdu1 and pdu2`.
 */
function fencePathText({ steps, maxMs }: FenceBudget): string {
  if (steps.length === 0) return "never: no fence device can fence it";
  const levels = [...new Set(steps.map(({ level }) => level))].map((level) =>
    steps
      .filter((step) => step.level === level)
      .map(({ devices }) => devices.join(" or "))
      .join(" and "),
  );
  return `${spanText(maxMs)} by ${levels.join(", else ")}`;
}

function groupRows(
  { id, starts, maxMs }: GroupBudget,
  last: MeasuredFailover | null,
  timeText: TimeText,
): readonly Row[] {
  const before = starts.length === 0 ? "would not start with this configuration" : "never";
  const rows: readonly Row[] = [
    [id, maxMs === null ? before : `${spanText(maxMs)} in total`],
    ...starts.map(({ resource, task, maxMs: ms }): Row => [`  ${task} ${resource}`, spanText(ms)]),
  ];
  if (last === null) return rows;
  const took = `${spanText(last.elapsedMs)} after ${last.from} was declared lost`;
  return [...rows, [`  last failover: ${took}, ${timeText(last.atMs)}`, ""]];
}
