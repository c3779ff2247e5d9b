/**
 * Turns one operation into calls of its agent, so that a probe or stop covers every definition
 * under which the resource may be active. Nearly always there is one call. A start beside a
 * copy under another definition has none, and fails.
 * Source: docs/internals/interlock.md.
 */
import { OCF_EXIT } from "@quorate/ocf";
import type { RunOutcome } from "./effect.ts";
import { conditionsOf, failedStopRule } from "./failed-stops.ts";
import { isFailure } from "./failure.ts";
import {
  cannotCall,
  hasSucceeded,
  heldAfter,
  isRunning,
  isSameDefinition,
  isStopped,
} from "./held-definitions.ts";
import { isProbe } from "./history.ts";
import { onFailOf } from "./lasting-failure.ts";
import {
  AS_RUNNING_META,
  CRASHED_META,
  HOLDER_META,
  RECHECK_META,
  UNPROVIDED_META,
  WITHOUT_PROVIDER,
  hasHolder,
  isRecheck,
} from "./marks.ts";
import type { Definition, Held, Operation } from "./types.ts";

export interface Conclusion {
  readonly outcome: RunOutcome;
  readonly held: Held;
  /** Set if a probe has found the resource under a definition other than its own. */
  readonly foundAs?: Definition;
}

/** Yields each call, and receives its outcome. No call follows a timeout, whose agent may live. */
export type AgentCalls = Generator<Operation, Conclusion, RunOutcome>;

interface Answer {
  readonly call: Operation;
  readonly outcome: RunOutcome;
}

export function* agentCalls(operation: Operation, held: Held): AgentCalls {
  if (operation.agent.class === "stonith") return { outcome: yield operation, held };
  if (isProbe(operation)) return yield* probeOrAssumeAbsent(operation, held);
  if (operation.task === "stop") {
    const stopped = yield* stopOrFindAbsent(operation, held);
    // The ledger ends the holder too
    return onFailOf(operation) === "ignore" ? { ...stopped, held: [] } : stopped;
  }
  if (operation.task === "start" && hasHolder(operation) && runsAsOther(held, operation)) {
    const exitReason = "it may still run under its previous definition";
    return { outcome: { status: "done", rc: OCF_EXIT.error, exitReason }, held };
  }
  const outcome = yield singleCall(operation, held);
  return { outcome, held: heldAfter(held, operation, outcome) };
}

/** Returns the call for an operation that is neither a probe nor a stop. */
export function singleCall(operation: Operation, [running]: Held): Operation {
  if (running?.state !== "found") return operation;
  if (operation.task === "demote") return under(operation, running);
  const names = operation.meta[AS_RUNNING_META]?.split(" ");
  if (names === undefined) return operation;
  const own = Object.entries(operation.parameters).filter(([name]) => names.includes(name));
  const parameters = { ...running.parameters, ...Object.fromEntries(own) };
  return under(operation, { agent: running.agent, parameters });
}

/** A timeout proves nothing, and "failed as promoted" shows a copy. */
function* probeOrAssumeAbsent(operation: Operation, before: Held): AgentCalls {
  const probed = yield* probe(operation, before);
  const { outcome } = probed;
  if (!(UNPROVIDED_META in operation.meta) || before.length > 0) return probed;
  const hasFailed = outcome.status === "done" && isFailure({ operation, ...outcome });
  if (!hasFailed || outcome.rc === OCF_EXIT.promotedFailed) return probed;
  const text = `${WITHOUT_PROVIDER}; the agent exited with ${outcome.rc}`;
  const exitReason = withReason(text, outcome);
  return { outcome: { status: "done", rc: OCF_EXIT.notRunning, exitReason }, held: [] };
}

/**
 * The resource is stopped only if it is under all definitions. A cleanup asks to adopt the
 * configured definition, whereas the end of maintenance must not hide that it has changed.
 */
