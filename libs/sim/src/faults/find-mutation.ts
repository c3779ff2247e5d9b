/** Searches for a seed that detects a mutation. */
import { runScenario } from "../scenario.ts";
import { type Mutation, faultOf } from "./mutation.ts";

export interface MutationSearch {
  readonly mutation: Mutation;
  readonly start: number;
  readonly seeds: number;
}

export interface FoundMutation {
  readonly mutation: Mutation;
  /** Null if no seed detected the mutation. */
  readonly seed: number | null;
  readonly violation: string;
}

/** A seed counts only if it passes without the mutation. */
export function findMutation({ mutation, start, seeds }: MutationSearch): FoundMutation {
  const { profile, fencing = {} } = faultOf(mutation);
  for (let seed = start; seed < start + seeds; seed++) {
    const { violation } = runScenario({ seed, profile, fencing, mutation });
    if (violation !== null && runScenario({ seed, profile, fencing }).violation === null)
      return { mutation, seed, violation };
  }
  return { mutation, seed: null, violation: `not found in ${seeds} seeds` };
}
