import { expect, test } from "vitest";
import { QuickOperations } from "./quick-operations.ts";

const START = { node: "n1", agent: { type: "A" }, task: "start", intervalMs: 0, targetRc: 0 };

test.each([
  { times: [9, 9, 9], isQuick: false },
  { times: [9, 9, 9, 9], isQuick: true },
  { times: [9, 9, 9, 9, 600], isQuick: true },
  { times: [9, 9, 9, 9, 2_000, 9], isQuick: false },
  { times: [9, 9, 9, 9], rc: 1, isQuick: false },
])("after results in $times ms, a start is quick: $isQuick", ({ times, rc = 0, isQuick }) => {
  const quick = new QuickOperations();
  for (const execMs of times)
    quick.onResult(START, { operation: START, status: "done", rc, execMs });
  expect(quick.has(START)).toBe(isQuick);
  for (const other of [{ node: "n2" }, { task: "stop" }, { agent: { type: "B" } }])
    expect(quick.has({ ...START, ...other })).toBe(false);
});
