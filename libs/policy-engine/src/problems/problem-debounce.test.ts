import { type Finding, finding } from "@quorate/health";
import { expect, test } from "vitest";
import { ProblemDebounce } from "./problem-debounce.ts";
import { problemEvents } from "./problem-events.ts";

const DISK = finding("disk/low", { node: "n1", path: "/data", free: "99", limit: "128" });
const FULL: Finding = { ...DISK, severity: "critical", text: "n1: the disk is full" };
const FINDINGS: Readonly<Record<string, readonly Finding[]>> = { ".": [], w: [DISK], F: [FULL] };

/**
 * Each character of `seconds` stands for the conditions detected in one second. Returns the
 * resulting events, each with the second in which it was raised.
 */
function eventsOf(seconds: string): string {
  const hold = new ProblemDebounce({ beginMs: 2_000, endMs: 5_000 }, [], 0);
  let reported = hold.update([], { nowMs: 0, wallMs: 0 });
  return seconds
    .split("")
    .flatMap((found, second) => {
      const time = { nowMs: second * 1_000, wallMs: second * 1_000 };
      const now = hold.update(FINDINGS[found] ?? [], time);
      const events = problemEvents(reported, now, time.wallMs);
      reported = now;
      return events.map(({ type, severity }) => {
        return `${second}: ${type === "cluster.problem" ? severity : "over"}`;
      });
    })
    .join(", ");
}

test.each([
  {
    name: "one event when it begins, one when it ends",
    seconds: "..wwwwwwww.......",
    want: "4: warning, 14: over",
  },
  { name: "a brief finding raises no event", seconds: ".w..F..ww...........", want: "" },
  { name: "a short gap does not end a problem", seconds: "wwww...wwww..wwww", want: "2: warning" },
  {
    name: "a rise in severity raises another event, and a fall does not",
    seconds: "wwwwFFFFwwwwwwwww",
    want: "2: warning, 4: critical",
  },
  {
    name: "a flapping problem is held longer each time",
    seconds: `${"www....".repeat(5)}${".".repeat(60)}`,
    want: "2: warning",
  },
])("$name", ({ seconds, want }) => {
  expect(eventsOf(seconds)).toBe(want);
});

test("a new DC keeps the announced problems, and announces the end of those that are gone", () => {
  const reported = [
    { ...DISK, sinceMs: 7 },
    { ...FULL, node: "n2", sinceMs: 8 },
  ];
  const hold = new ProblemDebounce({ beginMs: 2_000, endMs: 5_000 }, reported, 100_000);
  const first = hold.update([DISK], { nowMs: 100_000, wallMs: 1_000_000 });
  const later = hold.update([DISK], { nowMs: 106_000, wallMs: 1_006_000 });
  expect(problemEvents(reported, first, 0)).toEqual([]);
  expect(later).toEqual([reported[0]]);
  const [event] = problemEvents(first, later, 1_006_000);
  expect(event).toMatchObject({
    type: "cluster.problem-ended",
    node: "n2",
    message: "Resolved after 17 min. The problem was: n1: the disk is full",
  });
});
