/** What happens in a year, drawn by a seed. Pure. */
import { Prng } from "@quorate/core";

/** What is done to a machine, and how often beside the others. */
const SHARES = {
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

export type Deed = keyof typeof SHARES;
/** The machine that serves the client at that time, or one of the others. */
export type Target = "server" | "other" | "last";

export interface Step {
  readonly deed: Deed;
  readonly target: Target;
  /** For what is drawn within the step. */
  readonly seed: number;
}

const TARGETS: readonly Target[] = ["server", "other", "last"];

/**
 * A longer year of the same seed begins like a shorter one. `only`: what may happen; default: all.
 */
export function planYear(options: {
  readonly seed: number;
  readonly steps: number;
  readonly only?: readonly Deed[];
}): readonly Step[] {
  const deeds = Object.entries(SHARES).flatMap(([deed, share]) =>
    Array.from({ length: share }, () => deed as Deed),
  );
  const allowed = deeds.filter((deed) => options.only?.includes(deed) ?? true);
  const prng = new Prng(options.seed);
  return Array.from({ length: options.steps }, () => ({
    deed: allowed[prng.below(allowed.length)]!,
    target: TARGETS[prng.below(TARGETS.length)]!,
    seed: prng.below(2 ** 31),
  }));
}

export function isDeed(text: string): text is Deed {
  return Object.hasOwn(SHARES, text);
}

/** In an order that the generator chooses. */
export function shuffled<T>(items: readonly T[], prng: Prng): readonly T[] {
  const left = [...items];
  return items.map(() => left.splice(prng.below(left.length), 1)[0]!);
}
