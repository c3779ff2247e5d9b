/** Draws the steps of a run from a seed, or reads them from a list. Pure. */
import { Prng } from "@quorate/core";
import { shuffled } from "../year/plan.ts";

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
const STEP_SEEDS = 1_000;

export type StepKind = keyof typeof TIMES;

export interface Step {
  readonly kind: StepKind;
  /** The seed for random choices within the step. */
  readonly seed: number;
}

/** Returns 30 steps: those that all servers share, and `extra`. */
export function drawSteps(seed: number, extra: readonly StepKind[]): readonly Step[] {
  const prng = new Prng(seed);
  const kinds = Object.entries(TIMES).flatMap(([kind, times]) =>
    Array.from({ length: times }, () => kind as StepKind),
  );
  return shuffled([...kinds, ...extra], prng).map((kind) => ({
    kind,
    seed: prng.below(STEP_SEEDS),
  }));
}

/** Parses `KIND[:SEED],...`. */
export function parseSteps(list: string): readonly Step[] {
  return list.split(",").map((word, index) => {
    const [, kind = "", seed = index] = /^([a-z-]+)(?::(\d+))?$/.exec(word) ?? [];
    if (Object.hasOwn(TIMES, kind)) return { kind: kind as StepKind, seed: Number(seed) };
    const kinds = Object.keys(TIMES).join(", ");
    throw new Error(`unknown step "${word}": expected KIND or KIND:SEED, with one of ${kinds}`);
  });
}

export function formatStep({ kind, seed }: Step): string {
  return `${kind}:${seed}`;
}
