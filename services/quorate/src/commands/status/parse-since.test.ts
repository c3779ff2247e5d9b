import { expect, test } from "vitest";
import { readSince } from "./parse-since.ts";

const NOW = new Date(2026, 11, 21, 14, 5, 30);
const at = (...parts: [number, number, number, number, number]): number =>
  new Date(...parts).getTime();

test.each([
  { text: "90s", want: NOW.getTime() - 90_000 },
  { text: "3min", want: NOW.getTime() - 180_000 },
  { text: "1h30min", want: NOW.getTime() - 5_400_000 },
  { text: "2h", want: NOW.getTime() - 7_200_000 },
  { text: "1D", want: NOW.getTime() - 86_400_000 },
  { text: "14:05", want: at(2026, 11, 21, 14, 5) },
  { text: "23:30", want: at(2026, 11, 20, 23, 30) },
  { text: "2026-12-20", want: at(2026, 11, 20, 0, 0) },
  { text: "2026-12-20 08:15", want: at(2026, 11, 20, 8, 15) },
  { text: "Mon Dec 21 09:00:00 2026", want: at(2026, 11, 21, 9, 0) },
  { text: "25:00", want: null },
  { text: "yesterday or so", want: null },
])("since $text", ({ text, want }) => {
  expect(readSince(text, NOW.getTime())).toBe(want);
});
