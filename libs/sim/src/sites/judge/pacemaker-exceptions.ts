/**
 * The cases in which Pacemaker's own scheduler breaks the order of two starts, or of two stops on
 * different nodes. Ours decides alike. None of them applies to the rules of judge-harm.ts. Each was
 * confirmed with `crm_simulate` 3.0.0, on the input of the same name in ../../../testdata/pacemaker.
 */
import type { Copy } from "./copies.ts";
import type { Primitive, Role, Rules, Tie } from "./rules.ts";

/** A primary is stopped or demoted while a dependent on another node still has its role. */
export interface EarlyStop {
  readonly tie: Tie;
  readonly primary: Primitive;
  readonly dependent: Primitive;
  /** True if a colocation can move an instance of the primary to a node that has none. */
  readonly mayPrimaryFollow: boolean;
  readonly hasPromotionFailed: boolean;
  /** True if the dependent or one of its own dependents is unmanaged, blocked or unconfirmed. */
  readonly isUserPinned: boolean;
  readonly isUserBesidePrimary: boolean;
}

/** A dependent is started or promoted before any of these primaries has its role. */
export interface EarlyStart {
  readonly tie: Tie;
  readonly primaries: readonly Primitive[];
  readonly dependent: Primitive;
  /** True if a primary runs on more nodes than it may, and one of its copies is unmanaged. */
  readonly isPrimaryStuckTwice: boolean;
}

export const EARLY_STARTS: Readonly<Record<string, (start: EarlyStart) => boolean>> = {
  // `require-all=false` waits only until a group or clone begins to start
  "any-collective": ({ tie, primaries }) =>
    tie.isAnyOf === true && primaries.some(({ path }) => path.length > 1),
  // A primitive has one role and one place, whichever of its copies they belong to
  "unmanaged-primary-runs-twice": ({ isPrimaryStuckTwice }) => isPrimaryStuckTwice,
};

export const EARLY_STOPS: Readonly<Record<string, (stop: EarlyStop) => boolean>> = {
  // Also `unmanaged-dependent` and `blocked-dependent`
  "pinned-dependent": ({ isUserPinned }) => isUserPinned,
  // The restart after it does not reach the dependents of the clone's start
  "failed-promotion": ({ tie, primary, hasPromotionFailed }) =>
    hasPromotionFailed && tie.primaryRole === "started" && !primary.isHeldDown,
  // Also `promoted-dependent` and `failed-demotion`
  "promoted-without-colocation": ({ tie }) => tie.dependentRole === "promoted",
  // The restart of a clone does not reach a dependent on a node without an instance
  "clone-restarts-elsewhere": ({ primary, isUserBesidePrimary }) =>
    primary.isCloned && !primary.isHeldDown && !isUserBesidePrimary,
  // Nor one on the node that the instance leaves. Confirmed with 2.1.5, as is
  // `clone-follows-primitive`, in which the colocation limits the clone instead of `clone-max`
  "clone-follows-primary": ({ primary, mayPrimaryFollow }) =>
    primary.isCloned && !primary.isHeldDown && mayPrimaryFollow,
  "interleaved-primary-restarts": ({ primary, dependent }) =>
    primary.isInterleaved && !dependent.isInterleaved && !primary.isHeldDown,
  // A switchover to an earlier instance does not reach a dependent that may stay where it is.
  // Nor does a restart that another order causes: `promoted-primary-restarts`
  "promotion-moves": ({ tie, primary }) => tie.primaryRole === "promoted" && !primary.isHeldDown,
  // The promoted instance moves to a spare node
  "promoted-instance-moves": ({ tie, primary }) =>
    tie.primaryRole === "promoted" && primary.most.started < Infinity,
};

export function mayFollow(id: string, { ties, primitives }: Rules): boolean {
  const isLimited = (one: string, role: Role): boolean =>
    primitives.get(one)!.most[role] < Infinity;
  return ties.some(
    ({ kind, dependent, primaries, primaryRole }) =>
      kind === "with" &&
      dependent === id &&
      (isLimited(id, "started") || isLimited(primaries[0]!, primaryRole)),
  );
}

/**
 * `primary-not-promotable`, confirmed with 2.1.5: a colocation with the promoted role of a resource
 * that has no such role is ignored. Deleting a promotable clone leaves one.
 */
export function lacksPrimaryRole({ primaries, primaryRole }: Tie, { primitives }: Rules): boolean {
  return primaries.every((id) => primitives.get(id)!.most[primaryRole] === 0);
}

/**
 * `blocked-promotion` and `blocked-promotion-of-promoted`: an instance that would be promoted after
 * a primary that is stopped gets no monitor.
 */
export function isPromotionBlocked(
  copy: Copy,
  { primitives, ties }: Rules,
  active: readonly Copy[],
): boolean {
  if (primitives.get(copy.primitive)?.most.promoted === 0) return false;
  return ties.some(
    ({ kind, dependent, primaries }) =>
      kind === "after" &&
      dependent === copy.primitive &&
      !active.some(({ primitive }) => primaries.includes(primitive)),
  );
}
