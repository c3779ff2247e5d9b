/** A rolling run, and its plan, as text. */
import type { PlannedMove, PlannedTurn, RollingRun, RunPlan } from "@quorate/client";
import { isOpenRun, runCommand, runTitle } from "@quorate/replica";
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
  const width = Math.max(...run.nodes.map(({ node }) => node.length));
  return [
    stateText(run),
    options.length === 0 ? started : `${started} (${options.join(", ")})`,
    ...run.nodes.map(({ node }) => `  ${node.padEnd(width)}  ${nodeText(run, node)}`),
    ...adviceOf(run),
  ];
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
  const lifts = run.turn?.isDrained === true ? `, and put ${run.turn.node} back into service` : "";
  return [`After fixing the cause: ${command} resume`, `To give up${lifts}: ${command} abort`];
}
