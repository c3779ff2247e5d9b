import { emptyCib } from "@quorate/cib";
import type { OperationResult } from "@quorate/executor";
import type { Decision } from "@quorate/scheduler";
import type { Action } from "@quorate/transition";
import { describe, expect, test } from "vitest";
import { NoQuorumController } from "./no-quorum-controller.ts";
import type { DcEffect } from "../io/effects.ts";

const GRACE_MS = 1_000;
const RETRY_MS = 500;
const STARTED = {
  operation: {
    transitionKey: "0:1:0:dc",
    resource: "r",
    agent: { class: "ocf", provider: "test", type: "Dummy" },
    task: "start",
    intervalMs: 0,
    targetRc: 0,
    parameters: {},
    meta: {},
  },
  status: "done",
  exitReason: "",
  rcChangedAtMs: 0,
  execMs: 0,
  callId: 1,
  startedAtMs: 0,
  rc: 0,
};

/** Parses actions such as `stop.r@a`, where a suffix `<0` names the predecessor. */
function decisionOf(graph: string): Decision {
  const actions = graph.split(",").map((text, id): Action => {
    const [, task = "", resource = "", node = "", after] =
      /^(\w+)\.(\w+)@(\w)(?:<(\d))?$/.exec(text) ?? [];
    const agent = { class: "ocf", provider: "test", type: "Dummy" };
    return {
      id,
      kind: "rsc",
      task,
      key: text,
      node,
      resource,
      intervalMs: 0,
      timeoutMs: 20_000,
      targetRc: 0,
      canFail: false,
      priority: 0,
      parameters: {},
      meta: {},
      agent,
      after: after === undefined ? [] : [Number(after)],
      reason: "",
    };
  });
  const state = {
    haveQuorum: false,
    options: {},
    nodes: [],
    resources: [],
    tree: [],
    failedOperations: [],
    failCounts: [],
  };
  return {
    state,
    graph: { actions, batchLimit: 0, recheckAtMs: null },
    assignments: [],
    fencing: [],
    actions: [],
    warnings: [],
  };
}

/**
 * Runs a script on node a with session S, and returns its effects with keys as `<action>:<round>`.
 * Steps: `+MS`, `tick` (without quorum), `quorum`, `silence` (a report without quorum),
 * `plan:TOKEN:GRAPH` (the scheduler answers), `KEY=RC` (an operation's result; RC may also be
 * `timeout`, `lost` or `cancelled`), `started` (the result of a start), `repeated` (the end of a
 * repeat, which otherwise precedes each plan).
 */
function trace(script: string, { isRepeatSlow = false } = {}): string {
  const controller = new NoQuorumController(
    { node: "a", session: "S", graceMs: GRACE_MS, retryMs: RETRY_MS },
    0,
  );
  let nowMs = 0;
  let token = 0;
  const effectText = (effect: DcEffect): string[] => {
    if (effect.kind === "log") return [];
    if (effect.kind === "schedule")
      return [`schedule ${effect.token} quorum=${effect.cib.root.attributes["have-quorum"]}`];
    return effect.kind === "executeLocal"
      ? [
          `${effect.operation.task}(${effect.operation.resource} ${effect.operation.transitionKey.replace(/:0:alone-S$/, "")})`,
        ]
      : [effect.kind];
  };
  const step = (text: string): string => {
    const result = /^(\d+:\d+(?::\d:[\w-]+)?)=(\w+)$/.exec(text);
    const [verb = "", first = "", second = ""] = text.split(":");
    const time = { nowMs: (nowMs += verb.startsWith("+") ? Number(verb) : 0), wallMs: 9 };
    if (verb === "tick" && controller.tick(emptyCib(), token - 1, time)) token -= 1;
    if (verb === "quorum") controller.onQuorum(true);
    if (verb === "silence") controller.onQuorum(false);
    if (verb === "repeated" || (verb === "plan" && !isRepeatSlow)) controller.onRepeatEnd(time);
    if (verb === "started") controller.onResult(STARTED, time);
    if (verb === "plan") controller.onScheduled(Number(first), decisionOf(second), time);
    if (result !== null) {
      const [, key = "", outcome = ""] = result;
      const done = /^\d+$/.test(outcome);
      const transitionKey = key.split(":").length > 2 ? key : `${key}:0:alone-S`;
      const operation = {
        transitionKey,
        resource: "r",
        agent: { class: "ocf", provider: "test", type: "Dummy" },
        task: "stop",
        intervalMs: 0,
        timeoutMs: 1,
        targetRc: 0,
        parameters: {},
        meta: {},
      };
      controller.onResult(
        {
          operation,
          callId: 1,
          status: done ? "done" : (outcome as OperationResult["status"]),
          rc: done ? Number(outcome) : 1,
          exitReason: "",
          startedAtMs: 0,
          rcChangedAtMs: 0,
          execMs: 0,
          queueMs: 0,
        },
        time,
      );
    }
    return controller.drain().flatMap(effectText).join(" ");
  };
  return script.split(" ").map(step).join(" | ");
}

