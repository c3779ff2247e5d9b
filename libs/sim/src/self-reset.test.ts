/** Nodes that are fenced by elapsed time, with short and long watchdog timeouts. */
import { expect, test } from "vitest";
import {
  BY_SBD,
  BY_WATCHDOG,
  TWO_NODES,
  recoverAfterFencing,
  splitWithSbd,
} from "./directed/reset-scenarios.ts";
import { runScenario } from "./scenario.ts";

test.each([
  { name: "watchdogs", options: BY_WATCHDOG, timeoutMs: 5_000 },
  { name: "SBD", options: BY_SBD, timeoutMs: 5_000 },
  { name: "SBD on two nodes", options: { ...BY_SBD, ...TWO_NODES }, timeoutMs: 5_000 },
])("a recovery beside a working cluster with $name runs nothing twice", (given) => {
  expect(() => recoverAfterFencing(given.options, given.timeoutMs)).not.toThrow();
});

test.each([1, 2])("the profile recovery passes with seed %i", (seed) => {
  expect(runScenario({ seed, profile: "recovery" }).violation).toBeNull();
});

test.each([
  { seconds: 1, canResetAtOnce: false },
  { seconds: 10, canResetAtOnce: false },
  { seconds: 15, canResetAtOnce: true },
  { seconds: 60, canResetAtOnce: false },
  { seconds: 60, canResetAtOnce: true },
])(
  "one of two nodes with SBD survives a split: timeout $seconds s, sysrq $canResetAtOnce",
  ({ seconds, canResetAtOnce }) => {
    expect(() => splitWithSbd(seconds * 1_000, canResetAtOnce)).not.toThrow();
  },
);
