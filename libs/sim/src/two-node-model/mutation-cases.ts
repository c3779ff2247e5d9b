/** For each mutation: the rule that it drops, and where a search finds the violation. */
import type { Invariant } from "./invariants.ts";
import type { ModelMutation } from "./mutations.ts";
import type { Bounds, ModelFault } from "./state.ts";

export interface MutationCase {
  /** The number of the dropped rule. */
  readonly rule: number;
  readonly violates: Invariant;
  /** Small bounds within which the violation is reachable. */
  readonly bounds: Bounds;
}

const SOLE: Invariant = "at most one sole voter";
const LOST: Invariant = "no acknowledged write is lost";
const DIVERGED: Invariant = "committed logs never diverge";
const ALONE: Invariant = "no fencing in a boot without the peer";
const APART: Invariant = "the nodes fence a race delay apart";

export const MODEL_MUTATIONS: Readonly<Record<ModelMutation, MutationCase>> = {
  "mark-survives-reboot": drops(1, ALONE, { entries: 1, fencings: 2 }),
  "mark-before-member-list": drops(1, LOST, { entries: 6, writes: 1, fencings: 2 }),
  "unapplied-mark-counts": drops(1, SOLE, { entries: 4, fencings: 1 }, "demotion"),
  "learner-keeps-mark": drops(1, LOST, { entries: 4, writes: 1, fencings: 1 }, "demotion"),
  "only-applied-state-counts": drops(2, SOLE, { entries: 2, fencings: 1 }, "demotion"),
  "stale-store-takes-over": drops(2, SOLE, { entries: 1, fencings: 1 }, "demotion", "restore"),
  "race-by-log-end": drops(3, APART, { entries: 1, writes: 1 }),
  "race-by-both-ends": drops(3, APART, { entries: 2, writes: 2 }),
  "deadline-by-commit": drops(3, APART, { entries: 1, writes: 1 }),
  "deadline-by-log-end": drops(3, APART, { entries: 1, writes: 1 }),
  "disputed-race-only-yields": drops(3, APART, { entries: 1, writes: 1 }),
  "unshared-entry-ends-race": drops(3, APART, { entries: 1 }, "demotion"),
  "voter-stays-last-leader": drops(3, APART, { entries: 2, writes: 1 }, "election"),
  "storage-fencing-counts": drops(4, SOLE, { entries: 1, fencings: 2 }),
  "command-believed": drops(4, SOLE, { entries: 1, fencings: 2 }),
  "failure-is-success": drops(4, SOLE, { entries: 1, fencings: 2 }),
  "old-result-counts": drops(4, SOLE, { entries: 3, fencings: 3 }, "restart"),
  "leads-while-fencing": drops(4, SOLE, { entries: 3, fencings: 2 }),
  "listens-while-fencing": drops(4, SOLE, { entries: 3, fencings: 2 }),
  "listens-before-shrink": drops(4, SOLE, { entries: 3, fencings: 2 }),
  "shrink-in-old-term": drops(5, DIVERGED, { entries: 2, writes: 1, fencings: 1 }),
  "shrink-drops-uncommitted": drops(5, LOST, { entries: 1, writes: 1, fencings: 1 }),
  "shrink-in-two-writes": drops(5, SOLE, { entries: 3, fencings: 2 }),
  "demotion-without-peer": drops(6, SOLE, { entries: 1, fencings: 1 }, "demotion"),
  "campaigns-before-applying": drops(7, SOLE, { entries: 4, fencings: 1 }, "demotion"),
  "stale-sole-voter-continues": drops(7, SOLE, { entries: 3, faults: 3 }, "demotion", "restore"),
  "stale-log-gets-vote": drops(7, LOST, { entries: 3, writes: 1, fencings: 1 }, "restore"),
};

/** Unless `sizes` says otherwise, there is no write, no fencing, and one fault for each kind. */
function drops(
  rule: number,
  violates: Invariant,
  sizes: Pick<Bounds, "entries"> & Partial<Bounds>,
  ...kinds: readonly ModelFault[]
): MutationCase {
  return {
    rule,
    violates,
    bounds: { writes: 0, fencings: 0, faults: kinds.length, kinds, ...sizes },
  };
}
