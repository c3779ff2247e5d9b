/** Tests that probes and stops cover every definition under which a resource may be active. */
import { expect, test } from "vitest";
import { agentCalls } from "./agent-calls.ts";
import { DefinitionTracker } from "./definition-tracker.ts";
import { BLOCKS_META, HOLDER_META, RECHECK_META } from "./marks.ts";

const agent = { class: "ocf", provider: "p", type: "Disk" };
const HELD = { [HOLDER_META]: "true" };
const REJECTED = { [BLOCKS_META]: "rejected-start" };
const RECHECK = { ...HELD, [RECHECK_META]: "9000" };

function operationOf(task, path, meta = HELD) {
  const times = { intervalMs: 0, timeoutMs: 1_000, targetRc: 0 };
  return { transitionKey: "k", resource: "r", agent, task, ...times, parameters: { path }, meta };
}

/** `answer` returns the exit code of each call. */
function run(operation, held, answer) {
  const [calls, steps] = [[], agentCalls(operation, held)];
  for (let step = steps.next(); ;) {
    if (step.done) return { ...step.value, calls };
    const { task, parameters } = step.value;
    calls.push(`${task} ${parameters.path}`);
    step = steps.next({ status: "done", rc: answer(task, parameters.path), exitReason: "" });
  }
}

/** `a` was found running, `b?` is possible, `c!` was rejected and `d-` is a former definition. */
function heldOf(text) {
  const STATES = { "": "found", "?": "possible", "!": "rejected", "-": "former" };
  const words = text.split(" ").filter(Boolean);
  return words.map((one) => ({ agent, parameters: { path: one[0] }, state: STATES[one.slice(1)] }));
}

test.each([
  ["an unchanged definition has one call", "a", "monitor a", HELD, "monitor a=0", 0, "a"],
  [
    "a new directory does not hide the old one",
    "a",
    "monitor b",
    HELD,
    "monitor b=7,monitor a=0",
    0,
    "a",
  ],
  [
    "a cleanup adopts the new definition",
    "a",
    "monitor b",
    HELD,
    "monitor b=0,monitor a=0",
    0,
    "b a",
  ],
  [
    "the end of maintenance does not",
    "a",
    "monitor b",
    RECHECK,
    "monitor a=0,monitor b=0",
    0,
    "a b",
  ],
  [
    "an old definition that cannot be called proves nothing",
    "a",
    "monitor b",
    HELD,
    "monitor b=7,monitor a=6",
    2,
    "a",
  ],
  ["unless its stop was confirmed", "a", "monitor b", {}, "monitor b=7,monitor a=5", 7, ""],
  ["a former holder is stopped", "a", "monitor a", RECHECK, "monitor a=7,stop a=0", 7, ""],
  ["and stays possible if that fails", "a", "monitor a", RECHECK, "monitor a=7,stop a=1", 202, "a"],
  ["a stop uses the held definition", "a", "stop b", {}, "stop a=0", 0, ""],
  ["and so does a demotion", "a", "demote b", {}, "demote a=0", 0, "a"],
  ["a stop covers both definitions", "b a", "stop b", {}, "stop b=0,stop a=1", 201, "a-"],
  ["a former definition blocks again", "a-", "stop b", {}, "stop a=1", 201, "a-"],
  ["also if it cannot be called", "a-", "stop b", {}, "stop a=5", 201, "a-"],
  ["but the copy's own failure stands", "b a-", "stop b", {}, "stop b=1", 1, "b a-"],
  [
    "a probe retires a stopped definition",
    "a",
    "monitor b",
    HELD,
    "monitor b=0,monitor a=7",
    0,
    "b",
  ],
  ["a rejected start is probed", "a!", "stop a", REJECTED, "stop a=2,monitor a=7", 0, ""],
  ["and may be running", "a!", "stop a", REJECTED, "stop a=2,monitor a=0", 2, "a"],
  ["no probe ends a copy that has run", "a", "stop a", REJECTED, "stop a=2", 2, "a"],
  ["an old one that cannot be called is dropped", "b a", "stop b", {}, "stop b=0,stop a=5", 0, ""],
  ["a correction ends a rejected definition", "b!", "stop c", {}, "stop b=6,stop c=0", 0, ""],
  ["but never an earlier one", "a b!", "stop c", {}, "stop a=5,stop b=6,monitor c=7", 5, "a b!"],
  [
    "a new definition may lead to the same copy",
    "a",
    "stop b",
    {},
    "stop a=5,monitor b=0,stop b=0",
    0,
    "",
  ],
  [
    "a confirmation ends a definition that keeps failing",
    "a?",
    "monitor b",
    {},
    "monitor b=7,monitor a=1",
    7,
    "",
  ],
  [
    "the failed stop of a failed start's definition blocks",
    "b a?",
    "stop b",
    {},
    "stop b=0,stop a=1",
    201,
    "a-",
  ],
  ["a reload replaces the definition", "a", "reload-agent b", {}, "reload-agent b=0", 0, "b"],
])("%s", (_name, before, text, meta, script, rc, after) => {
  const answers = script.split(",").map((one) => one.split("="));
  const codes = answers.map(([, code]) => Number(code));
  const done = run(operationOf(...text.split(" "), meta), heldOf(before), () => codes.shift());
  expect(done.calls).toEqual(answers.map(([call]) => call));
  expect([done.outcome.rc, done.held]).toEqual([rc, heldOf(after)]);
});

