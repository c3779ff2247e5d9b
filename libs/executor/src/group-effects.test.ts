import { expect, test } from "vitest";
import type { ExecutorEffect } from "./effect.ts";
import { groupEffects } from "./group-effects.ts";

const persist = (...values: readonly (string | null)[]): ExecutorEffect => ({
  kind: "persist",
  records: values.map((value) => ({ key: "flight/web", value })),
});
const report = (sequence: number) => ({ kind: "report", report: { sequence } }) as ExecutorEffect;
const spawn = { kind: "spawn", callId: 2 } as ExecutorEffect;
const kill: ExecutorEffect = { kind: "kill", callId: 2 };

test("one write, in the order of its records, precedes the other effects and the last report", () => {
  const effects = [[persist(null), report(1)], [persist("2"), spawn, report(2)], [kill]];
  expect(groupEffects(effects)).toEqual([persist(null, "2"), report(2), spawn, kill]);
});

test("effects without records do not wait for the disk", () => {
  expect(groupEffects([[kill]])).toEqual([kill]);
});

test("the write of a claim overtakes nothing", () => {
  const claimed = { kind: "reply", reply: { kind: "claimed" } } as ExecutorEffect;
  const steps = [[persist("2"), spawn], [persist("authority"), claimed], [persist(null)]];
  expect(groupEffects(steps)).toEqual([persist("2"), spawn, persist("authority", null), claimed]);
});
