import { expect, test } from "vitest";
import { NeedlessRestarts } from "./needless-restarts.ts";

const STOP = { task: "stop", resource: "vm", node: "n1", intervalMs: 0, orderedAtMs: 1 };

test.each([
  { failed: null, want: /^a needless restart/ },
  { failed: { resource: "vm", task: "migrate_to" }, want: /^a needless restart/ },
  { failed: { resource: "vm", task: "monitor" }, want: /^$/ },
  { failed: { resource: "disk", task: "monitor" }, want: /^$/ },
])("the stop of a running guest after the failure $failed", ({ failed, want }) => {
  const restarts = new NeedlessRestarts(["vm"]);
  if (failed !== null) restarts.onFailure(failed);
  expect(restarts.judge(STOP, { has: { started: true } }) ?? "").toMatch(want);
});
