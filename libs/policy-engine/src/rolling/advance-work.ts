/**
 * Decides the next change of a database run. Like advance-run.ts, it is pure and has no state.
 *
 * Invariants: a step is ordered only after the previous helper has ended, or its node is down; a
 * step that stops a copy is ordered only while all needed nodes are up; a timeout never counts as
 * success.
 */
import { isClusterStopRequested } from "@quorate/cib";
import type { NodeName } from "@quorate/core";
import {
  type PlannedStep,
  type RunTurn,
  type RunWork,
  isLost,
  neededNodes,
  stepAt,
} from "@quorate/replica";
import { namesText } from "../explain/readiness-report.ts";
import type { CommandDraft } from "../io/request-command.ts";
import type { Failure } from "./cluster-survey.ts";
import { copyFailures } from "./copy-failures.ts";
import type { RunInput } from "./run-kind.ts";
import { downNodes } from "./run-nodes.ts";
import { progress } from "./run-progress.ts";

interface WorkInput extends RunInput {
  readonly work: RunWork;
}

/** How long a node may need to begin or end a helper, and to report that. */
const ANSWER_MS_MAX = 60_000;

/** Returns the command to submit, or null if there is nothing to do yet. */
export function advanceWork(input: WorkInput): CommandDraft | null {
  const { run, work } = input;
  if (run.state === "halted") return null;
  const step = stepAt(work);
  if (step === null || !run.turn?.task) return afterLastHelper(input);
  const report = run.reports[0];
  if (report?.outcome === "failed") return fail(input, step, failureText(step, report.detail));
  const known = run.turn.knownFailures;
  const failure = failuresDuring(input, step).find(({ key }) => !known.includes(key));
  if (failure !== undefined) return fail(input, step, failure.text);
  // The next step relies on servers and checks that a reboot has made void
  const stands = work.isUndoing || !hasRebooted(input, run.turn);
  if (report?.outcome === "ok" && stands) return goTo(input, work.at + 1);
  const trouble = obstacleTo(input, step) ?? lapseOf(input, step, run.turn);
  return trouble === null ? null : fail(input, step, trouble);
}

/** Continues after the start of the run, a skipped step, a resume or an abort. */
function afterLastHelper(input: WorkInput): CommandDraft | null {
  const { work, elapsedMs } = input;
  const step = stepAt(work);
  const busy = nodeWithHelper(input);
  if (busy !== null && elapsedMs < ANSWER_MS_MAX) return null;
  if (busy !== null && !work.isForced)
    return halt(input, step, `${busy} has not confirmed that its last step has ended`);
  const obstacle = step && obstacleTo(input, step);
  return step === null || obstacle === null ? goTo(input, work.at) : fail(input, step, obstacle);
}

/** A lost node may still be at work until it is fenced. */
function nodeWithHelper({ replica, work }: WorkInput): NodeName | null {
  if (work.helper === null) return null;
  const { node } = work.helper;
  const isMember = replica.nodes.get(node)?.condition === "member";
  return isMember || (isLost(replica, node) && !work.isForced) ? node : null;
}

/** One entry ends a step and orders the next, so a copy that both stop does not start between. */
function goTo(input: WorkInput, at: number): CommandDraft {
  const { run, work } = input;
  const step = stepAt(work, at);
  const move = { at, skipped: null };
  if (step === null)
    return progress(input, { state: work.isUndoing ? "aborted" : "completed", move });
  if (obstacleTo(input, step) !== null) return progress(input, { turn: null, move });
  const task = { id: run.revision, action: "database", nodes: [step.node] } as const;
  const knownFailures = failuresDuring(input, step).map(({ key }) => key);
  return progress(input, { turn: { ...turnOf(input, step, at), task, knownFailures }, move });
}

function obstacleTo({ replica, work }: WorkInput, step: PlannedStep): string | null {
  const needsAll = !work.isUndoing || step.stopsCopy;
  if (needsAll && isClusterStopRequested(replica.cib)) return "the cluster is being stopped";
  const absent = downNodes(replica);
  const down = [...new Set([step.node, ...(needsAll ? neededNodes(work) : [])])].filter(
    (node) => absent.includes(node) || !replica.nodes.has(node),
  );
  return down.length === 0 ? null : `${namesText(down)} ${down.length > 1 ? "are" : "is"} down`;
}

/** Returns the reason why no result can be expected any more, or null. */
function lapseOf(input: WorkInput, step: PlannedStep, turn: RunTurn): string | null {
  const { work, elapsedMs } = input;
  if (hasRebooted(input, turn)) return `${step.node} rebooted while ${step.text}`;
  const limitMs = ANSWER_MS_MAX + (work.helper === null ? 0 : step.timeoutMs);
  if (elapsedMs < limitMs) return null;
  return failureText(step, `no answer within ${Math.round(limitMs / 1000)} s`);
}

function hasRebooted({ replica }: WorkInput, { node, bootId }: RunTurn): boolean {
  return replica.nodes.get(node)?.bootId !== bootId;
}

/** The step's own copy is often broken, which is why it is stopped. It only has to stop cleanly. */
function failuresDuring({ replica, work }: WorkInput, step: PlannedStep): readonly Failure[] {
  if (!step.stopsCopy) return [];
  return copyFailures(replica, work.database).filter(
    ({ node, task }) => node !== step.node || task === "demote" || task === "stop",
  );
}

function failureText({ node, text }: PlannedStep, cause: string): string {
  return `${text} failed on ${node}: ${cause}`;
}

function fail(input: WorkInput, step: PlannedStep, reason: string): CommandDraft {
  const { work } = input;
  if (!work.isForced) return halt(input, step, reason);
  const text = `skipped: ${reason.includes(step.text) ? reason : `${step.text} (${reason})`}`;
  const skipped = { node: step.node, text };
  return progress(input, { turn: null, move: { at: work.at + 1, skipped } });
}

/** The halt withdraws the task, so the node ends its helper. */
function halt(input: WorkInput, step: PlannedStep | null, cause: string): CommandDraft {
  const { work } = input;
  const reason = work.isUndoing ? `its abort is unfinished, because ${cause}` : cause;
  return progress(input, { state: "halted", reason, turn: step && turnOf(input, step, work.at) });
}

function turnOf({ replica, work }: WorkInput, { node, text }: PlannedStep, at: number): RunTurn {
  return {
    node,
    bootId: replica.nodes.get(node)?.bootId ?? "",
    phase: "step",
    step: `${work.isUndoing ? "undo" : "step"} ${at}`,
    isDrained: false,
    activity: text,
    task: null,
    moves: [],
    expected: [],
    knownFailures: [],
  };
}
