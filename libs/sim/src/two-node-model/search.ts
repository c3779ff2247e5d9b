/**
 * Visits every state of the two-node model within given bounds, breadth first, so that the trace to
 * a violation is a shortest one.
 */
import { assert } from "@quorate/core";
import { INVARIANTS, type Invariant } from "./invariants.ts";
import { NODES, type NodeId } from "./log.ts";
import { machineSteps } from "./machine-steps.ts";
import { MILESTONES, type Milestone, isMilestone } from "./milestones.ts";
import type { ModelMutation } from "./mutations.ts";
import { proposalSteps } from "./proposal-steps.ts";
import { raftSteps } from "./raft-steps.ts";
import { BOUNDS_MAX, StateSet } from "./state-set.ts";
import { type Bounds, type Model, type State, initialState } from "./state.ts";
import { peerFailoverSteps } from "./peer-failover-steps.ts";

export interface SearchOptions {
  readonly bounds: Bounds;
  readonly mutation?: ModelMutation | null;
  /** Checks only this invariant instead of all. */
  readonly invariant?: Invariant;
  /** The search gives up once it knows more states than this. Default: no limit. */
  readonly statesMax?: number;
  /** Called when all states within `depth` steps are known. */
  readonly onProgress?: (progress: { readonly depth: number; readonly states: number }) => void;
}

export interface TraceStep {
  readonly node: NodeId;
  readonly text: string;
  /** The state after the step. */
  readonly state: State;
}

export interface Counterexample {
  readonly invariant: Invariant;
  readonly trace: readonly TraceStep[];
}

export interface SearchResult {
  readonly states: number;
  readonly reached: readonly Milestone[];
  /** True if the search has visited every state. It ends early at the first violation. */
  readonly isComplete: boolean;
  readonly violation: Counterexample | null;
}

/** The way to a state: the position of each step among the steps of the state before it. */
interface Path {
  readonly before: Path | null;
  readonly choice: number;
}

interface Visit {
  readonly state: State;
  readonly path: Path | null;
}

export function searchModel(options: SearchOptions): SearchResult {
  const { bounds, mutation = null, statesMax = Infinity, onProgress } = options;
  for (const name of ["entries", "writes", "fencings", "faults"] as const)
    assert(bounds[name] <= BOUNDS_MAX[name], `the model allows ${BOUNDS_MAX[name]} ${name}`);
  const invariants = (Object.keys(INVARIANTS) as Invariant[]).filter(
    (name) => name === (options.invariant ?? name),
  );
  const start = initialState(mutation);
  const seen = new StateSet();
  seen.add(start);
  let missing = MILESTONES;
  let current: Visit = { state: start, path: null };
  let found: Visit[] = [current];
  let choice = 0;
  const step = (state: State): void => {
    if (state !== current.state && fits(state, bounds) && seen.add(state))
      found.push({ state, path: { before: current.path, choice } });
    choice += 1;
  };
  const model: Model = { bounds, mutation, step };
  const result = (isComplete: boolean, violation: Counterexample | null): SearchResult => {
    const reached = MILESTONES.filter((name) => !missing.includes(name));
    return { states: seen.size, reached, isComplete, violation };
  };
  for (let depth = 1; found.length > 0; depth++) {
    const level = found;
    found = [];
    for (current of level) {
      const { state, path } = current;
      const invariant = invariants.find((name) => !INVARIANTS[name](state, mutation));
      if (invariant !== undefined)
        return result(false, { invariant, trace: replay(model, start, path) });
      if (seen.size > statesMax) return result(false, null);
      if (missing.some((name) => isMilestone(state, name)))
        missing = missing.filter((name) => !isMilestone(state, name));
      choice = 0;
      allSteps(model, state);
    }
    onProgress?.({ depth, states: seen.size });
  }
  return result(true, null);
}

function allSteps(model: Model, state: State): void {
  for (const id of NODES) {
    machineSteps(model, state, id);
    if (!state.nodes[id].isOn) continue;
    raftSteps(model, state, id);
    proposalSteps(model, state, id);
    peerFailoverSteps(model, state, id);
  }
}

function fits({ nodes }: State, { entries }: Bounds): boolean {
  return nodes[0].store.log.length <= entries && nodes[1].store.log.length <= entries;
}

function replay(model: Model, start: State, path: Path | null): readonly TraceStep[] {
  if (path === null) return [];
  const trace = replay(model, start, path.before);
  const steps: TraceStep[] = [];
  const step: Model["step"] = (state, node, text, outcome) => {
    steps.push({ node, text: outcome === undefined ? text : `${text}; ${outcome}`, state });
  };
  allSteps({ ...model, step }, trace.at(-1)?.state ?? start);
  return [...trace, steps[path.choice]!];
}
