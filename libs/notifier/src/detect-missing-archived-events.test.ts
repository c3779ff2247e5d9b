import type { ClusterEvent } from "@quorate/core";
import { expect, test } from "vitest";
import { type ArchiveEnd, findArchiveGap } from "./detect-missing-archived-events.ts";

const event = (index: number, founding?: string): ClusterEvent => ({
  index,
  ordinal: 1,
  type: "node.lost",
  severity: "error",
  atMs: 0,
  node: null,
  resource: null,
  message: "",
  data: {},
  ...(founding === undefined ? {} : { founding }),
});
const ends = (eventId: string | null, sequence = 9): ArchiveEnd => ({ eventId, sequence });
const BEFORE_ALL = { index: 0, ordinal: 0 };

test.each([
  { name: "the copy has all earlier events", end: ends("7.1-a"), want: "nothingBefore" },
  { name: "the copy already has this event", end: ends("8.1-a"), want: "notThis" },
  { name: "the copy has later events too", end: ends("12.0-a"), want: "notThis" },
  { name: "the copy lost events", end: ends("5.2-a"), want: { index: 5, ordinal: 2 } },
  {
    name: "the copy lost an event of the same log entry",
    end: ends("7.0-a"),
    want: { index: 7, ordinal: 0 },
  },
  { name: "the copy was recreated", end: ends(null, 0), want: BEFORE_ALL },
  { name: "the copy was purged", end: ends(null), want: "nothingBefore" },
  { name: "another program wrote to the copy", end: ends("hello"), want: "nothingBefore" },
  {
    name: "the copy belongs to an earlier cluster with the same name",
    end: ends("812.1-b"),
    want: BEFORE_ALL,
  },
  {
    name: "the copy belongs to an earlier cluster created before 0.3.0",
    end: ends("812.1"),
    want: BEFORE_ALL,
  },
])("$name", ({ end, want }) => {
  const delivery = { event: event(8, "a"), id: "8.1-a", after: { index: 7, ordinal: 1 } };
  expect(findArchiveGap(end, delivery)).toEqual(want);
});

test("does not treat a deliberate redelivery as a duplicate", () => {
  const delivery = { event: event(3, "a"), id: "3.1-a", after: { index: 8, ordinal: 0 } };
  expect(findArchiveGap(ends("8.0-a"), delivery)).toBe("nothingBefore");
});

test("appends a new cluster's events after those of its predecessor", () => {
  const delivery = { event: event(1, "b"), id: "1.1-b", after: BEFORE_ALL };
  expect(findArchiveGap(ends("812.1-a"), delivery)).toBe("nothingBefore");
});