/** The node had quorum, lost it, and called the scheduler. */
const LOST = "quorum tick";
const ASKED = " | repeatResults schedule -1 quorum=0";

describe("a node without quorum", () => {
  test.each([
    {
      name: "that had quorum runs the scheduler at once with have-quorum=0",
      script: LOST,
      want: ASKED,
    },
    {
      name: "that never had quorum waits for the grace period",
      script: "tick +1000 tick +1 tick",
      want: " |  |  |  | repeatResults schedule -1 quorum=0",
    },
    {
      name: "does not shorten the grace period on a report without quorum",
      script: "silence tick",
      want: " | ",
    },
    {
      name: "calls the scheduler only once until it answers",
      script: `${LOST} tick +9999 tick`,
      want: `${ASKED} |  |  | `,
    },
    {
      name: "stops and demotes only its own resources, in order",
      script: `${LOST} plan:-1:demote.r@a,stop.r@a<0,start.q@a,stop.r@b,monitor.q@a 0:1=0 1:1=0`,
      want: `${ASKED} | demote(r 0:1) | stop(r 1:1) | `,
    },
    {
      name: "keeps orderings that pass through other nodes' actions",
      script: `${LOST} plan:-1:stop.x@a,stop.y@b<0,stop.z@a<1 0:1=0`,
      want: `${ASKED} | stop(x 0:1) | stop(z 1:1)`,
    },
    {
      name: "skips cancels, because the stop cancels monitors",
      script: `${LOST} plan:-1:cancel.r@a,stop.r@a<0`,
      want: `${ASKED} | stop(r 1:1)`,
    },
    {
      name: "ignores a decision with another token",
      script: `${LOST} plan:-2:stop.r@a plan:-1:stop.r@a`,
      want: `${ASKED} |  | stop(r 0:1)`,
    },
    {
      name: "is idle after stopping everything",
      script: `${LOST} plan:-1:stop.r@a 0:1=0 +9999 tick`,
      want: `${ASKED} | stop(r 0:1) |  |  | `,
    },
    {
      name: "is idle if there is nothing to stop",
      script: `${LOST} plan:-1:start.r@a +9999 tick`,
      want: `${ASKED} |  |  | `,
    },
    {
      name: "does not call the scheduler again while a stop runs",
      script: `${LOST} plan:-1:stop.r@a +600 tick`,
      want: `${ASKED} | stop(r 0:1) |  | `,
    },
  ])("$name", ({ script, want }) => expect(trace(script)).toBe(want));

  test.each(["1", "timeout", "lost", "error", "cancelled"])(
    "retries a stop that ended with %s after a pause, and holds back its successors",
    (outcome) => {
      const want = `${ASKED} | stop(r 0:1) |  |  |  |  | repeatResults schedule -2 quorum=0 | stop(r 0:2)`;
      expect(
        trace(
          `${LOST} plan:-1:stop.r@a,stop.q@a<0 0:1=${outcome} +499 tick +1 tick plan:-2:stop.r@a`,
        ),
      ).toBe(want);
    },
  );
});

