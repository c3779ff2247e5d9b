import { expect, test } from "vitest";
import { LOOK_REPLY_MS, Looks } from "./looks.ts";

const operationOf = (resource, task = "monitor") => ({
  resource,
  task,
  transitionKey: "1:0:7:look",
  timeoutMs: 20_000,
  meta: {},
});
const NOT_RUNNING = { status: "done", rc: 7 };

/** `calls` lists the resources in the order of their call ids, from 1 on. */
function executor(parallelMax = 2) {
  const calls = [];
  const effects = [];
  const busy = new Set();
  const looks = new Looks({
    parallelMax,
    emit: (effect) => effects.push(effect),
    begin: ({ resource }) => (busy.has(resource) ? null : calls.push(resource)),
  });
  const ask = (resources, nowMs, task) => {
    const operations = resources.map((resource) => operationOf(resource, task));
    looks.onRequest(1, operations, nowMs);
    looks.advance(true, nowMs);
  };
  const replyAt = (nowMs) => {
    looks.advance(true, nowMs);
    const { reply } = effects.splice(0).findLast(({ kind }) => kind === "reply") ?? {};
    return reply?.answers.map(({ resource, rc }) => `${resource}=${rc}`);
  };
  return { looks, calls, effects, busy, ask, replyAt };
}

test("a request is answered as soon as its looks have ended", () => {
  const { looks, ask, replyAt } = executor();
  ask(["a", "b"], 0);
  looks.onEnded(1, NOT_RUNNING, false, 10);
  expect(replyAt(10)).toBeUndefined();
  looks.onEnded(2, { status: "timeout", rc: 1 }, false, 20);
  expect(replyAt(20)).toEqual(["a=7", "b=null"]);
});

test("a slow look is missing from the reply, and a repeat joins its call", () => {
  const { looks, calls, ask, replyAt } = executor();
  ask(["a"], 0);
  expect(replyAt(LOOK_REPLY_MS)).toEqual([]);
  ask(["a"], 400);
  looks.onEnded(1, NOT_RUNNING, false, 500);
  expect([replyAt(500), calls]).toEqual([["a=7"], ["a"]]);
});

test("only a monitor is run", () => {
  const { calls, ask, replyAt } = executor();
  ask(["a"], 0, "start");
  expect([replyAt(0), calls]).toEqual([["a=null"], []]);
});

test.each([
  { task: "start", reply: ["a=null"], want: ["a"] },
  { task: "notify", reply: undefined, want: ["a", "a"] },
])("a $task kills the look", ({ task, reply, want }) => {
  const { looks, calls, effects, ask, replyAt } = executor();
  ask(["a"], 0);
  looks.yieldTo(operationOf("a", task), 10);
  expect(effects).toEqual([{ kind: "kill", callId: 1 }]);
  expect([replyAt(10), calls]).toEqual([reply, want]);
});

test("hung looks free their slots, up to a limit", () => {
  const { calls, ask } = executor(1);
  const counts = [0, 500, 1_000, 2_000, 3_000, 4_000].map((nowMs) => {
    ask(["a", "b", "c", "d", "e"], nowMs);
    return calls.length;
  });
  expect(counts).toEqual([1, 1, 2, 3, 4, 4]);
});

test("no look begins beside a process that has survived its timeout", () => {
  const { looks, calls, ask, replyAt } = executor();
  ask(["a"], 0);
  looks.onEnded(1, { status: "timeout", rc: 1 }, true, 20_000);
  replyAt(20_000);
  ask(["a"], 60_000);
  expect([replyAt(60_000), calls]).toEqual([["a=null"], ["a"]]);
  looks.onGone(1);
  ask(["a"], 120_000);
  expect(calls).toEqual(["a", "a"]);
});

test("a look that nobody asks for again does not begin", () => {
  const { looks, calls, busy, ask, replyAt } = executor();
  busy.add("a");
  ask(["a"], 0);
  replyAt(LOOK_REPLY_MS);
  busy.clear();
  replyAt(5_000);
  expect([calls, looks.isIdle]).toEqual([[], true]);
});
