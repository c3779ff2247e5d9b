/** Decides what to print while a database run is followed: each result, and slow steps. */
import type { RollingRun } from "@quorate/client";
import { resultLines, stateText } from "../../output/render-run.ts";

/** A quicker step shows only its result. */
const SHOWN_AFTER_MS = 2_000;
/** Limits the lines of a long copy. */
const PROGRESS_EVERY_MS = 5_000;

/** Returns a function that takes each state that is polled, and returns the lines to print. */
export function workLines(
  first: RollingRun,
  knownResults: number,
): (run: RollingRun, nowMs: number) => string[] {
  let [stateBefore, known] = [first.state, knownResults];
  let task: number | undefined;
  let shown = "";
  let dueMs = 0;
  return (run, nowMs) => {
    const { turn, state } = run;
    const lines = resultLines(run, run.work!.resultCount - known);
    if (state !== stateBefore && state !== "completed") lines.push(stateText(run));
    [stateBefore, known] = [state, run.work!.resultCount];
    if (turn?.task?.id !== task)
      [task, shown, dueMs] = [turn?.task?.id, "", nowMs + SHOWN_AFTER_MS];
    if (!turn?.task || nowMs < dueMs || turn.activity === shown) return lines;
    [shown, dueMs] = [turn.activity, nowMs + PROGRESS_EVERY_MS];
    return [...lines, ...resultLines(run, 0, { node: turn.node, text: `${shown} ...` })];
  };
}
