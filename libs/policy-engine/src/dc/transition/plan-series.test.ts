import { expect, test } from "vitest";
import { PlanSeries } from "./plan-series.ts";

const CONFIRMING = { isConfirmation: true, isBusy: false };
const REQUESTED = { isConfirmation: false, isBusy: false };

/** Each word is a task. `delayed` stands for a monitor with a start-delay. */
function graphOf(tasks: string) {
  const actions = tasks
    .split(" ")
    .filter((task) => task !== "")
    .map((task) => ({
      kind: task === "pseudo" ? "pseudo" : "rsc",
      task,
      resource: "app",
      node: "n1",
      intervalMs: task === "delayed" ? 10_000 : 0,
      meta: task === "delayed" ? { start_delay: "5000" } : {},
    }));
  return { actions };
}

test.each([
  { completed: "stop", next: "start", isRun: true },
  { completed: "stop", next: "", isRun: false },
  { completed: "stop", next: "pseudo", isRun: false },
  { completed: "stop start", next: "start stop", isRun: false },
  { completed: "monitor lrm_delete", next: "monitor", isRun: true },
  { completed: "start delayed cancel", next: "delayed cancel", isRun: false },
  { completed: "start", next: "delayed", isRun: true },
])(
  "after [$completed], the confirming plan [$next] is run: $isRun",
  ({ completed, next, isRun }) => {
    const series = new PlanSeries();
    series.confirm(graphOf(completed).actions, 0);
    expect([series.takeDue(0), series.takeDue(0)]).toEqual([true, false]);
    expect(series.onPlan(graphOf(next), CONFIRMING)).toBe(isRun);
  },
);

test("a plan that has a cause of its own is run, even if it repeats the last one", () => {
  const series = new PlanSeries();
  series.confirm(graphOf("stop start").actions, 0);
  series.onInput();
  expect(series.onPlan(graphOf("stop start"), REQUESTED)).toBe(true);
  expect(series.takeDue(0)).toBe(false);
});

test("an endless series goes on with growing pauses, until a plan is empty", () => {
  const series = new PlanSeries();
  const pausesMs = [];
  for (let round = 0, nowMs = 0; round < 18; round += 1) {
    const completedAtMs = nowMs;
    series.confirm(graphOf(`task${round}`).actions, nowMs);
    while (!series.takeDue(nowMs)) nowMs += 500;
    pausesMs.push(nowMs - completedAtMs);
    series.onPlan(graphOf(`task${round + 1}`), CONFIRMING);
  }
  const seconds = [1, 2, 4, 8, 16, 32, 60, 60];
  expect(pausesMs).toEqual([...Array(10).fill(0), ...seconds.map((count) => count * 1_000)]);
  expect(series.isEndless).toBe(true);
  series.onPlan(graphOf(""), { ...REQUESTED, isBusy: true });
  expect(series.isEndless).toBe(true);
  series.onPlan(graphOf(""), REQUESTED);
  expect(series.isEndless).toBe(false);
});
