import { expect, test } from "vitest";
import { LivenessClock } from "./liveness-clock.ts";

/**
 * Runs one step at each given time, with a membership report where marked `r`. Returns the times at
 * which the latest report is stale.
 */
function staleTimes(steps: string): string {
  const clock = new LivenessClock();
  return steps
    .split(" ")
    .filter((step) => {
      const nowMs = Number.parseInt(step, 10);
      clock.advance(nowMs, false);
      if (step.endsWith("r")) clock.onReport();
      return clock.isReportStale;
    })
    .join(" ");
}

test.each([
  { name: "a process on time", steps: "0r 50 100 150r 300 700", want: "" },
  {
    name: "after a pause, until a fresh report arrives",
    steps: "0r 9000 9000r 9050 9120r 9200",
    want: "9000 9000r 9050",
  },
  { name: "a second pause", steps: "0r 9000 9150r 20000r 20100r", want: "9000 20000r" },
])("$name", ({ steps, want }) => {
  expect(staleTimes(steps)).toBe(want);
});

test("a process that stalls constantly still acts eventually", () => {
  const steps = Array.from({ length: 12 }, (_, at) => `${at * 2_500}r`);
  expect(staleTimes(steps.join(" ")).split(" ")).toEqual(steps.slice(1, 9));
});
