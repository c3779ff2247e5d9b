/** Generates the steps of a simulated year of cluster operation from a seed. Pure. */
import { Prng } from "@quorate/core";

/** Administrative actions and their relative frequencies. */
const ACTION_SHARES = {
  reboot: 4,
  "power cut": 3,
  "units in any order": 3,
  upgrade: 2,
  standby: 2,
  "new disk": 1,
  "old backup": 1,
  "new address": 1,
  "full disk": 1,
} as const;
const DISTURBANCE_SHARES = {
  pause: 2,
  "switch outage": 1,
  "disk stall": 1,
  "CPU hog": 1,
  "packet loss": 1,
  "clock jump": 1,
  "failing fence device": 1,
} as const;
const SHARES = { ...ACTION_SHARES, ...DISTURBANCE_SHARES };

export type Action = keyof typeof ACTION_SHARES;
export type Disturbance = keyof typeof DISTURBANCE_SHARES;
export type StepKind = Action | Disturbance;
/**
 * The machine that a step acts on. "server" is the machine that runs the web server at that time;
 * "other" and "last" are the remaining two machines, or both the remaining one.
 */
export type Target = "server" | "other" | "last";

export interface Step {
  readonly kind: StepKind;
  readonly target: Target;
  /** The seed for random choices within the step. */
  readonly seed: number;
}

const TARGETS: readonly Target[] = ["server", "other", "last"];

/**
 * Returns a random plan. For a given seed, a shorter plan is a prefix of a longer plan. The option
 * `only` restricts the kinds of step.
 */
export function planYear(options: {
  readonly seed: number;
  readonly steps: number;
  readonly only?: readonly StepKind[];
}): readonly Step[] {
  const kinds = Object.entries(SHARES).flatMap(([kind, share]) =>
    Array.from({ length: share }, () => kind as StepKind),
  );
  const allowed = kinds.filter((kind) => options.only?.includes(kind) ?? true);
  const prng = new Prng(options.seed);
  return Array.from({ length: options.steps }, () => ({
    kind: allowed[prng.below(allowed.length)]!,
    target: TARGETS[prng.below(TARGETS.length)]!,
    seed: prng.below(2 ** 31),
  }));
}

export function isStepKind(text: string): text is StepKind {
  return Object.hasOwn(SHARES, text);
}

export function isDisturbance(kind: StepKind): kind is Disturbance {
  return Object.hasOwn(DISTURBANCE_SHARES, kind);
}

/** Returns the items in a random order. */
export function shuffled<T>(items: readonly T[], prng: Prng): readonly T[] {
  const left = [...items];
  return items.map(() => left.splice(prng.below(left.length), 1)[0]!);
}
