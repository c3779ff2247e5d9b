import { expect, test } from "vitest";
import { endOfSpan } from "./cib/move-lifetime.ts";
import { parseDuration } from "./duration.ts";
import { parseSeconds } from "./option-values.ts";

test.each([
  { text: "500ms", want: 500 },
  { text: "90s", want: 90_000 },
  { text: "3m", want: 180_000 },
  { text: " 3 MIN ", want: 180_000 },
  { text: "3 minutes", want: 180_000 },
  { text: "1.5h", want: 5_400_000 },
  { text: "1h 30min", want: 5_400_000 },
  { text: "2d", want: 172_800_000 },
  { text: "1w", want: 604_800_000 },
  { text: "PT1H30M", want: 5_400_000 },
  { text: "P1DT1S", want: 86_401_000 },
  { text: "P1M", want: null },
  { text: "PT", want: null },
  { text: "5 months", want: null },
  { text: "1h30", want: null },
  { text: "-3min", want: null },
  { text: "3", want: null },
  { text: "", want: null },
])("parses the duration '$text'", ({ text, want }) => expect(parseDuration(text)).toBe(want));

test("reads a bare number in the option's default unit", () => {
  expect(parseDuration("0.5", { bareUnitMs: 1_000 })).toBe(500);
  expect(parseDuration("", { bareUnitMs: 1_000 })).toBeNull();
});

test("--wait and --lifetime take the same durations", () => {
  expect([parseSeconds("2min"), parseSeconds("120")]).toEqual([120, 120]);
  expect([endOfSpan("2 hours", 0), endOfSpan("0s", 0)]).toEqual([7_200_000, null]);
});
