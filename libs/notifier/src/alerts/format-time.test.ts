import { execFileSync } from "node:child_process";
import { expect, test } from "vitest";
import { formatTime } from "./format-time.ts";

const ALL = "aAbBcCdDeFgGhHIjklmMnpPrRsStTuUVwWxXyYz%".replaceAll(/./g, "%$&|");
const FORMATS = [
  ALL,
  "%-d.%-m. %_H:%M %^a %^b %0e %5Y",
  "%H:%M:%S.%06N",
  "%Y-%m-%d,%H:%M:%S.%01N",
  "%N %3N",
  "100 % sure",
];

// Compares with date(1) at week and year boundaries, in time zones east and west of UTC.
test.each([
  ["2026-12-31T23:59:59.007Z", 0],
  ["2027-01-01T00:00:00.000Z", 0],
  ["2027-01-04T02:30:26.492Z", 330],
  ["2024-02-29T12:00:00.999Z", -210],
  ["2023-01-01T00:30:00.100Z", -60],
  ["2020-12-28T09:05:03.050Z", 60],
])("%s, %i minutes ahead of UTC", (text, offsetMinutes) => {
  const atMs = Date.parse(text);
  // In a POSIX TZ value, positive offsets are west of UTC.
  const sign = offsetMinutes < 0 ? "+" : "-";
  const [hours, minutes] = [Math.trunc(Math.abs(offsetMinutes) / 60), Math.abs(offsetMinutes) % 60];
  const env = { LC_ALL: "C", TZ: `XXX${sign}${hours}:${String(minutes).padStart(2, "0")}` };
  for (const format of FORMATS) {
    const said = execFileSync("date", [`--date=@${atMs / 1_000}`, `+${format}`], { env });
    expect(formatTime(format, { atMs, offsetMinutes })).toBe(said.toString().replace(/\n$/, ""));
  }
});

test("prints %Z as a numeric offset, except for UTC", () => {
  expect(formatTime("%Z", { atMs: 0, offsetMinutes: 0 })).toBe("UTC");
  expect(formatTime("%Z", { atMs: 0, offsetMinutes: 120 })).toBe("+0200");
});
