/** Draws the steps of a run from a seed, or reads them from a list. Pure. */
import { Prng } from "@quorate/core";
import { shuffled } from "./year/plan.ts";

const STEP_SEEDS = 1_000;

/** How often every run has each kind of step. */
type Times<Kind extends string> = Readonly<Record<Kind, number>>;

export interface SeededStep<Kind extends string> {
  readonly kind: Kind;
  /** The seed for random choices within the step. */
  readonly seed: number;
}

export function drawSeededSteps<Kind extends string>(
  times: Times<Kind>,
  seed: number,
  extra: readonly Kind[] = [],
): readonly SeededStep<Kind>[] {
  const prng = new Prng(seed);
  const kinds = Object.entries<number>(times).flatMap(([kind, length]) =>
    Array.from({ length }, () => kind as Kind),
  );
  return shuffled([...kinds, ...extra], prng).map((kind) => ({
    kind,
    seed: prng.below(STEP_SEEDS),
  }));
}

/** Parses `KIND[:SEED],...`. */
export function parseSeededSteps<Kind extends string>(
  times: Times<Kind>,
  list: string,
): readonly SeededStep<Kind>[] {
  return list.split(",").map((word, index) => {
    const [, kind = "", seed = index] = /^([a-z-]+)(?::(\d+))?$/.exec(word) ?? [];
    if (Object.hasOwn(times, kind)) return { kind: kind as Kind, seed: Number(seed) };
    const kinds = Object.keys(times).join(", ");
    throw new Error(`unknown step "${word}": expected KIND or KIND:SEED, with one of ${kinds}`);
  });
}
