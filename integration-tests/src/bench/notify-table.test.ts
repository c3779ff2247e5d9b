import { expect, test } from "vitest";
import { type NotifySample, notifyTable } from "./notify-table.ts";
import { percentile } from "./table.ts";

const trips = (...lateMs: readonly number[]): NotifySample[] =>
  lateMs.map((ms) => ({ kind: "trip", commitMs: 10, receivedMs: 10 + ms }));
const memory = (events: number, notifierMb: number): NotifySample => ({
  kind: "memory",
  events,
  notifierBytes: notifierMb * 1e6,
  policyEngineBytes: 400e6,
});

test("prints a row for every figure, within 80 columns", () => {
  const samples = [
    ...trips(2, 3, 40),
    { kind: "backlog", events: 10_000, ms: 12_500, processorMs: 3_200 } as const,
    memory(25_000, 120),
    memory(100_000, 150),
  ];
  expect(notifyTable(samples)).toEqual({
    isMet: true,
    text: `
quiet cluster, 3 events, ms                     median        p99  most
  raised to committed                             10.0       10.0  10.0
  committed to received (goal: 30, 250)            3.0       40.0  40.0
  raised to received                              13.0       50.0  50.0
backlog of 10,000, events/s (goal: 500)            800
  processor time of the notifier, ms/event        0.32
a webhook takes nothing; resident memory, MB  notifier  policy-e.
  after 25,000 events                              120        400
  after 100,000 events                             150        400
`.trim(),
  });
});

test.each([
  { name: "a slow median", samples: trips(2, 31, 40) },
  { name: "a slow 99th percentile", samples: trips(...Array<number>(97).fill(1), 251, 251, 251) },
  {
    name: "a slow backlog",
    samples: [{ kind: "backlog", events: 499, ms: 1_000, processorMs: 1 } as const],
  },
  { name: "memory that grows", samples: [memory(25_000, 100), memory(100_000, 201)] },
])("$name misses a goal", ({ samples }) => {
  const { isMet, text } = notifyTable(samples);
  expect(isMet).toBe(false);
  expect(text.match(/MISSED$/gm)).toHaveLength(1);
});

test("percentiles are measured values", () => {
  const values = Array.from({ length: 200 }, (_, at) => 200 - at);
  expect([0, 50, 99, 100].map((percent) => percentile(values, percent))).toEqual([
    1, 100, 198, 200,
  ]);
});
