/** Draws the steps of a run from a seed, or reads them from a list. Pure. */
import { type SeededStep, drawSeededSteps, parseSeededSteps } from "../seeded-steps.ts";

/** How often a run has each kind of step, unless its plan differs. Read next: steps.ts. */
const TIMES = {
  "delayed-apply": 1,
  "long-delayed-apply": 1,
  "cut-off": 1,
  "primary-power": 1,
  "promotion-power": 1,
  "two-promotions": 1,
  "diverged-return": 1,
  "best-last": 1,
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
  "changed-parameter": 0,
  "replaced-node": 0,
  "fresh-copy": 0,
  rebalancing: 0,
  slots: 0,
  events: 0,
  "set-restart": 0,
  recopy: 0,
  "add-node": 0,
  "remove-node": 0,
  restore: 0,
  "full-disk": 0,
  "rewind-power": 0,
} as const;

export type StepKind = keyof typeof TIMES;

export type Step = SeededStep<StepKind>;

/** Brings the 21 steps that all servers share to 30. */
export interface Plan {
  readonly times?: Readonly<Partial<Record<StepKind, number>>>;
  readonly extra: readonly StepKind[];
}

export function drawSteps(seed: number, { times, extra }: Plan): readonly Step[] {
  return drawSeededSteps<StepKind>({ ...TIMES, ...times }, seed, extra);
}

export function parseSteps(list: string): readonly Step[] {
  return parseSeededSteps(TIMES, list);
}

export function formatStep({ kind, seed }: Step): string {
  return `${kind}:${seed}`;
}
