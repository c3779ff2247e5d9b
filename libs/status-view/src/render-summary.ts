/** Renders a status whose length does not grow with the resources. Problems come first. Pure. */
import { type Condition, entryName, isFault } from "@quorate/health";
import { alarmLine, bullet, bulletList, section, textOfLines } from "@quorate/terminal";
import type { ClusterStatus, ResourceStatus } from "@quorate/wire";
import { moveLine } from "./move-constraint-reminder.ts";
import { verdictLine } from "./render-health.ts";
import { renderFailedOperations, renderFenceRecords } from "./render-history.ts";
import { renderNodes } from "./render-nodes.ts";
import { leavesOf } from "./render-resources.ts";
import { type StatusOptions, summaryLines, warningTexts } from "./render-status.ts";

const ITEMS_MAX = 3;
const NAMES_MAX = 4;

/** The states that no administrator has asked for, worst first. */
const UNWANTED = [
  "Blocked",
  "Failed",
  "Active on several nodes",
  "On a lost or silent node",
  "Orphaned",
  "Stopped",
  "In progress",
] as const;
const REQUESTED = ["Unmanaged", "Disabled"] as const;
type State = (typeof UNWANTED)[number] | (typeof REQUESTED)[number] | "Migrating" | "Running";

export function renderSummary(
  status: ClusterStatus,
  { time, moves = [], moment = time }: Omit<StatusOptions, "inactive">,
): string {
  const { nodes, pendingNodes, failedOperations, pendingFencing, notes, conditions } = status;
  const silent = new Set(nodes.flatMap((one) => (one.unclean || one.suspect ? one.name : [])));
  const leaves = status.resources.flatMap(leavesOf);
  const byState = Map.groupBy(leaves, (leaf) => stateOf(leaf, silent));
  const stateLines = (state: State): string[] => namedCount(state, byState.get(state) ?? []);
  const newestFirst = failedOperations.toSorted((a, b) => (b.atMs ?? 0) - (a.atMs ?? 0));
  const sections = {
    Problems: problemLines(conditions.filter(isFault), warningTexts(status)),
    "Resources to Watch": UNWANTED.flatMap(stateLines),
    Migrations: firstOf(byState.get("Migrating") ?? [], ({ id, migration }) =>
      bullet(1, `${id}: ${migration!.source} -> ${migration!.target}`),
    ),
    "Pending Fencing Actions": firstOf(pendingFencing, (one) => renderFenceRecords([one], time)),
    "Failed Resource Actions": firstOf(newestFirst, (one) => renderFailedOperations([one], time)),
    "Node List": renderNodes(nodes, { depth: 1, pendingNodes }),
    "Resource Summary": [
      ...runningLines(byState.get("Running") ?? [], leaves.length, status),
      ...REQUESTED.flatMap(stateLines),
      ...bullet(1, "For the full list, run: quorate status -1 -r"),
    ],
    "Cluster Summary": summaryLines(status, time),
    "Moves in Force": firstOf(moves, (move) => bullet(1, moveLine(move, status.atMs, moment))),
    Notes: firstOf(notes, (note) => bullet(1, note)),
  };
  const lines = Object.entries(sections).flatMap(([title, body]) => section(0, title, body));
  return `${textOfLines([verdictLine(conditions), ...lines])}\n`;
}

/** Shows one fault of each kind, so that a hundred stopped targets do not hide their cause. */
function problemLines(faults: readonly Condition[], warnings: readonly string[]): string[] {
  const shown = new Set(faults.flatMap(({ text, summary, detail }) => [text, summary, detail]));
  const kinds = [...Map.groupBy(faults, entryName).values()].flatMap(([first, ...rest]) => [
    alarmLine(1, first!.detail ?? first!.text),
    ...(rest.length === 0 ? [] : bullet(3, `and ${rest.length} more like it: quorate health`)),
  ]);
  const others = warnings.filter((text) => !shown.has(text));
  return [...kinds, ...firstOf(others, (text) => [alarmLine(1, text)])];
}

function stateOf(resource: ResourceStatus, silent: ReadonlySet<string>): State {
  const { nodes, pendingTask } = resource;
  if (resource.blocked) return "Blocked";
  if (resource.failed) return "Failed";
  if (resource.migration && !nodes.some((node) => silent.has(node))) return "Migrating";
  // A fence device starts elsewhere before its lost node is fenced
  if (nodes.filter((node) => !silent.has(node)).length > 1) return "Active on several nodes";
  if (nodes.some((node) => silent.has(node))) return "On a lost or silent node";
  if (resource.orphan) return "Orphaned";
  if (pendingTask !== null) return "In progress";
  if (resource.unmanaged) return "Unmanaged";
  if (nodes.length > 0) return "Running";
  return resource.disabled ? "Disabled" : "Stopped";
}

function namedCount(state: State, resources: readonly ResourceStatus[]): string[] {
  if (resources.length === 0) return [];
  const names = resources.slice(0, NAMES_MAX).map(({ id }) => id);
  const more = resources.length > NAMES_MAX ? ["..."] : [];
  return bullet(1, `${state}: ${resources.length} (${[...names, ...more].join(", ")})`);
}

/** Nodes with the same count share a line, which sets off those that have taken over. */
function runningLines(
  running: readonly ResourceStatus[],
  total: number,
  { nodes }: ClusterStatus,
): string[] {
  const byNode = Map.groupBy(running, (resource) => resource.nodes[0]);
  const online = nodes.filter((one) => one.online && !one.suspect).map(({ name }) => name);
  const byCount = Map.groupBy(online, (name) => byNode.get(name)?.length ?? 0);
  return [
    ...bullet(1, `Running: ${running.length} of ${total}`),
    ...[...byCount]
      .toSorted(([a], [b]) => b - a)
      .flatMap(([count, names]) => bulletList(2, `${count} per node`, names)),
  ];
}

function firstOf<T>(items: readonly T[], render: (item: T) => string[]): string[] {
  const more = items.length > ITEMS_MAX ? bullet(1, `and ${items.length - ITEMS_MAX} more`) : [];
  return [...items.slice(0, ITEMS_MAX).flatMap(render), ...more];
}
