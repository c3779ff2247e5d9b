/**
 * A mutation (deliberate bug) that random faults rarely or never expose, with a scenario that does.
 */
import { Violation } from "../checks/violation.ts";
import type { Undo } from "../faults/patch-methods.ts";

export interface DirectedMutation {
  readonly name: string;
  readonly fault: string;
  readonly patch: () => Undo;
  /** Throws a `Violation`, from a checker or from its own expectation, only with the bug. */
  readonly scenario: () => void;
  /** Matches the message of that violation. */
  readonly want: RegExp;
}

export const STILL_RUNS: RegExp = /^invariant 3: .* but it still runs/;

export interface DirectedResult {
  readonly isFound: boolean;
  /** The violation that exposed the bug, or why the bug does not count as found. */
  readonly violation: string;
}

/** Runs the scenario without and with the mutation. */
export function tryDirectedMutation({ patch, scenario, want }: DirectedMutation): DirectedResult {
  const without = violationOf(scenario);
  if (without !== null) return { isFound: false, violation: `without the bug: ${without}` };
  const undo = patch();
  try {
    const violation = violationOf(scenario);
    if (violation === null) return { isFound: false, violation: "not found" };
    const isFound = want.test(violation);
    return { isFound, violation: isFound ? violation : `unexpected: ${violation}` };
  } finally {
    undo();
  }
}

function violationOf(scenario: () => void): string | null {
  try {
    scenario();
    return null;
  } catch (error) {
    if (error instanceof Violation) return error.message;
    throw error;
  }
}
