/** Applies the changes that are particular to a database run: see run-work.ts. */
import { DATABASE_RUN_LEVEL, type QuorateErrorCode, type NodeName } from "@quorate/core";
import type { Replica } from "../state/replica.ts";
import type { RollingRun, RunChange, RunProgress, TaskReport } from "../state/rolling-run.ts";
import {
  type RunWork,
  type StepResult,
  WORK_LIMITS,
  type Work,
  flawOfWork,
  neededNodes,
  nodesOfWork,
  stepAt,
} from "../state/run-work.ts";

type Change<K extends RunChange["kind"]> = Extract<RunChange, { kind: K }>;
type Refusal = { readonly code: QuorateErrorCode; readonly message: string };
type Members = Pick<Replica, "nodes">;

/** Returns the reason why a run of this work cannot start, or null. */
export function refusalOfWork(
  replica: Members & Pick<Replica, "featureLevel">,
  work: Work,
): Refusal | null {
  if (replica.featureLevel < DATABASE_RUN_LEVEL) {
    const message = "this needs a newer feature level: run `quorate upgrade finish` first";
    return { code: "QUORATE_UNSAFE", message };
  }
  const flaw = flawOfWork(work);
  if (flaw !== null) return { code: "QUORATE_USAGE", message: flaw };
  const unknown = nodesOfWork(work).find((node) => !replica.nodes.has(node));
  if (unknown !== undefined)
    return { code: "QUORATE_NOT_FOUND", message: `${unknown} is not a node of this cluster` };
  return refusalForDownNodes(replica, neededNodes(work));
}

export function begunWork({ database, verb, job, needs, steps, undo }: Work): RunWork {
  const position = { at: 0, isUndoing: false, isForced: false, helper: null };
  return { database, verb, job, needs, steps, undo, ...position, results: [], resultCount: 0 };
}

/** Without a turn, the DC orders the step `at` as soon as the last helper has ended. */
export function controlledWork(
  replica: Members,
  run: RollingRun,
  work: RunWork,
  { control, isForced = false, by }: Change<"control"> & { readonly by: string },
): RollingRun | Refusal {
  if (control === "pause")
    return { code: "QUORATE_USAGE", message: "a database run cannot be paused, only aborted" };
  if (run.state === "aborting") {
    if (control === "resume") return { code: "QUORATE_UNSAFE", message: "the run was aborted" };
    return isForced && !work.isForced ? { ...run, work: { ...work, isForced } } : run;
  }
  const withdrawn = { ...run, turn: null, reports: [] };
  if (control === "abort" || work.isUndoing) {
    const undoing = { ...work, at: 0, isUndoing: true, isForced: control === "abort" && isForced };
    return { ...withdrawn, state: "aborting", reason: `aborted by ${by}`, work: undoing };
  }
  if (run.state === "running") return run;
  const resumed = { ...work, at: stepAt(work)?.resumeFrom ?? work.at };
  return (
    refusalForDownNodes(replica, neededNodes(work)) ?? {
      ...withdrawn,
      state: "running",
      reason: "",
      resumes: run.resumes + 1,
      work: resumed,
    }
  );
}

/** Only reports change the facts. The DC's copy of them may be older than the last report. */
export function progressedWork(
  run: RollingRun,
  work: RunWork,
  { state, reason, turn, move }: RunProgress,
): RollingRun {
  const isDone = state === "completed";
  const nodes = run.nodes.map((one) => (isDone ? ({ ...one, outcome: "done" } as const) : one));
  const moved = move && withResult({ ...work, at: move.at, helper: null }, move.skipped);
  return { ...run, state, reason, nodes, turn, reports: [], work: moved ?? work };
}

/**
 * Returns null if the report is outdated. The end of a helper counts even after its step was
 * withdrawn: the next step waits for it, and an undo step may need its facts.
 */
export function reportedWork(
  run: RollingRun,
  work: RunWork,
  { task, report, facts = {} }: Change<"report">,
): RollingRun | null {
  const { turn } = run;
  const { node } = report;
  const isOrdered = turn?.task?.id === task && turn.node === node;
  const detail = report.detail.slice(0, WORK_LIMITS.textLength);
  if (report.outcome === "started") {
    if (!isOrdered || run.reports.some(({ outcome }) => outcome !== "started")) return null;
    const { text } = stepAt(work)!;
    return {
      ...run,
      turn: { ...turn, activity: detail === "" ? text : `${text}: ${detail}` },
      reports: [{ node, outcome: "started", detail }],
      work: { ...work, helper: { task, node } },
    };
  }
  if (work.helper?.task !== task || work.helper.node !== node) return null;
  const ended = (outcome: TaskReport["outcome"], text: string): RollingRun => ({
    ...run,
    reports: isOrdered ? [{ node, outcome, detail: text }] : run.reports,
    work: withResult({ ...work, helper: null }, outcome === "ok" ? { node, text } : null),
  });
  if (report.outcome !== "ok") return ended("failed", detail);
  const merged = { ...run.facts, ...facts };
  if (JSON.stringify(merged).length > WORK_LIMITS.factsLength)
    return ended("failed", `the run's facts would exceed ${WORK_LIMITS.factsLength} characters`);
  return { ...ended("ok", detail), facts: merged };
}

function withResult(work: RunWork, result: StepResult | null): RunWork {
  if (result === null || result.text === "") return work;
  const results = [...work.results, result].slice(-WORK_LIMITS.steps);
  return { ...work, results, resultCount: work.resultCount + 1 };
}

function refusalForDownNodes({ nodes }: Members, needed: readonly NodeName[]): Refusal | null {
  const down = needed.filter((node) => nodes.get(node)?.condition !== "member");
  if (down.length === 0) return null;
  const subject = down.length === 1 ? "which is down. Start it" : "which are down. Start them";
  return { code: "QUORATE_UNSAFE", message: `the run needs ${down.join(", ")}, ${subject} first` };
}
