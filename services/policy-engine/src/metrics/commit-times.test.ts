import type { PersistEffect } from "@quorate/policy-engine";
import { expect, test } from "vitest";
import { withCommitTimes } from "./commit-times.ts";

const entries = (index: number): PersistEffect =>
  ({ kind: "persist", append: [{ index, term: 1, data: new Uint8Array() }] }) as never;

test("measures from the leader's disk write until the entry is committed", () => {
  const replica = { applied: 0 };
  const raftStatus = { role: "leader" };
  const times: number[] = [];
  let nowMs = 0;
  const { stepper, save: saveMeasured } = withCommitTimes({
    engine: { replica, raftStatus, pending: false, step: () => [] },
    clock: { nowMs: () => nowMs },
    save: (_effect, written) => {
      nowMs += 10;
      written(null);
    },
    observe: (seconds) => times.push(seconds),
  });
  const save = (effect: PersistEffect): void => saveMeasured(effect, () => {});
  const apply = (atMs: number, index: number): void => {
    replica.applied = index;
    stepper.step([], { nowMs: (nowMs = atMs), wallMs: 0 });
  };
  save(entries(1));
  save(entries(3));
  apply(50, 1);
  expect(times).toEqual([0.05]);
  apply(110, 3);
  expect(times).toEqual([0.05, 0.1]);

  replica.applied = 4;
  save(entries(4));
  expect(times.at(-1), "a single node is a majority").toBe(0.01);

  save(entries(5));
  raftStatus.role = "follower"; // another leader now decides whether entry 5 commits
  apply(400, 4);
  raftStatus.role = "leader";
  apply(900, 5);
  expect(times).toHaveLength(3);
});
