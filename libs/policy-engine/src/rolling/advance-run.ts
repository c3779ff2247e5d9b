/**
 * Decides the next change of a rolling run (ADR 0040). Pure, and without state of its own, so a new
 * DC continues where the log ends.
 *
 * Invariants: a turn begins only after the previous turn's node is back; a turn reaches its step
 * only while all other nodes are up; a timeout halts the run, and never advances it.
 */
import { isClusterStopRequested } from "@quorate/cib";
import type { NodeName } from "@quorate/core";
import {
  RUN_PHASES,
  type RunNode,
  type RunPhase,
  type RunTurn,
  isAtRest,
  isOpenRun,
} from "@quorate/replica";
import { namesText } from "../explain/readiness-report.ts";
import type { CommandDraft } from "../io/request-command.ts";
import { advanceWork } from "./advance-work.ts";
import { type Failure, expectedInstances } from "./cluster-survey.ts";
import { awaitReturn, check, drain, restore, settle } from "./common-phases.ts";
import type { RunInput, RunKind, TurnContext, Verdict } from "./run-kind.ts";
import { RUN_KIND_TABLE } from "./run-kinds.ts";
import { downNodes, nextNode } from "./run-nodes.ts";
import { progress } from "./run-progress.ts";

/** The step of a turn that is halted or paused. When the run resumes, the phase starts again. */
const HELD = "held";
/** A wait is shown only after this time, so that quick phases cost few log entries. */
const SHOWN_AFTER_MS = 2_000;
const ACTIVITY_LENGTH_MAX = 500;
const SKIPPED_PHASE = (): Verdict => ({ kind: "done" });

const ACTIVITIES: Readonly<Record<RunPhase, string>> = {
  prepare: "",
  check: "",
  drain: "moving its resources away",
  step: "",
  return: "waiting for it to come back",
  restore: "putting it back into service",
  verify: "",
  settle: "letting the cluster settle",
};

/** Returns the command to submit, or null if there is nothing to do yet. */
export function advanceRun(input: RunInput): CommandDraft | null {
  const { run } = input;
  const kind = RUN_KIND_TABLE[run.kind];
  if (!isOpenRun(run)) return null;
  if (run.work !== null) return advanceWork({ ...input, work: run.work });
  if (kind === undefined) return null;
  if (run.turn === null) return beginTurn(input);
  const context = { ...input, turn: run.turn };
  if (run.state === "halted") return whileHalted(context);
  if (isAtRest(run))
    return run.turn.step === HELD ? null : progress(input, { turn: held(run.turn) });
  if (!input.replica.nodes.has(run.turn.node)) return endTurn(context, "skipped", "removed");
  if (run.turn.step === HELD)
    return run.state === "aborting" ? progress(input, { state: "aborted" }) : resume(context);
  const findings = kind.record?.(context) ?? null;
  if (findings !== null) return findings;
  return carryOut(context, troubleOf(context, kind) ?? phaseOf(run.turn.phase, kind)(context));
}

function beginTurn(input: RunInput): CommandDraft | null {
  const { replica, run, dc, cluster } = input;
  const pending = run.nodes.flatMap(({ node, outcome }) => (outcome === "pending" ? node : []));
  if (pending.length === 0) return progress(input, { state: "completed", reason: "" });
  if (run.state !== "running") return null;
  if (cluster === null) {
    if (input.elapsedMs < run.options.timeoutMs) return null;
    return progress(input, { state: "halted", reason: "the scheduler does not answer" });
  }
  const node = nextNode(pending, dc, cluster)!;
  const turn: RunTurn = {
    node,
    bootId: replica.nodes.get(node)?.bootId ?? "",
    phase: "prepare",
    step: "",
    isDrained: false,
    activity: "",
    task: null,
    moves: [],
    expected: [],
    knownFailures: failuresOf(input).map(({ key }) => key),
  };
  return progress(input, { turn });
}

/** The cluster needs the drained node as soon as another is down. */
function whileHalted(context: TurnContext): CommandDraft | null {
  const { turn } = context;
  if (!turn.isDrained || othersDown(context).length === 0) return null;
  return progress(context, { turn: { ...turn, isDrained: false } });
}

/** Resuming accepts the failures so far. A step that did not end is repeated, with its checks. */
function resume(context: TurnContext): CommandDraft | null {
  const { turn, cluster } = context;
  if (cluster === null) return null;
  const phase = turn.phase === "drain" || turn.phase === "step" ? "check" : turn.phase;
  const isBack = RUN_PHASES.indexOf(phase) > RUN_PHASES.indexOf("return");
  const expected = isBack ? expectedInstances(cluster) : turn.expected;
  const knownFailures = failuresOf(context).map(({ key }) => key);
  return progress(context, { turn: { ...entering(turn, phase), expected, knownFailures } });
}

function phaseOf(phase: RunPhase, kind: RunKind): (context: TurnContext) => Verdict {
  const { prepare = SKIPPED_PHASE, step, verify = SKIPPED_PHASE } = kind;
  return { prepare, check, drain, step, return: awaitReturn, restore, verify, settle }[phase];
}

