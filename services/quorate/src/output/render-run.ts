/** A rolling run, and its plan, as text. */
import type { PlannedMove, PlannedTurn, RollingRun, RunPlan } from "@quorate/client";
import { type StepResult, isOpenRun, runCommand, runTitle } from "@quorate/replica";
import { localMomentText, spanText } from "@quorate/terminal";

export function renderPlan({ turns }: RunPlan): readonly string[] {
  return turns.flatMap((turn, at) => [`${at + 1}. ${turn.node}`, ...effectsOf(turn)]);
}

function effectsOf({ away, back, stopped }: PlannedTurn): readonly string[] {
  const move = ({ resource, from, to }: PlannedMove): string =>
    `${resource} moves from ${from.join(", ")} to ${to.join(", ")}`;
  const lines = [
    ...away.map(move),
    ...stopped.map((resource) => `${resource} is stopped meanwhile (expect-failover=false)`),
    ...back.map((one) => `afterwards, ${move(one)}`),
  ];
  return (lines.length === 0 ? ["no service moves"] : lines).map((line) => `   ${line}`);
}

export function renderRun(run: RollingRun, nowMs: number): readonly string[] {
  const { hook, ifNeeded } = run.options;
  const options = [...(hook === "" ? [] : [`hook ${hook}`]), ...(ifNeeded ? ["if needed"] : [])];
  const started = `Started by ${run.by}, ${localMomentText(run.startedAtMs, nowMs)}`;
  if (run.work !== null) return [stateText(run), started, ...workText(run), ...adviceOf(run)];
  const width = Math.max(...run.nodes.map(({ node }) => node.length));
  return [
    stateText(run),
    options.length === 0 ? started : `${started} (${options.join(", ")})`,
    ...run.nodes.map(({ node }) => `  ${node.padEnd(width)}  ${nodeText(run, node)}`),
    ...adviceOf(run),
  ];
}

function workText(run: RollingRun): readonly string[] {
  const { turn, state } = run;
  const { at, isUndoing, steps, undo, resultCount } = run.work!;
  const position = isUndoing
    ? `undo step ${at + 1} of ${undo.length}`
    : `step ${at + 1} of ${steps.length}`;
  const text = `${state === "halted" ? "halted in " : ""}${position}: ${turn?.activity}`;
  const current = turn === null ? [] : [{ node: turn.node, text }];
  return resultLines(run, resultCount, ...current).map((line) => `  ${line}`);
}

/** Returns the last `count` results of a database run, and then `more`, each after its node. */
export function resultLines(run: RollingRun, count: number, ...more: StepResult[]): string[] {
  const width = Math.max(...run.nodes.map(({ node }) => node.length));
  const results = count > 0 ? run.work!.results.slice(-count) : [];
  return [...results, ...more].map(({ node, text }) => `${node.padEnd(width)}  ${text}`);
}

export function stateText(run: RollingRun): string {
  const title = `The ${runTitle(run)}`;
  switch (run.state) {
    case "running":
      return `${title} is running`;
    case "paused":
      return `${title} was ${run.reason}${run.turn?.isDrained ? `, and first finishes ${run.turn.node}` : ""}`;
    case "halted":
      return `${title} has HALTED: ${run.reason}`;
    case "aborting":
      if (run.work !== null) return `${title} was ${run.reason}, and is being undone`;
      return `${title} was ${run.reason}, and ends after the current step on ${run.turn?.node}`;
    case "aborted":
      return `${title} was ${run.reason}`;
    case "completed":
      return `${title} is complete (${spanText((run.endedAtMs ?? 0) - run.startedAtMs)})`;
  }
}

export function nodeText(run: RollingRun, node: string): string {
  const { outcome, detail } = run.nodes.find((one) => one.node === node)!;
  const { turn, state } = run;
  if (outcome !== "pending") return detail === "" ? outcome : `${outcome} (${detail})`;
  if (turn?.node !== node) return isOpenRun(run) ? "pending" : "not finished";
  const resting = state === "running" ? "in progress" : state;
  return `${turn.activity || resting}${turn.isDrained ? " (drained)" : ""}`;
}

export function adviceOf(run: RollingRun): readonly string[] {
  const command = runCommand(run);
  if (run.state === "paused") return [`To continue: ${command} resume`];
  if (run.state !== "halted") return [];
  if (run.work?.isUndoing)
    return [
      `After fixing the cause: ${command} abort`,
      `To skip what cannot be undone: ${command} abort --force`,
    ];
  const lifts = run.turn?.isDrained === true ? `, and put ${run.turn.node} back into service` : "";
  return [`After fixing the cause: ${command} resume`, `To give up${lifts}: ${command} abort`];
}
