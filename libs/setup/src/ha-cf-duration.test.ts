import { expect, test } from "vitest";
import { parseHeartbeatTime, timeText } from "./ha-cf-duration.ts";

test.each([
  { text: "10", ms: 10_000 },
  { text: "0.1", ms: 100 },
  { text: ".5", ms: 500 },
  { text: "200ms", ms: 200 },
  { text: "200 MS", ms: 200 },
  { text: "1500msec", ms: 1_500 },
  { text: "1000000us", ms: 1_000 },
  { text: "499us", ms: 0 },
  { text: "10s", ms: 10_000 },
  { text: "2min", ms: 120_000 },
  { text: "", ms: null },
  { text: "-1", ms: null },
  { text: "1.2.3", ms: null },
  { text: "10 apples", ms: null },
  { text: "1 constructor", ms: null },
])("$text is $ms ms", ({ text, ms }) => expect(parseHeartbeatTime(text)).toBe(ms));

test("formats a duration in seconds or milliseconds", () => {
  expect([600, 10_000, 1_500, 1_234].map(timeText)).toEqual(["600 ms", "10 s", "1.5 s", "1234 ms"]);
});