function* probe(operation: Operation, before: Held): AgentCalls {
  const preferred = isRecheck(operation) && before[0]?.state === "found" ? [before[0]] : [];
  const answers: Answer[] = [];
  for (const definition of distinct([...preferred, operation, ...before])) {
    const call = isSameDefinition(definition, operation) ? operation : under(operation, definition);
    answers.push({ call, outcome: yield call });
    if (answers.at(-1)!.outcome.status === "timeout") break;
  }
  // In reverse, so that the first definition that was found leads the list
  const after = (held: Held, all: readonly Answer[]): Held =>
    all.reduceRight((list, { call, outcome }) => heldAfter(list, call, outcome), held);
  const found = answers.find(({ outcome }) => isRunning(outcome));
  if (found !== undefined) {
    // A failure adds no definition beside one that runs
    const definite = answers.filter(({ outcome }) => isRunning(outcome) || isStopped(outcome));
    const held = after(before, definite);
    return {
      outcome: found.outcome,
      held,
      ...(found.call !== operation && { foundAs: found.call }),
    };
  }
  // Without a holder in the ledger, an administrator has confirmed that the others are stopped
  const isRelevant = ({ call, outcome }: Answer): boolean =>
    call === operation || hasHolder(operation) || outcome.status === "timeout";
  const held = after(before, answers);
  const failure = answers
    .filter(isRelevant)
    .find(({ outcome }) => !isStopped(outcome) && !cannotCall(outcome));
  if (failure !== undefined) return { outcome: failure.outcome, held };
  // The monitor has answered for the definition under which the copy last ran
  const unanswered =
    CRASHED_META in operation.meta ? held.filter((one) => one !== before[0]) : held;
  const unknown = answers.find(
    ({ call }) => call !== operation && hasHolder(operation) && mayRun(unanswered, call),
  );
  const own = answers.find(({ call }) => call === operation)!.outcome;
  if (!isStopped(own)) return { outcome: own, held };
  if (unknown !== undefined) return { outcome: asInconclusive(unknown.outcome), held };
  return yield* stopFormerHolder(operation, before, own);
}

/** A copy that has vanished in maintenance may have crashed, and left something behind. */
function* stopFormerHolder(operation: Operation, held: Held, absence: RunOutcome): AgentCalls {
  const timeoutMs = Number(operation.meta[RECHECK_META] ?? 0);
  if (timeoutMs === 0 || !hasHolder(operation)) return { outcome: absence, held: [] };
  const { op_target_rc: _expected, ...rest } = operation.meta;
  const meta = { ...rest, timeout: String(timeoutMs) };
  const stopped = yield* stop({ ...operation, task: "stop", targetRc: 0, timeoutMs, meta }, held);
  const { outcome } = stopped;
  if (hasSucceeded(outcome) || cannotCall(outcome)) return { outcome: absence, held: [] };
  const exitReason = withReason("it is not running, but its stop has failed", outcome);
  return { ...stopped, outcome: { status: "done", rc: OCF_EXIT.possiblyRunning, exitReason } };
}

/** An agent that has rejected the start may reject the stop too, and still answer a probe. */
function* stopOrFindAbsent(operation: Operation, before: Held): AgentCalls {
  const stopped = yield* stop(operation, before);
  const { outcome, held } = stopped;
  if (hasSucceeded(outcome) || outcome.status === "timeout") return stopped;
  const isProbed = failedStopRule(conditionsOf(operation), outcome.rc)?.result === "probed";
  if (!isProbed || held.some(({ state }) => state !== "rejected")) return stopped;
  const probed = yield* probe(probeFor(operation), held);
  if (!isStopped(probed.outcome)) return { outcome, held: probed.held };
  const exitReason = withReason("it is not running, although its stop has failed", outcome);
  return { outcome: { status: "done", rc: OCF_EXIT.ok, exitReason }, held: [] };
}

/**
 * A definition that can no longer be called is dropped if its agent had rejected it, or if the copy
 * has been found and stopped under another one.
 */