// Goal: no sequence of operations, in which any call may fail, reports "stopped" beside a mount.
test("every sequence of operations on three directories", () => {
  const paths = ["a", "b", "c"];
  const operations = paths.flatMap((path) => [
    ...["start", "stop", "monitor"].map((task) => operationOf(task, path)),
    operationOf("start", path, {}),
    operationOf("stop", path, REJECTED),
    operationOf("monitor", path, RECHECK),
  ]);
  // A failure may follow the work. A rejection does none, and concerns only an unused directory
  const faults = [
    null,
    ...paths.flatMap((path) => [
      [path, "early"],
      [path, "late"],
      [path, "rejects"],
    ]),
  ];
  const states = new Map([["", { mounts: [], held: [] }]]);
  for (const state of states.values())
    for (const operation of operations)
      for (const fault of faults) {
        if (fault?.[1] === "rejects" && state.mounts.includes(fault[0])) continue;
        const mounts = new Set(state.mounts);
        const { outcome, held } = run(operation, state.held, (task, path) => {
          const how = fault?.[0] === path ? fault[1] : null;
          if (how === "early" || how === "rejects") return how === "early" ? 1 : 6;
          if (task === "start") mounts.add(path);
          if (task === "stop") mounts.delete(path);
          if (how === "late") return 1;
          return task === "monitor" && !mounts.has(path) ? 7 : 0;
        });
        const saysStopped = outcome.rc === (operation.task === "stop" ? 0 : 7);
        if (saysStopped && mounts.size > 0) expect({ state, operation, fault }).toBeNull();
        const next = { mounts: paths.filter((path) => mounts.has(path)), held };
        states.set(JSON.stringify(next), next);
      }
  expect([...states.values()].some(({ mounts }) => mounts.length === paths.length)).toBe(true);
});

test("the definitions are rebuilt from the history of an older release", () => {
  const results = [
    ["start", "a", 0],
    ["monitor", "b", 7],
  ].map(([task, path, rc], callId) => ({
    operation: operationOf(task, path),
    status: "done",
    rc,
    callId,
  }));
  expect(new DefinitionTracker(results).of("r")).toEqual(heldOf("a"));
  const stored = [...results, { ...results[1], callId: 2, held: heldOf("c b") }];
  expect(new DefinitionTracker(stored).of("r")).toEqual(heldOf("c b"));
});

test("a start beside a copy under another definition fails without a call", () => {
  const done = run(operationOf("start", "b"), heldOf("a"), () => 0);
  expect([done.calls, done.outcome.rc, done.held]).toEqual([[], 1, heldOf("a")]);
});
