import type { Action } from "@quorate/transition";
import { expect, test } from "vitest";
import { StartDelays } from "./start-delays.ts";

function action(key: string, delay: string | null, more: Partial<Action> = {}): Action {
  return {
    id: 0,
    kind: "rsc",
    task: "start",
    key,
    node: "a",
    resource: "r",
    intervalMs: 0,
    timeoutMs: 1,
    targetRc: 0,
    canFail: false,
    priority: 0,
    parameters: {},
    agent: null,
    after: [],
    reason: "",
    meta: delay === null ? {} : { start_delay: delay },
    ...more,
  };
}

test("a delay continues if the next decision repeats the action, and is dropped otherwise", () => {
  const delays = new StartDelays();
  const start = action("r_start_0", "10000");
  expect(delays.waitMs(start, 0)).toBe(10_000);
  delays.renew();
  expect(delays.waitMs(start, 4_000)).toBe(6_000);
  delays.renew();
  delays.renew();
  expect(delays.waitMs(start, 5_000)).toBe(10_000);
});

test("an operation is due after its delay, and the next one with the same key waits again", () => {
  const delays = new StartDelays();
  const start = action("r_start_0", "10000");
  expect([0, 10_000, 10_001].map((nowMs) => delays.waitMs(start, nowMs))).toEqual([
    10_000, 0, 10_000,
  ]);
});

test("delays are per node, and do not apply to recurring operations", () => {
  const delays = new StartDelays();
  delays.waitMs(action("r_start_0", "10000"), 0);
  expect(delays.waitMs(action("r_start_0", "10000", { node: "b" }), 5_000)).toBe(10_000);
  expect(delays.waitMs(action("q_start_0", null), 0)).toBe(0);
  expect(delays.waitMs(action("r_monitor_10", "10000", { intervalMs: 10 }), 0)).toBe(0);
});
