import type { Action } from "@quorate/transition";
import { describe, expect, test } from "vitest";
import type { DcEffect } from "../../io/effects.ts";
import { FenceDelays } from "./fence-delays.ts";
import { type NodeRecord, newNodeRecord } from "@quorate/replica";

const LOST_AT_MS = 1_000_000;

function fencing(delay: string | null, more: Partial<Action> = {}): Action {
  return {
    id: 0,
    kind: "fence",
    task: "reboot",
    key: "stonith-b-reboot",
    node: "b",
    resource: null,
    intervalMs: 0,
    timeoutMs: 60_000,
    targetRc: 0,
    canFail: false,
    priority: 0,
    parameters: {},
    agent: null,
    after: [],
    reason: "silent",
    meta: delay === null ? {} : { priority_fencing_delay: delay },
    ...more,
  };
}

/** A DC whose monotonic clock reads 500 when the node is lost. */
class Harness {
  readonly delays = new FenceDelays();
  readonly output: DcEffect[] = [];
  record: NodeRecord = { ...newNodeRecord(), condition: "lost", sinceMs: LOST_AT_MS };

  /** Returns the remaining delay. Pass `wallMs` to simulate a wrong wall clock. */
  wait(passedMs: number, action = fencing("15"), wallMs = LOST_AT_MS + passedMs): number {
    const replica = { nodes: new Map([["b", this.record]]) };
    const time = { nowMs: 500 + passedMs, wallMs };
    return this.delays.before(action, {
      replica,
      time,
      emit: (effect) => this.output.push(effect),
    });
  }
}

test("the delay runs and is logged once per loss, however often the scheduler runs", () => {
  const harness = new Harness();
  expect([0, 6_000, 14_999, 15_000, 40_000].map((ms) => harness.wait(ms))).toEqual([
    15_000, 9_000, 1, 0, 0,
  ]);
  expect(harness.output).toMatchObject([{ kind: "log", fields: { node: "b", waitMs: 15_000 } }]);
});

test("a later loss of the same node gets its own delay", () => {
  const harness = new Harness();
  harness.wait(0);
  harness.record = { ...harness.record, sinceMs: LOST_AT_MS + 20_000 };
  expect(harness.wait(20_000)).toBe(15_000);
});

describe("a new DC", () => {
  test("continues the delay", () => expect(new Harness().wait(6_000)).toBe(9_000));

  test.each([
    { name: "an hour behind", skewMs: -3_600_000, want: [15_000, 0] },
    { name: "an hour ahead", skewMs: 3_600_000, want: [0, 0] },
  ])("whose wall clock is $name waits for the delay at most", ({ skewMs, want }) => {
    const harness = new Harness();
    const at = (ms: number): number => harness.wait(ms, fencing("15"), LOST_AT_MS + ms + skewMs);
    expect([at(0), at(15_000)]).toEqual(want);
  });
});

test.each<{ name: string; action?: Action; record?: Partial<NodeRecord> }>([
  { name: "a delay of 0", action: fencing("0") },
  { name: "any fencing without the option", action: fencing(null) },
  { name: "an invalid delay", action: fencing("soon") },
  { name: "an action other than fencing", action: fencing("15", { kind: "rsc" }) },
  { name: "a node that already has a fence intent", record: { condition: "fencing" } },
  { name: "a manual request", record: { order: { action: "off", by: "ann" } } },
])("no wait: $name", ({ action, record = {} }) => {
  const harness = new Harness();
  harness.record = { ...harness.record, ...record };
  expect([harness.wait(0, action), harness.output]).toEqual([0, []]);
});