/** Returns a halt if anything has gone wrong in the cluster, whatever the phase. */
function troubleOf(context: TurnContext, kind: RunKind): Verdict | null {
  const { replica, run, turn } = context;
  if (turn.phase === "step" && kind.handlesLosses === true) return null;
  if (isClusterStopRequested(replica.cib))
    return { kind: "halt", reason: "the cluster is being stopped" };
  const mayBeDown = turn.phase === "step" || turn.phase === "return";
  const down = mayBeDown ? othersDown(context) : downNodes(replica);
  if (down.length > 0)
    return { kind: "halt", reason: `${namesText(down)} ${down.length > 1 ? "are" : "is"} down` };
  // A halt would lose the result of a task that has begun. The failure halts the run afterwards
  if (run.state === "aborting" || isNodeAtWork(run)) return null;
  const failure = failuresOf(context).find(({ key }) => !turn.knownFailures.includes(key));
  return failure === undefined ? null : { kind: "halt", reason: failure.text };
}

/** True from the start of a hook until its result, and from the start of a reboot. */
function isNodeAtWork({ turn, reports }: RunInput["run"]): boolean {
  const isRebooting = turn?.task?.action === "reboot" && reports.length > 0;
  return isRebooting || reports.some(({ outcome }) => outcome === "started");
}

function othersDown({ replica, turn }: TurnContext): readonly NodeName[] {
  return downNodes(replica).filter((node) => node !== turn.node);
}

function failuresOf({ replica, run, cluster }: RunInput): readonly Failure[] {
  const fencings = replica.fences
    .filter(({ action, endedIndex = Infinity }) => action !== "on" && endedIndex > run.id)
    .map(({ fenceId, target, reason }) => ({
      key: fenceId,
      text: `${target} had to be fenced (${reason})`,
    }));
  return [...fencings, ...(cluster?.failures ?? [])];
}

function carryOut(context: TurnContext, verdict: Verdict): CommandDraft | null {
  const { run, turn } = context;
  switch (verdict.kind) {
    case "wait":
      return keepWaiting(context, verdict);
    case "submit":
      return verdict.command;
    case "next": {
      const { step, text, task, moves = turn.moves } = verdict;
      const ordered = task === undefined ? null : { id: run.revision, ...task };
      const next = { ...turn, step, activity: text, task: ordered, moves };
      return progress(context, { turn: next, facts: { ...run.facts, ...verdict.facts } });
    }
    case "done":
      return endPhase(context, verdict);
    case "skip":
      return endTurn(context, "skipped", verdict.detail);
    case "halt":
      return halt(context, verdict);
  }
}

function keepWaiting(
  context: TurnContext,
  { text, timeoutMs = context.run.options.timeoutMs }: Extract<Verdict, { kind: "wait" }>,
): CommandDraft | null {
  const { turn, elapsedMs } = context;
  const subject = text.slice(0, ACTIVITY_LENGTH_MAX);
  if (elapsedMs >= timeoutMs) {
    const reason = `waited ${Math.round(timeoutMs / 1000)} s for ${subject || "the scheduler"}`;
    return halt(context, { kind: "halt", reason });
  }
  const activity = `waiting for ${subject}`;
  if (text === "" || elapsedMs < SHOWN_AFTER_MS || activity === turn.activity) return null;
  return progress(context, { turn: { ...turn, activity } });
}

function endPhase(context: TurnContext, verdict: Extract<Verdict, { kind: "done" }>): CommandDraft {
  const { replica, run, turn, cluster } = context;
  const facts = { ...run.facts, ...verdict.facts };
  if (run.state === "aborting") return progress(context, { state: "aborted", facts });
  const own = run.nodes.find(({ node }) => node === turn.node)!;
  const detail = verdict.detail ?? own.detail;
  const phase = RUN_PHASES[RUN_PHASES.indexOf(turn.phase) + 1];
  if (phase === undefined) return endTurn(context, "done", detail);
  const changes = { facts, finished: { ...own, detail } };
  const next = entering(turn, phase);
  if (phase === "restore")
    return progress(context, { ...changes, turn: { ...next, isDrained: false } });
  if (phase !== "drain") return progress(context, { ...changes, turn: next });
  const bootId = replica.nodes.get(turn.node)?.bootId ?? "";
  const expected = turn.isDrained || cluster === null ? turn.expected : expectedInstances(cluster);
  return progress(context, { ...changes, turn: { ...next, bootId, expected, isDrained: true } });
}

function endTurn(context: TurnContext, outcome: RunNode["outcome"], detail: string): CommandDraft {
  const finished = { node: context.turn.node, outcome, detail };
  const ending = context.run.state === "aborting" && ({ state: "aborted" } as const);
  return progress(context, { turn: null, finished, ...ending });
}

/**
 * A node that the step has touched stays drained, as it may be unfit to run resources. Otherwise,
 * or if another node is down, its resources are better off if they may return.
 */
function halt(context: TurnContext, verdict: Extract<Verdict, { kind: "halt" }>): CommandDraft {
  const { run, turn } = context;
  const facts = { ...run.facts, ...verdict.facts };
  const hasHook = turn.task?.action === "hook" && isNodeAtWork(run);
  const reason = `${verdict.reason}${hasHook ? `; the hook on ${turn.node} may still be running` : ""}`;
  if (run.state === "aborting")
    return progress(context, {
      state: "aborted",
      reason: `${run.reason}; ${reason}`,
      facts,
    });
  const isDrained = turn.isDrained && turn.phase !== "drain" && othersDown(context).length === 0;
  return progress(context, { state: "halted", reason, facts, turn: { ...held(turn), isDrained } });
}

function entering(turn: RunTurn, phase: RunPhase): RunTurn {
  return { ...turn, phase, step: "", activity: ACTIVITIES[phase], task: null, moves: [] };
}

function held(turn: RunTurn): RunTurn {
  return { ...turn, step: HELD, activity: "", task: null, moves: [] };
}
