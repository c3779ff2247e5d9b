/** Applies the changes of a rolling run: see rolling-run.ts. */
import type { LogIndex, WallMs } from "@quorate/core";
import { runEvents } from "../events/rolling-events.ts";
import type { Command } from "../state/command.ts";
import type { Applied, Replica } from "../state/replica.ts";
import { withRunMarks } from "../state/rolling-marks.ts";
import {
  type RollingRun,
  type RunBasis,
  type RunChange,
  isOpenRun,
  runCommand,
  runTitle,
} from "../state/rolling-run.ts";

type Rolling = Extract<Command, { kind: "rolling" }>;
type Change<K extends RunChange["kind"]> = Extract<RunChange, { kind: K }>;
type Refusal = NonNullable<Applied["error"]>;

const OUTDATED: Refusal = {
  code: "QUORATE_CIB_STALE",
  message: "the run or the cluster's members have changed meanwhile",
};

export function applyRolling(replica: Replica, index: LogIndex, command: Rolling): Applied {
  const before = replica.run;
  const changed = changedRun(replica, index, command);
  if ("code" in changed) return { events: [], error: changed };
  if (changed === before) return { events: [], error: null };
  const isReport = command.change.kind === "report";
  const run = isReport ? changed : finalized(changed, index, command.atMs);
  replica.run = run;
  replica.cib = withRunMarks(replica.cib, run);
  return { events: runEvents(before, run, command), error: null };
}

function changedRun(replica: Replica, index: LogIndex, command: Rolling): RollingRun | Refusal {
  const { run } = replica;
  const { change, by } = command;
  if (change.kind === "start") return started(run, change, { id: index, by, atMs: command.atMs });
  if (run === null || !isOpenRun(run))
    return { code: "QUORATE_NOT_FOUND", message: "no run is in progress" };
  const holds = ({ revision, view }: RunBasis): boolean =>
    revision === run.revision && view === replica.view.id;
  switch (change.kind) {
    case "control":
      return change.run === run.id ? controlled(run, change, by) : OUTDATED;
    case "progress":
      return holds(change.basis) ? progressed(run, change) : OUTDATED;
    case "report": {
      const mayBegin = holds(change.basis) && (run.state === "running" || run.state === "paused");
      return change.report.outcome === "started" && !mayBegin ? OUTDATED : reported(run, change);
    }
  }
}

function started(
  last: RollingRun | null,
  { runKind: kind, options, nodes }: Change<"start">,
  { id, by, atMs }: { readonly id: LogIndex; readonly by: string; readonly atMs: WallMs },
): RollingRun | Refusal {
  if (last !== null && isOpenRun(last)) {
    const message = `the ${runTitle(last)} that ${last.by} started has not ended: see \`${runCommand(last)} status\``;
    return { code: "QUORATE_EXISTS", message };
  }
  return {
    id,
    revision: id,
    kind,
    by,
    startedAtMs: atMs,
    endedAtMs: null,
    options,
    state: "running",
    reason: "",
    resumes: 0,
    nodes: nodes.map((node) => ({ node, outcome: "pending", detail: "" })),
    turn: null,
    reports: [],
    facts: {},
  };
}

function controlled(
  run: RollingRun,
  { control }: Change<"control">,
  by: string,
): RollingRun | Refusal {
  const { state, turn } = run;
  if (state === "aborting")
    return control === "abort" ? run : { code: "QUORATE_UNSAFE", message: "the run was aborted" };
  switch (control) {
    case "pause":
      return state === "running" ? { ...run, state: "paused", reason: `paused by ${by}` } : run;
    case "resume":
      if (state === "running") return run;
      return { ...run, state: "running", reason: "", resumes: run.resumes + 1 };
    case "abort": {
      const isInStep = state !== "halted" && turn?.phase === "step";
      return { ...run, state: isInStep ? "aborting" : "aborted", reason: `aborted by ${by}` };
    }
  }
}

function progressed(run: RollingRun, change: Change<"progress">): RollingRun {
  const { state, reason, turn, finished, facts } = change;
  const nodes = run.nodes.map((one) => (one.node === finished?.node ? finished : one));
  const reports = turn?.task?.id === run.turn?.task?.id ? run.reports : [];
  return { ...run, state, reason, nodes, turn, reports, facts };
}

function reported(run: RollingRun, { task, report }: Change<"report">): RollingRun | Refusal {
  const ordered = run.turn?.task;
  if (ordered?.id !== task || !ordered.nodes.includes(report.node)) return OUTDATED;
  return { ...run, reports: [...run.reports.filter(({ node }) => node !== report.node), report] };
}

/** A run that has ended has no turn, and so drains no node. */
function finalized(run: RollingRun, revision: LogIndex, atMs: WallMs): RollingRun {
  if (isOpenRun(run)) return { ...run, revision };
  return { ...run, revision, endedAtMs: atMs, turn: null, reports: [] };
}