describe("a plan that is ready before the executor has repeated its results", () => {
  const planned = `${LOST} plan:-1:stop.disk@a`;
  test.each([
    { name: "waits for them", script: "repeated", want: "stop(disk 0:1)" },
    { name: "begins only once", script: "repeated repeated", want: "stop(disk 0:1) | " },
    {
      name: "is discarded if they show a start that it did not know",
      script: "started repeated tick",
      want: " |  | repeatResults schedule -2 quorum=0",
    },
    { name: "is discarded if quorum returns", script: "quorum repeated", want: " | " },
    {
      name: "asks for them until they come",
      script: "+1000 tick +60000 tick repeated",
      want: " | repeatResults |  | repeatResults | stop(disk 0:1)",
    },
  ])("$name", ({ script, want }) =>
    expect(trace(`${planned} ${script}`, { isRepeatSlow: true })).toBe(`${ASKED} |  | ${want}`),
  );
});

test("repeated results do not keep outdating the plan after the clock has stepped back", () => {
  const controller = new NoQuorumController(
    { node: "a", session: "S", graceMs: 0, retryMs: RETRY_MS },
    0,
  );
  const time = { nowMs: 1, wallMs: 9 };
  const repeat = () => {
    controller.onResult({ ...STARTED, callId: 1, startedAtMs: 60, rc: 1 }, time);
    controller.onResult({ ...STARTED, callId: 2, startedAtMs: 0, rc: 0 }, time);
  };
  const plans = [-1, -2, -3].map((token) => {
    const hasPlanned = controller.tick(emptyCib(), token, time);
    repeat();
    return hasPlanned;
  });
  expect(plans).toEqual([true, true, false]);
});

describe("a result is ignored", () => {
  test.each([
    { name: "if it belongs to a DC's transition with the same number", key: "0:1:0:S" },
    { name: "if it belongs to another policy-engine process", key: "0:1:0:alone-T" },
    { name: "if it belongs to an earlier round", key: "0:0" },
    { name: "if its action has not been sent", key: "1:1" },
  ])("$name", ({ key }) =>
    expect(trace(`${LOST} plan:-1:stop.r@a,stop.q@a<0 ${key}=0 0:1=0`)).toBe(
      `${ASKED} | stop(r 0:1) |  | stop(q 1:1)`,
    ),
  );
});

describe("regaining quorum", () => {
  test.each([
    {
      name: "drops the transition, so a late result starts nothing",
      script: `${LOST} plan:-1:stop.r@a,stop.q@a<0 quorum 0:1=0`,
      want: `${ASKED} | stop(r 0:1) |  | `,
    },
    {
      name: "drops the scheduler run, so a late decision starts nothing",
      script: `${LOST} quorum plan:-1:stop.r@a`,
      want: `${ASKED} |  | `,
    },
    {
      name: "and losing it again starts afresh, ignoring earlier results",
      script: `${LOST} plan:-1:stop.r@a quorum tick plan:-2:stop.r@a,stop.q@a<0 0:1=0 0:2=0`,
      want: `${ASKED} | stop(r 0:1) |  | repeatResults schedule -2 quorum=0 | stop(r 0:2) |  | stop(q 1:2)`,
    },
    {
      name: "and losing it again after all stops runs the scheduler again",
      script: `${LOST} plan:-1:stop.r@a 0:1=0 quorum +1 tick`,
      want: `${ASKED} | stop(r 0:1) |  |  |  | repeatResults schedule -2 quorum=0`,
    },
    {
      name: "is not implied by a report without quorum",
      script: `${LOST} plan:-1:stop.r@a 0:1=0 silence +9999 tick`,
      want: `${ASKED} | stop(r 0:1) |  |  |  | `,
    },
  ])("$name", ({ script, want }) => expect(trace(script)).toBe(want));
});
