/** Looks for a seed that finds a deliberate fault. */
import { runScenario } from "../scenario.ts";
import { type Mutation, faultOf } from "./mutation.ts";

export interface MutationSearch {
  readonly mutation: Mutation;
  readonly start: number;
  readonly seeds: number;
}

export interface FoundMutation {
  readonly mutation: Mutation;
  /** Null: no seed found it. */
  readonly seed: number | null;
  readonly violation: string;
}

/** A seed counts only if it holds without the fault. */
export function findMutation({ mutation, start, seeds }: MutationSearch): FoundMutation {
  const { profile, fencing = {} } = faultOf(mutation);
  for (let seed = start; seed < start + seeds; seed++) {
    const { violation } = runScenario({ seed, profile, fencing, mutation });
    if (violation !== null && runScenario({ seed, profile, fencing }).violation === null)
      return { mutation, seed, violation };
  }
  return { mutation, seed: null, violation: `not found in ${seeds} seeds` };
}
