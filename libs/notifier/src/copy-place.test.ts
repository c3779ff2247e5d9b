import type { ClusterEvent } from "@quorate/core";
import { expect, test } from "vitest";
import { type CopyEnd, copyLacks } from "./copy-place.ts";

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
const ends = (eventId: string | null, sequence = 9): CopyEnd => ({ eventId, sequence });
const BEFORE_ALL = { index: 0, ordinal: 0 };

test.each([
  { name: "it has all before", end: ends("7.1-a"), want: "nothingBefore" },
  { name: "it has this one, which was not noted", end: ends("8.1-a"), want: "notThis" },
  { name: "it has later ones as well", end: ends("12.0-a"), want: "notThis" },
  { name: "it has lost some", end: ends("5.2-a"), want: { index: 5, ordinal: 2 } },
  { name: "it has lost one of the same entry", end: ends("7.0-a"), want: { index: 7, ordinal: 0 } },
  { name: "it was made again", end: ends(null, 0), want: BEFORE_ALL },
  { name: "it was emptied", end: ends(null), want: "nothingBefore" },
  { name: "a program wrote into it", end: ends("hello"), want: "nothingBefore" },
  { name: "it is of an earlier cluster of that name", end: ends("812.1-b"), want: BEFORE_ALL },
  { name: "the same, created before 0.3.0", end: ends("812.1"), want: BEFORE_ALL },
])("$name", ({ end, want }) => {
  const delivery = { event: event(8, "a"), id: "8.1-a", after: { index: 7, ordinal: 1 } };
  expect(copyLacks(end, delivery)).toEqual(want);
});

test("an old event that is delivered again on purpose is not taken for one that is there", () => {
  const delivery = { event: event(3, "a"), id: "3.1-a", after: { index: 8, ordinal: 0 } };
  expect(copyLacks(ends("8.0-a"), delivery)).toBe("nothingBefore");
});

test("a new cluster begins after the events of its predecessor", () => {
  const delivery = { event: event(1, "b"), id: "1.1-b", after: BEFORE_ALL };
  expect(copyLacks(ends("812.1-a"), delivery)).toBe("nothingBefore");
});
