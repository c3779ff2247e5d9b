import { expect, test } from "vitest";
import type { UserView } from "./judge.ts";
import { RoomJudge } from "./room-judge.ts";

const TERMS = { rooms: [["a"], ["b"]], takeoverFromMs: 0, mustReset: [], alarmFromMs: Infinity };

/** In "a2* b-", a is in its second boot and runs the service, and b is off. */
function viewOf(text: string, nowMs: number): UserView {
  const machines = text.split(" ").map(([name, boot, runs]) => ({
    name: name!,
    bootId: boot === "-" ? null : boot!,
    isFrozen: false,
    running: new Set(runs ? ["web"] : []),
    promoted: new Set<string>(),
  }));
  return { nowMs, machines, hasAlarm: false };
}

test.each([
  ["both rooms off", "a1* b1, a- b1*, a2 b-", {}],
  ["late off", "a- b1, a2 b1, a- b1, a3* b1, a- b1", {}],
  ["takeover without proof", "a- b1, a- b1*", { takeoverFromMs: 2 }],
  ["not reset", "a1* b1, a1 b1, a1 b1*", { mustReset: ["a"] }],
  ["not reset: c", "a1* b1 c1, a- b1* c1", { mustReset: ["a", "c"] }],
  ["not reset: a", "a1* b1 c1, a1 b1* c-", { mustReset: ["a", "c"], areFencedSingly: true }],
  ["no alarm", "a- b1*, a- b1*, a- b1*", { alarmFromMs: 1 }],
])("%s, at the end of %s", (violation, history, terms) => {
  const views = history.split(", ").map(viewOf);
  const judge = new RoomJudge({ ...TERMS, ...terms }, views[0]!);
  for (const view of views.slice(0, -1)) judge.observe(view);
  expect(() => judge.observe(views.at(-1)!)).toThrow(violation);
});
