import { expect, test } from "vitest";
import { KeyRollout } from "./key-rollout.ts";

const MEMBERS = ["c", "b"];

test("keeps the previous key until every member has had the new one for ten seconds in a row", () => {
  const rollout = new KeyRollout();
  const completeAt: number[] = [];
  for (let nowMs = 0; nowMs <= 40_000; nowMs += 1_000) {
    rollout.noteCurrentKey("b", nowMs);
    // c has the new key from 5 s on, and is down from 8 s to 20 s.
    if (nowMs >= 5_000 && (nowMs < 8_000 || nowMs >= 20_000)) rollout.noteCurrentKey("c", nowMs);
    const report = rollout.report(MEMBERS, new Set(MEMBERS), nowMs);
    if (rollout.isComplete(report, nowMs)) completeAt.push(nowMs);
  }
  expect(completeAt[0]).toBe(30_000);
});

test("reports a foreign key only for a member that is otherwise unreachable", () => {
  const rollout = new KeyRollout();
  for (const node of MEMBERS) rollout.noteUnknownKey(node, 1_000);
  expect(rollout.report(MEMBERS, new Set(["c"]), 2_000)).toEqual({
    lacking: ["b", "c"],
    foreign: ["b"],
  });
  expect(rollout.report(MEMBERS, new Set(), 9_000).foreign).toEqual([]);
});
