import { parseCib } from "@quorate/cib";
import { DATABASE_RUN_LEVEL } from "@quorate/core";
import { expect, test } from "vitest";
import { createReplica } from "../state/replica.ts";
import { restoreReplica, stateOf } from "../state/snapshot-state.ts";
import { applyCommand } from "./apply.ts";

const EMPTY = `<cib admin_epoch="0" epoch="0" num_updates="0"><configuration><crm_config/><nodes/><resources/><constraints/></configuration><status/></cib>`;
const OPTIONS = { hook: "", ifNeeded: false, settleMs: 0, timeoutMs: 1, hookTimeoutMs: 1 };
const STEP = {
  node: "n1",
  action: "copy",
  text: "copying",
  resumeFrom: 0,
  stopsCopy: true,
  timeoutMs: 1_000,
};
const WORK = { database: "shop", verb: "create", job: "{}", needs: [], steps: [STEP], undo: [] };
const TASK = { id: 9, action: "database", nodes: ["n1"] };

/** A cluster of three nodes, in which n3 is down. */
function cluster(featureLevel: number = DATABASE_RUN_LEVEL) {
  const replica = createReplica(["n1", "n2", "n3"], parseCib(EMPTY).value.cib);
  replica.featureLevel = featureLevel;
  const apply = (command) => applyCommand(replica, replica.applied + 1, { atMs: 1, ...command });
  const members = ["n1", "n2"].map((node) => ({ node, bootId: node }));
  apply({ kind: "view", dc: "n2", gone: [], members });
  const change = (one) =>
    apply({ kind: "rolling", requestId: `r${replica.applied}`, by: "root", change: one }).error
      ?.message;
  const basis = () => ({ revision: replica.run!.revision, view: replica.view.id });
  const start = (more = {}) => {
    const work = { ...WORK, ...more };
    return change({ kind: "start", runKind: "database", options: OPTIONS, nodes: ["n1"], work });
  };
  return {
    replica,
    start,
    order: () => {
      start();
      const turn = { node: "n1", phase: "step", step: "step 0", activity: "", task: TASK };
      const position = { state: "running", reason: "", turn, finished: null, facts: {} };
      change({ kind: "progress", basis: basis(), ...position, move: { at: 0, skipped: null } });
    },
    control: (control) => change({ kind: "control", run: replica.run!.id, control }),
    report: (outcome, facts = {}) => {
      const report = { node: "n1", outcome, detail: outcome };
      return change({ kind: "report", task: TASK.id, basis: basis(), report, facts });
    },
  };
}

test.each([
  [{ needs: ["n3"] }, "needs n3, which is down"],
  [{ undo: [{ ...STEP, node: "n4" }] }, "n4 is not a node"],
  [{ steps: [] }, "between 1 and"],
  [{ job: "x".repeat(65_537) }, "the job has"],
  [{ database: "a b" }, "resource id"],
  [{ steps: [{ ...STEP, resumeFrom: 1 }, STEP] }, "step 0 must resume"],
  [{ steps: [{ ...STEP, action: "../x" }] }, "step 0 needs an action"],
  [{ undo: [{ ...STEP, timeoutMs: 0 }] }, "undo step 0 needs a timeout"],
])("refused work %#", (more, message) => {
  const { replica, start } = cluster();
  expect([start(more), replica.run]).toEqual([expect.stringContaining(message), null]);
});

test("a run needs the feature level, and the end of the last run", () => {
  expect(cluster(DATABASE_RUN_LEVEL - 1).start()).toContain("upgrade finish");
  const { start, control } = cluster();
  start();
  expect(start()).toContain("the database create of shop that root started has not ended");
  expect(control("pause")).toContain("cannot be paused");
});

test("no helper may begin after an abort, or after its own result", () => {
  const aborted = cluster();
  aborted.order();
  aborted.control("abort");
  expect(aborted.report("started")).toContain("changed meanwhile");
  const { order, report } = cluster();
  order();
  expect([report("started"), report("ok")]).toEqual([undefined, undefined]);
  expect(report("started")).toContain("changed meanwhile");
});

test("the facts of a step that ends after an abort are kept for the undo steps", () => {
  const { replica, order, report, control } = cluster();
  order();
  report("started");
  control("abort");
  report("ok", { moved: "yes" });
  expect(replica.run).toMatchObject({
    facts: { moved: "yes" },
    reports: [],
    work: { helper: null },
  });
});

test("too many facts fail the step", () => {
  const { replica, order, report } = cluster();
  order();
  report("started");
  report("ok", { large: "x".repeat(65_536) });
  expect([replica.run!.reports[0]!.outcome, replica.run!.facts]).toEqual(["failed", {}]);
});

test("a snapshot has the whole run", () => {
  const { replica, order, report } = cluster();
  order();
  report("started");
  const restored = cluster().replica;
  restoreReplica(restored, JSON.parse(JSON.stringify(stateOf(replica))));
  expect(restored.run).toEqual(replica.run);
  expect(JSON.stringify(stateOf(restored))).toBe(JSON.stringify(stateOf(replica)));
});
