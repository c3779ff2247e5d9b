import { expect, test } from "vitest";
import { type Run, runWorkload } from "./runner.ts";

test.each([
  { steps: ["fine", "fine"], performed: 2, verdict: "passed" },
  { steps: ["harm", "fine"], performed: 2, verdict: "a write is lost" },
  { steps: ["stuck", "fine"], performed: 1, verdict: "did not recover from step 1 of 2" },
  { steps: ["late harm"], performed: 1, verdict: "an event is missing" },
])("$steps: $verdict", async ({ steps, performed, verdict }) => {
  const done: string[] = [];
  const start = async ({ violate }: Run) => ({
    async perform(step: string) {
      done.push(step);
      if (step === "harm") violate("a write is lost");
      return step !== "stuck";
    },
    async finish() {
      if (done.includes("late harm")) violate("an event is missing");
    },
  });
  const ignore = (): void => {};
  const run = runWorkload({ name: "", command: "", steps, start }, ignore, ignore);
  expect(await run.then(() => "passed", String)).toContain(verdict);
  expect(done).toHaveLength(performed);
});
