/** Renders a simulation as text, with the sections and wording of crm_simulate. Pure. */
import { scoreText } from "@quorate/cib";
import { alarmLine, bullet, section, textOfLines } from "@quorate/terminal";
import {
  type Amounts,
  type Candidate,
  type Decision,
  type FencingDecision,
  type SummaryAction,
  modificationText,
  type Execution,
  type SimulationReport,
} from "@quorate/scheduler";
import { readExecutedLine } from "./parse-executed-action.ts";
import { type StateOptions, stateLines } from "./state-lines.ts";

export interface SimulationOptions extends StateOptions {
  /** If true, every score and its components are shown. */
  readonly scores: boolean;
  /** If true, node capacity and resource utilization are shown. */
  readonly utilization: boolean;
  /** If true, the full chain of causes is shown below each action. */
  readonly reasons: boolean;
  /** If true, the cluster state before and after the transition is omitted. */
  readonly quiet: boolean;
}

/** Renders the simulation report as text, with a trailing newline. */
export function renderSimulation(report: SimulationReport, options: SimulationOptions): string {
  const { before, modifications, decision, execution } = report;
  const lines = [
    ...(options.quiet ? [] : stateLines("Current cluster status", before, options)),
    ...section(
      0,
      "Performing Requested Modifications",
      modifications.flatMap((one) => bullet(1, modificationText(one))),
    ),
    ...section(
      0,
      "Warnings",
      decision.warnings.map((text) => alarmLine(1, text)),
    ),
    ...section(0, detailsTitle(options), [
      ...(options.utilization ? offerLines(decision) : []),
      ...(options.scores ? allScoreLines(decision) : []),
      ...(options.utilization ? takenLines(decision) : []),
    ]),
    "",
    "Transition Summary:",
    ...decision.fencing.map(fencingLine),
    ...actionLines(decision.actions, options.reasons),
    ...(execution === null ? [] : executionLines(execution, options)),
  ];
  return `${textOfLines(lines).replace(/^\n/, "")}\n`;
}

function executionLines(
  { executed, failure, after }: Execution,
  options: SimulationOptions,
): string[] {
  const pretended =
    failure === null
      ? []
      : [
          ...bullet(
            1,
            `Pretending ${failure.operation} failed with rc=${failure.rc}; nothing more is done`,
          ),
          ...failure.modifications.flatMap((one) => bullet(2, modificationText(one))),
        ];
  return [
    "",
    "Executing Cluster Transition:",
    ...executed.map(executedLine),
    ...pretended,
    ...(options.quiet ? [] : ["", ...stateLines("Revised Cluster Status", after, options)]),
  ];
}

function detailsTitle({ scores, utilization }: SimulationOptions): string {
  if (scores && utilization) return "Assignment Scores and Utilization Information";
  return utilization ? "Utilization Information" : "Assignment Scores";
}

function allScoreLines({ assignments }: Decision): string[] {
  return assignments.flatMap(({ resource, candidates }) =>
    candidates.flatMap((candidate) => scoreLines(resource, candidate)),
  );
}

function offerLines({ utilization }: Decision): string[] {
  return (utilization?.nodes ?? []).flatMap(({ node, offers }) =>
    bullet(1, `Original: ${node} capacity: ${amountsText(offers)}`.trimEnd()),
  );
}

function takenLines({ utilization }: Decision): string[] {
  return [
    ...(utilization?.resources ?? []).flatMap(({ resource, node, takes }) =>
      bullet(1, `${resource} utilization on ${node}: ${amountsText(takes)}`.trimEnd()),
    ),
    ...(utilization?.nodes ?? []).flatMap(({ node, left }) =>
      bullet(1, `Remaining: ${node} capacity: ${amountsText(left)}`.trimEnd()),
    ),
  ];
}

function amountsText(amounts: Amounts): string {
  return Object.entries(amounts)
    .map(([name, amount]) => `${name}=${amount}`)
    .join(" ");
}

function fencingLine({ node, op, reason, container }: FencingDecision): string {
  return `  * Fence (${op}) ${node}${container === null ? "" : ` (resource: ${container})`} '${reason}'`;
}

/**
 * Renders the actions in aligned columns, with node names right-aligned so that destinations line
 * up. Stops and blocked actions show their immediate cause even if `reasons` is false.
 */
export function actionLines(actions: readonly SummaryAction[], reasons: boolean): string[] {
  const rows = actions.map((action) => ({ action, place: placeText(action) }));
  const width = (of: (row: (typeof rows)[number]) => string): number =>
    Math.max(0, ...rows.map((row) => of(row).length));
  const taskWidth = Math.max(
    10,
    width(({ action }) => action.task),
  );
  const resourceWidth = width(({ action }) => action.resource);
  const placeWidth = width(({ place }) => place);
  return rows.flatMap(({ action, place }) => {
    const head = `  * ${action.task.padEnd(taskWidth)} ${action.resource.padEnd(resourceWidth)} ( ${place.padStart(placeWidth)} )`;
    if (reasons)
      return [
        action.blocked ? `${head}  blocked` : head,
        ...action.causes.flatMap((cause) => bullet(3, `because ${cause}`)),
      ];
    const [cause] = action.causes;
    const reported = action.blocked || action.task === "Stop";
    const notes = [
      ...(action.blocked ? ["blocked"] : []),
      ...(reported && cause !== undefined ? [`due to: ${cause}`] : []),
    ].join(" ");
    return [notes === "" ? head : `${head}  ${notes}`];
  });
}

function placeText({ from, to, role, nextRole }: SummaryAction): string {
  const roles = role !== null && nextRole !== null;
  if (from !== null && to !== null && from !== to)
    return `${roles ? `${role} ` : ""}${from} -> ${roles ? `${nextRole} ` : ""}${to}`;
  const node = to ?? from ?? "";
  if (!roles) return node;
  return role === nextRole ? `${role} ${node}` : `${role} -> ${nextRole} ${node}`;
}

const RESOURCE_WIDTH = 15;

function executedLine(line: string): string {
  const action = readExecutedLine(line);
  switch (action.kind) {
    case "fence":
      return `  * Fencing ${action.node} (${action.task})`;
    case "pseudo":
      return `  * Pseudo action:   ${action.task}`;
    case "cluster":
      return `  * Cluster action:  ${action.task}${action.resource === null ? "" : ` for ${action.resource}`} on ${action.node}`;
    case "resource":
      return `  * Resource action: ${action.resource.padEnd(RESOURCE_WIDTH)} ${action.task}${action.intervalMs > 0 ? `=${action.intervalMs}` : ""} on ${action.node}`;
  }
}

function scoreLines(resource: string, { node, score, terms, excluded }: Candidate): string[] {
  const parts = terms.map(
    (term) => `${term.source}${term.id === "" ? "" : ` ${term.id}`} ${scoreText(term.score)}`,
  );
  const why = [...parts, ...(excluded === null ? [] : [excluded])];
  return bullet(
    1,
    `${resource} on ${node}: ${scoreText(score)}${why.length === 0 ? "" : ` (${why.join(", ")})`}`,
  );
}
