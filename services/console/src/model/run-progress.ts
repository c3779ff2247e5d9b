/** Describes a rolling reboot or a drill, and the orders that it can take now. Pure. */
import type { RollingRun, RunControl } from "@quorate/client";
import type { Condition } from "./condition.ts";

export interface RunProgress extends Condition {
  readonly kind: RollingRun["kind"];
  readonly title: string;
  /** The command whose subcommands control the run. */
  readonly command: string;
  readonly isOpen: boolean;
  readonly controls: readonly RunControl[];
  readonly finishedCount: number;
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
  const isDrill = run.kind === "drill";
  return {
    kind: run.kind,
    title: isDrill ? "Drill" : "Rolling reboot",
    command: isDrill ? "quorate drill" : "quorate rolling",
    ...STATES[run.state],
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
