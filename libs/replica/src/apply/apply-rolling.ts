/** Applies the changes of a rolling run: see rolling-run.ts. */
import type { LogIndex, WallMs } from "@quorate/core";
import { runEvents } from "../events/rolling-events.ts";
import type { Command } from "../state/command.ts";
import type { Applied, Replica } from "../state/replica.ts";
import { withRunMarks, withStopMark } from "../state/rolling-marks.ts";
import {
  type RollingRun,
  type RunBasis,
  type RunChange,
  isOpenRun,
  openRunText,
} from "../state/rolling-run.ts";
import {
  begunWork,
  controlledWork,
  progressedWork,
  refusalOfWork,
  reportedWork,
} from "./apply-run-work.ts";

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
  replica.cib = run.work === null ? withRunMarks(replica.cib, run) : withStopMark(replica.cib, run);
  return { events: runEvents(before, run, command), error: null };
}

function changedRun(replica: Replica, index: LogIndex, command: Rolling): RollingRun | Refusal {
  const { run } = replica;
  const { change, by } = command;
  if (change.kind === "start")
    return started(replica, change, { id: index, by, atMs: command.atMs });
  if (run === null || !isOpenRun(run))
    return { code: "QUORATE_NOT_FOUND", message: "no run is in progress" };
  const holds = ({ revision, view }: RunBasis): boolean =>
    revision === run.revision && view === replica.view.id;
  const { work } = run;
  switch (change.kind) {
    case "control":
      if (change.run !== run.id) return OUTDATED;
      if (work !== null) return controlledWork(replica, run, work, { ...change, by });
      return controlled(run, change, by);
    case "progress":
      if (!holds(change.basis)) return OUTDATED;
      return work === null ? progressed(run, change) : progressedWork(run, work, change);
    case "report": {
      const isStart = change.report.outcome === "started";
      if (isStart && !holds(change.basis)) return OUTDATED;
      if (work !== null) return reportedWork(run, work, change) ?? OUTDATED;
      const mayBegin = run.state === "running" || run.state === "paused";
      return isStart && !mayBegin ? OUTDATED : reported(run, change);
    }
  }
}

function started(
  replica: Replica,
  { runKind: kind, options, nodes, work }: Change<"start">,
  { id, by, atMs }: { readonly id: LogIndex; readonly by: string; readonly atMs: WallMs },
): RollingRun | Refusal {
  const last = replica.run;
  if (last !== null && isOpenRun(last))
    return { code: "QUORATE_EXISTS", message: openRunText(last) };
  if ((kind === "database") !== (work !== undefined))
    return { code: "QUORATE_USAGE", message: "a database run needs work, and no other has any" };
  const refusal = work && refusalOfWork(replica, work);
  if (refusal) return refusal;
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
    work: work === undefined ? null : begunWork(work),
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

/** A run that has ended has no turn, and so drains no node. Its job is not kept. */
function finalized(run: RollingRun, revision: LogIndex, atMs: WallMs): RollingRun {
  if (isOpenRun(run)) return { ...run, revision };
  const work = run.work && { ...run.work, job: "" };
  return { ...run, revision, endedAtMs: atMs, turn: null, reports: [], work };
}
