/** Describes a rolling run, and the orders that it can take now. Pure. */
import type { RollingRun, RunControl, RunWork } from "@quorate/client";
import { isAtRest } from "@quorate/replica";
import type { Condition } from "./condition.ts";

export interface RunProgress extends Condition {
  readonly kind: RollingRun["kind"];
  readonly title: string;
  /** The command whose subcommands control the run. */
  readonly command: string;
  readonly statusCommand: string;
  readonly isOpen: boolean;
  readonly controls: readonly RunControl[];
  readonly finishedCount: number;
  /** A database run counts steps, and the others count nodes. */
  readonly unit: "nodes" | "steps";
  readonly totalCount: number;
  /** In the order of the run. */
  readonly nodes: readonly (Condition & { readonly node: string; readonly detail: string })[];
}

const STATES: Readonly<Record<RollingRun["state"], Condition & Pick<RunProgress, "controls">>> = {
  running: { label: "Running", tone: "busy", controls: ["pause", "abort"] },
  paused: { label: "Paused", tone: "warning", controls: ["resume", "abort"] },
  halted: { label: "Halted", tone: "critical", controls: ["resume", "abort"] },
  aborting: { label: "Aborting", tone: "busy", controls: [] },
  completed: { label: "Completed", tone: "ok", controls: [] },
  aborted: { label: "Aborted", tone: "off", controls: [] },
};

const PHASES: Readonly<Record<NonNullable<RollingRun["turn"]>["phase"], string>> = {
  prepare: "Preparing",
  check: "Checking",
  drain: "Draining",
  step: "Updating",
  return: "Returning",
  restore: "Restoring",
  verify: "Verifying",
  settle: "Settling",
};

export function progressOf(run: RollingRun): RunProgress {
  if (run.work) return progressOfWork(run, run.work);
  const isDrill = run.kind === "drill";
  return {
    kind: run.kind,
    title: isDrill ? "Drill" : "Rolling reboot",
    command: isDrill ? "quorate drill" : "quorate rolling",
    statusCommand: isDrill ? "quorate drill status" : "quorate rolling status",
    unit: "nodes",
    totalCount: run.nodes.length,
    ...STATES[run.state],
    ...(run.state === "paused" && !isAtRest(run) && { label: "Pausing", tone: "busy" }),
    isOpen: run.endedAtMs === null,
    finishedCount: run.nodes.filter(({ outcome }) => outcome !== "pending").length,
    nodes: run.nodes.map((one) => ({
      node: one.node,
      ...nodeCondition(run, one),
      detail:
        run.turn?.node === one.node && run.state !== "halted" ? run.turn.activity : one.detail,
    })),
  };
}

function progressOfWork(
  { kind, state, turn, endedAtMs, nodes }: RollingRun,
  work: RunWork,
): RunProgress {
  const { controls, ...condition } = STATES[state];
  const isOpen = endedAtMs === null;
  const current = state === "halted" ? condition : ({ label: "Working", tone: "busy" } as const);
  const other = isOpen ? ({ label: "Waiting", tone: "off" } as const) : condition;
  return {
    kind,
    title: `Database ${work.verb} of ${work.database}`,
    command: "quorate database",
    statusCommand: "quorate rolling status",
    ...condition,
    isOpen,
    controls: controls.filter((control) => control !== "pause"),
    unit: "steps",
    finishedCount: work.at,
    totalCount: (work.isUndoing ? work.undo : work.steps).length,
    nodes: nodes.map(({ node }) =>
      turn?.node === node
        ? { node, ...current, detail: turn.activity }
        : { node, ...other, detail: work.results.findLast((one) => one.node === node)?.text ?? "" },
    ),
  };
}

function nodeCondition(
  { kind, state, turn, endedAtMs }: RollingRun,
  { node, outcome }: RollingRun["nodes"][number],
): Condition {
  if (outcome === "done") return { label: "Done", tone: "ok" };
  if (outcome === "skipped") return { label: "Skipped", tone: "off" };
  if (turn?.node !== node)
    return { label: endedAtMs === null ? "Waiting" : "Not done", tone: "off" };
  const label = kind === "drill" && turn.phase === "step" ? "Fencing" : PHASES[turn.phase];
  if (state === "halted") return { label: `Halted while ${label.toLowerCase()}`, tone: "critical" };
  return { label, tone: "busy" };
}
