import { expect, test } from "vitest";
import { holdTexts } from "./format-hold-rules.ts";

test("describes hold rules as text", () => {
  const night = { from: 22 * 60, to: 7 * 60 + 5, days: ["sat", "sun"] } as const;
  const limit = { events: 20, periodMs: 600_000 };
  expect(holdTexts({ quiet: [night, { from: 0, to: 0 }], limit, repeats: limit })).toEqual([
    "quiet hours sat,sun 22:00-07:05, 00:00-00:00",
    "at most 20 events in 10 min",
    "at most 20 of the same kind in 10 min",
  ]);
  expect(holdTexts({})).toEqual([]);
});
