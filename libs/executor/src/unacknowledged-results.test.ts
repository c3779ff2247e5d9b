import { expect, test } from "vitest";
import { ReportWindow } from "./unacknowledged-results.ts";

const operation = { task: "start", intervalMs: 0, targetRc: 0, parameters: {}, meta: {} };
const SUCCESS = { operation, status: "done", rc: 0 };

/** Returns a window that has reported its first result at time 0. */
function busyWindow(): ReportWindow {
  const window = new ReportWindow();
  window.add(SUCCESS);
  expect(window.due(0, 8)?.sequence).toBe(1);
  window.acknowledge(1);
  return window;
}

test.each([
  { name: "100 ms have passed", nowMs: 110 },
  { name: "few results are expected", expected: 3 },
  { name: "an operation fails", more: [{ ...SUCCESS, rc: 1 }] },
  { name: "an operation is cancelled", more: [{ ...SUCCESS, status: "cancelled" }] },
  { name: "there are 16", more: Array.from({ length: 15 }, () => SUCCESS) },
  { name: "a DC claims the executor", isClaimed: true },
])("results are gathered until $name", ({ nowMs = 20, expected = 8, more = [], isClaimed }) => {
  const window = busyWindow();
  window.add(SUCCESS);
  expect([window.due(10, 8), window.due(nowMs - 1, 8)]).toEqual([null, null]);
  for (const result of more) window.add(result);
  if (isClaimed) window.restart(false);
  expect(window.due(nowMs, expected)?.results).toHaveLength(1 + more.length);
  expect(window.isGathering).toBe(false);
});

test("the first result after a pause is sent at once", () => {
  const window = busyWindow();
  window.add(SUCCESS);
  expect(window.due(500, 8)?.sequence).toBe(2);
});
