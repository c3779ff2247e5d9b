import { attribute, parseCib } from "@quorate/cib";
import { expect, test } from "vitest";
import { createReplica } from "../state/replica.ts";
import type { RunChange } from "../state/rolling-run.ts";
import { restoreReplica, stateOf } from "../state/snapshot-state.ts";
import { nodeState } from "../state/status-section.ts";
import { applyCommand } from "./apply.ts";

const EMPTY = `<cib admin_epoch="0" epoch="0" num_updates="0"><configuration><crm_config/><nodes/><resources/><constraints/></configuration><status/></cib>`;
const OPTIONS = { hook: "", ifNeeded: false, settleMs: 0, timeoutMs: 1, hookTimeoutMs: 1 };
const START = { kind: "start", runKind: "reboot", options: OPTIONS, nodes: ["n1", "n2"] } as const;
const TASK = { id: 9, action: "reboot", nodes: ["n1"] };

/** A run that has drained n1, and has ordered its reboot. */
function rebooting() {
  const replica = createReplica(["n1", "n2"], parseCib(EMPTY).value.cib);
  const apply = (command) => applyCommand(replica, replica.applied + 1, { atMs: 1, ...command });
  const view = (bootId: string) =>
    apply({
      kind: "view",
      dc: "n2",
      gone: [],
      members: [
        { node: "n1", bootId },
        { node: "n2", bootId: "b" },
      ],
    });
  const change = (one: RunChange) =>
    apply({ kind: "rolling", requestId: `r${replica.applied}`, by: "root", change: one }).error
      ?.code;
  const basis = () => ({ revision: replica.run!.revision, view: replica.view.id });
  const turn = {
    node: "n1",
    bootId: "a",
    phase: "step",
    step: "reboot",
    isDrained: true,
    activity: "",
    task: TASK,
    moves: [],
    expected: [],
    knownFailures: [],
  };
  const progress = (state = "running", from = basis()) =>
    change({ kind: "progress", basis: from, state, reason: "", turn, finished: null, facts: {} });
  view("a");
  change(START);
  progress();
  return {
    replica,
    view,
    change,
    basis,
    progress,
    control: (control) => change({ kind: "control", run: replica.run!.id, control }),
    begin: (from = basis(), node = "n1") =>
      change({
        kind: "report",
        task: TASK.id,
        basis: from,
        report: { node, outcome: "started", detail: "" },
      }),
    mark: (node: string) => attribute(nodeState(replica.cib, node)!, "rolling"),
  };
}

test("the drain survives the node's reboot and a snapshot, and ends with the run", () => {
  const { replica, view, progress, control, mark } = rebooting();
  view("new");
  const { run } = replica;
  restoreReplica(replica, JSON.parse(JSON.stringify(stateOf(replica))));
  expect([replica.run, mark("n1"), mark("n2")]).toEqual([run, "drained", "pending"]);
  progress("halted");
  control("abort");
  expect([replica.run!.state, mark("n1"), mark("n2")]).toEqual(["aborted", null, null]);
});

test("a second run is refused until the first has ended", () => {
  const { change, progress } = rebooting();
  progress("halted");
  expect(change(START)).toBe("QUORATE_EXISTS");
  progress("aborted");
  expect(change(START)).toBeUndefined();
});

test("a decision from before a pause, or from an older view, is void", () => {
  const { view, basis, progress, control } = rebooting();
  const beforePause = basis();
  control("pause");
  expect(progress("running", beforePause)).toBe("QUORATE_CIB_STALE");
  const beforeView = basis();
  view("a");
  expect(progress("paused", beforeView)).toBe("QUORATE_CIB_STALE");
});

test("a node may begin only its own task, in the current view, and not after an abort", () => {
  const { view, basis, begin, control } = rebooting();
  const old = basis();
  view("a");
  expect([begin(old), begin(basis(), "n2")]).toEqual(["QUORATE_CIB_STALE", "QUORATE_CIB_STALE"]);
  expect(begin()).toBeUndefined();
  control("abort");
  expect(begin()).toBe("QUORATE_CIB_STALE");
});
