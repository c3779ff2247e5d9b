/** Draws the steps of a run from a seed, or reads them from a list. Pure. */
import { type SeededStep, drawSeededSteps, parseSeededSteps } from "../seeded-steps.ts";

/** How often every run has each kind of step. steps.ts and manual-steps.ts describe them. */
const TIMES = {
  "delayed-apply": 1,
  "long-delayed-apply": 1,
  "cut-off": 2,
  "primary-power": 2,
  "promotion-power": 2,
  "two-promotions": 1,
  "diverged-return": 1,
  "best-last": 2,
  "lone-replica": 1,
  "replica-power": 1,
  "all-power": 1,
  "primary-kill": 1,
  "replica-kill": 1,
  switchover: 1,
  "rolling-reboot": 1,
  "manual-promotion": 1,
  "stray-write": 1,
  "manual-switchover": 1,
  "batch-blackout": 1,
  "no-replicas": 1,
  "no-connections": 1,
  "changed-parameter": 1,
  "replaced-node": 1,
  "fresh-copy": 1,
  rebalancing: 0,
  slots: 0,
  events: 0,
} as const;

export type StepKind = keyof typeof TIMES;

export type Step = SeededStep<StepKind>;

/** Returns 30 steps: those that all servers share, and `extra`. */
export function drawSteps(seed: number, extra: readonly StepKind[]): readonly Step[] {
  return drawSeededSteps(TIMES, seed, extra);
}

export function parseSteps(list: string): readonly Step[] {
  return parseSeededSteps(TIMES, list);
}

export function formatStep({ kind, seed }: Step): string {
  return `${kind}:${seed}`;
}
