import { expect, test } from "vitest";
import { progressOf } from "./run-progress.ts";

const RUN = {
  kind: "reboot",
  endedAtMs: null,
  turn: { node: "b", phase: "step", activity: "running the hook" },
  nodes: ["done", "pending", "pending"].map((outcome, at) => ({
    node: "abc"[at],
    outcome,
    detail: "",
  })),
};

test("a paused drill says so only once its node is back", () => {
  const labelOf = (turn) => progressOf({ ...RUN, kind: "drill", state: "paused", turn }).label;
  expect([labelOf(RUN.turn), labelOf(null)]).toEqual(["Pausing", "Paused"]);
});

test.each([
  [{ state: "running" }, "pause abort", "Done, Updating, Waiting"],
  [{ state: "paused", kind: "drill" }, "resume abort", "Done, Fencing, Waiting"],
  [{ state: "halted" }, "resume abort", "Done, Halted while updating, Waiting"],
  [{ state: "aborted", turn: null, endedAtMs: 5 }, "", "Done, Not done, Not done"],
])("a run with %j takes the orders '%s'", (changed, controls, nodes) => {
  const progress = progressOf({ ...RUN, ...changed });
  expect(progress.controls.join(" ")).toBe(controls);
  expect(progress.nodes.map(({ label }) => label).join(", ")).toBe(nodes);
});
