import { describe, expect, test } from "vitest";
import type { Beat } from "../types.ts";
import { type SchedulingCounters, delayCause } from "./delay-cause.ts";
import { NearMissDetector } from "./near-miss-detector.ts";
import { NEAR_MISSES_MAX, NearMissRecord } from "./near-miss-record.ts";

const IDLE: SchedulingCounters = {
  runnableMs: 0,
  stealMs: 0,
  majorFaults: 0,
  memoryStallMs: 0,
  ioStallMs: 0,
};

test.each([
  { name: "waiting for a CPU", after: { runnableMs: 900, ioStallMs: 900 }, want: "cpu" },
  { name: "steal time", after: { stealMs: 600 }, want: "cpu" },
  { name: "faults on a busy disk", after: { majorFaults: 90, ioStallMs: 800 }, want: "paging" },
  { name: "faults, no pressure data", after: { majorFaults: 9, ioStallMs: null }, want: "paging" },
  { name: "memory reclaim", after: { memoryStallMs: 700 }, want: "paging" },
  { name: "I/O without faults", after: { ioStallMs: 950 }, want: "disk" },
  { name: "small changes only", after: { majorFaults: 1, runnableMs: 20 }, want: "paused" },
  { name: "no scheduler statistics", after: { runnableMs: null }, want: "unknown" },
])("the cause of a delay of 1 s with $name is $want", ({ after, want }) => {
  expect(delayCause(1_000, { before: IDLE, after: { ...IDLE, ...after } })).toBe(want);
});

test("the record keeps the longest and the latest entries, for one day", () => {
  const record = new NearMissRecord();
  record.add("b", { durationMs: 9_000, cause: "paused" }, 0);
  for (let at = 1; at <= 100; at += 1) record.add("c", { durationMs: 500 - at, cause: "cpu" }, at);
  const kept = record.list(100);
  expect(kept).toHaveLength(NEAR_MISSES_MAX);
  expect(kept[0]).toEqual({ node: "b", durationMs: 9_000, cause: "paused", ageMs: 100 });
  expect(kept.at(-1)).toMatchObject({ durationMs: 400, ageMs: 0 });
  expect(record.list(25 * 3_600_000)).toEqual([]);
});

/** Node a, which ticks every 100 ms, and its peer b. */
class Observer {
  counters = IDLE;
  samples = 0;
  nowMs = 0;
  sequence = 0;
  readonly detector = new NearMissDetector(
    { node: "a", session: "a1", beatIntervalMs: 100 },
    {
      readCounters: () => {
        this.samples += 1;
        return this.counters;
      },
      onRecorded: () => {},
    },
  );

  constructor() {
    this.hear(1_000);
  }

  receive(fields: Partial<Beat> = {}): void {
    this.sequence += 1;
    const beat = { from: "b", session: "b1", state: "up", echoes: { a: "a1" }, ...fields };
    this.detector.onBeat({ sequence: this.sequence, ...beat } as Beat, this.nowMs);
  }

  hear(durationMs: number, fields: Partial<Beat> = {}): void {
    this.wait(durationMs, () => this.receive(fields));
  }

  wait(durationMs: number, beforeTick = (): void => {}): void {
    for (let passedMs = 0; passedMs < durationMs; passedMs += 100) {
      this.nowMs += 100;
      beforeTick();
      this.detector.onTick(this.nowMs);
    }
  }

  recorded(): string[] {
    const misses = this.detector.list(this.nowMs);
    return misses.map(({ node, durationMs, cause }) => `${node} ${durationMs} ${cause}`);
  }
}

describe("a silence of 2 s", () => {
  test.each([
    { name: "lost heartbeats", lost: 19, fields: {}, want: ["b 2000 network"] },
    { name: "a peer whose clock stood still", lost: 0, fields: {}, want: ["b 2000 paused"] },
    {
      name: "a peer that reports its delay",
      lost: 0,
      fields: { delay: { durationMs: 1_950, cause: "paging" } },
      want: ["b 2000 paging"],
    },
    {
      name: "lost heartbeats and an unrelated short delay",
      lost: 19,
      fields: { delay: { durationMs: 300, cause: "cpu" } },
      want: ["b 2000 network"],
    },
    { name: "a reboot or a restart", lost: 0, fields: { session: "b2" }, want: [] },
  ] as const)("with $name is recorded as $want", ({ lost, fields, want }) => {
    const observer = new Observer();
    observer.wait(1_900);
    observer.sequence += lost;
    observer.hear(1_000, fields);
    expect(observer.recorded()).toEqual(want);
  });

  test("is blamed on the network if the heartbeats were buffered and arrive in order", () => {
    const observer = new Observer();
    observer.wait(2_000);
    for (let buffered = 0; buffered < 20; buffered += 1) observer.receive();
    observer.hear(1_000);
    expect(observer.recorded()).toEqual(["b 2000 network"]);
  });

  test.each([{ sequence: 3 }, { state: "daemon-down" }, { echoes: {} }] as const)(
    "is not ended by a heartbeat with %o",
    (fields) => {
      const observer = new Observer();
      observer.hear(1_900, fields);
      observer.hear(1_000);
      expect(observer.recorded()).toEqual(["b 2000 network"]);
    },
  );
});

test("a local delay is announced for a while and is not counted as silence of peers", () => {
  const observer = new Observer();
  observer.nowMs += 2_900;
  observer.counters = { ...IDLE, runnableMs: 2_800 };
  observer.hear(100);
  expect(observer.detector.recentDelay).toEqual({ durationMs: 3_000, cause: "cpu" });
  observer.hear(2_000);
  expect(observer.detector.recentDelay).toBeNull();
  expect(observer.recorded()).toEqual(["a 3000 cpu"]);
});

test("a healthy node records nothing, and reads the counters once a second", () => {
  const observer = new Observer();
  observer.hear(59_000);
  expect(observer.recorded()).toEqual([]);
  expect(observer.samples).toBe(60);
});
