/** A subscriber can detect that events may have been trimmed. */
import { type ClusterEvent, DOCUMENTS_LEVEL } from "@quorate/core";
import { expect, test } from "vitest";
import { hasGapAfter, trimOutbox } from "./outbox-trim.ts";
import type { Replica } from "../state/replica.ts";

const COUNT = 9_000;

function events(seriousEvery: number): ClusterEvent[] {
  return Array.from({ length: COUNT }, (_, at) => {
    const severity = (at + 1) % seriousEvery === 0 ? "error" : "info";
    return { index: at + 1, ordinal: 0, severity, type: "x.y" } as ClusterEvent;
  });
}

test.each([
  { seriousEvery: 2, cursor: COUNT, featureLevel: DOCUMENTS_LEVEL },
  { seriousEvery: 50, cursor: COUNT, featureLevel: DOCUMENTS_LEVEL },
  { seriousEvery: 50, cursor: 4_000, featureLevel: DOCUMENTS_LEVEL },
  { seriousEvery: 1, cursor: COUNT, featureLevel: DOCUMENTS_LEVEL },
  { seriousEvery: 50, cursor: COUNT, featureLevel: 1 },
])("every gap is detected: $seriousEvery, $cursor, $featureLevel", (given) => {
  const all = events(given.seriousEvery);
  const outbox = [...all];
  const cursors = new Map([["mail", { index: given.cursor, ordinal: 0 }]]);
  const { featureLevel } = given;
  trimOutbox({ outbox, cursors, applied: COUNT, featureLevel } as object as Replica);
  expect(outbox.length).toBeLessThan(COUNT);
  const kept = new Set(outbox);
  const lastGone = all.findLast((event) => !kept.has(event))!.index;
  for (const index of [1, 500, lastGone - 1]) {
    expect(hasGapAfter(outbox, { index, ordinal: 0 }), String(index)).toBe(true);
  }
  // A subscriber that was only briefly absent sees no gap
  const recent = Math.max(lastGone + 2, COUNT - 1_999);
  expect(hasGapAfter(outbox, { index: recent, ordinal: 0 })).toBe(false);
});

test("no gap is reported to a new subscriber or in a young cluster", () => {
  expect(hasGapAfter(events(50), { index: 0, ordinal: 0 })).toBe(false);
  expect(hasGapAfter(events(50).slice(0, 100), { index: 1, ordinal: 0 })).toBe(false);
});