function* stop(operation: Operation, before: Held): AgentCalls {
  const hasCopy = before.some(({ state }) => state !== "rejected");
  let held = before;
  let success: RunOutcome | null = null;
  const uncallable: Answer[] = [];
  const hasStoppedCopy = (): boolean => before[0]?.state === "found" && !mayRun(held, before[0]);
  const formerLast = before.toSorted(
    (a, b) => Number(a.state === "former") - Number(b.state === "former"),
  );
  for (const definition of hasCopy ? formerLast : distinct([...before, operation])) {
    const call = under(operation, definition);
    const outcome = yield call;
    held = heldAfter(held, call, outcome);
    if (hasSucceeded(outcome)) success = outcome;
    else if (cannotCall(outcome)) uncallable.push({ call, outcome });
    else if (hasStoppedCopy() || isOnlyFormer(held)) return failedFurtherCall(outcome, held);
    else return { outcome, held };
  }
  const left = uncallable.find(({ call }) => mayRun(held, call));
  if (success !== null && (left === undefined || hasStoppedCopy()))
    return { outcome: success, held: [] };
  const { outcome: rejection } = left ?? uncallable.at(-1)!;
  if (isOnlyFormer(held)) return failedFurtherCall(rejection, held);
  const failure = { outcome: rejection, held };
  if (left === undefined || before.some((one) => isSameDefinition(one, operation))) return failure;
  // The change may describe the same copy, such as a new path to its configuration file
  if (!isRunning(yield probeFor(operation))) return failure;
  const outcome = yield operation;
  return { outcome, held: hasSucceeded(outcome) ? [] : held };
}

/** An earlier definition stays in the list for its stop, but the copy runs under the first. */
function runsAsOther(held: Held, definition: Definition): boolean {
  if (held[0]?.state === "found") return !isSameDefinition(held[0], definition);
  return !mayRun(held, definition) && held.some(({ state }) => state !== "rejected");
}

function isOnlyFormer(held: Held): boolean {
  return held.length > 0 && held.every(({ state }) => state === "former");
}

/** The copy itself has stopped. The list remembers that, so that a later stop ends the same way. */
function failedFurtherCall(outcome: RunOutcome, held: Held): Conclusion {
  if (failedStopRule(["former-definition"], outcome.rc) === undefined) return { outcome, held };
  const exitReason = withReason("its stop has failed under an earlier definition", outcome);
  return {
    outcome: { status: "done", rc: OCF_EXIT.stopBlocked, exitReason },
    held: held.flatMap((one) => (one.state === "rejected" ? [] : { ...one, state: "former" })),
  };
}

/** A stop is sent only for a holder, so the answers under all definitions count. */
function probeFor(stopping: Operation): Operation {
  const meta = { ...stopping.meta, [HOLDER_META]: "true" };
  return { ...stopping, task: "monitor", targetRc: OCF_EXIT.notRunning, meta };
}

function under(operation: Operation, { agent, parameters }: Definition): Operation {
  return { ...operation, agent, parameters };
}

function distinct(definitions: readonly Definition[]): readonly Definition[] {
  return definitions.filter(
    (one, at) => definitions.findIndex((other) => isSameDefinition(one, other)) === at,
  );
}

function mayRun(held: Held, definition: Definition): boolean {
  return held.some((one) => one.state !== "rejected" && isSameDefinition(one, definition));
}

/** "Not configured" would be taken for a verdict on the current definition, on all nodes. */
function asInconclusive(outcome: RunOutcome): RunOutcome {
  const rc = outcome.rc === OCF_EXIT.notInstalled ? outcome.rc : OCF_EXIT.invalidParameter;
  const exitReason = withReason("it cannot be checked under its previous definition", outcome);
  return { status: "done", rc, exitReason };
}

function withReason(text: string, { exitReason }: RunOutcome): string {
  return exitReason === "" ? text : `${text}: ${exitReason}`;
}
