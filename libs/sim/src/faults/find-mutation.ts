/** Searches for a seed whose simulation run detects a mutation (deliberate bug). */
import { NO_EXTRAS, type ScenarioOptions, runScenario } from "../scenario.ts";
import { type Mutation, faultOf } from "./mutation.ts";

export interface MutationSearch {
  readonly mutation: Mutation;
  readonly start: number;
  readonly seeds: number;
}

export interface FoundMutation {
  readonly mutation: Mutation;
  /** The seed that detected the deliberate bug, or null if no seed did. */
  readonly seed: number | null;
  readonly violation: string;
}

/** The kind of run in which the mutation is searched for. */
export function scenarioFor(mutation: Mutation): Omit<ScenarioOptions, "seed"> {
  const { profile, fencing = {}, twoNodes = false, sbd = false, sites = false } = faultOf(mutation);
  if (sites !== false) return { site: sites === true ? "random" : sites, ...NO_EXTRAS };
  return { profile, fencing, twoNodes, ...(sbd ? { sbd } : {}), ...NO_EXTRAS };
}

/** Searches for a seed that fails with the mutation (deliberate bug) and passes without it. */
export function findMutation({ mutation, start, seeds }: MutationSearch): FoundMutation {
  const options = scenarioFor(mutation);
  for (let seed = start; seed < start + seeds; seed++) {
    const { violation } = runScenario({ ...options, seed, mutation });
    if (violation !== null && runScenario({ ...options, seed }).violation === null)
      return { mutation, seed, violation };
  }
  return { mutation, seed: null, violation: `not found in ${seeds} seeds` };
}
