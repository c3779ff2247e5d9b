/**
 * The cases in which Pacemaker's own scheduler breaks a mandatory order. Ours must decide alike, so
 * the judge accepts them. Each was confirmed with `crm_simulate` 3.0.0, on the input of the same
 * name in ../../../testdata/pacemaker.
 */
import type { Copy } from "./copies.ts";
import { type Primitive, type Role, type Rules, type Tie, withDependents } from "./rules.ts";

/** A primary is stopped or demoted under a dependent that still has its role. */
export interface EarlyStop {
  readonly tie: Tie;
  /** True if the two must share a node. */
  readonly isLocal: boolean;
  readonly primary: Primitive;
  readonly dependent: Primitive;
  readonly user: Copy;
  /** True if the primary itself starts after another resource. */
  readonly isPrimaryOrdered: boolean;
  /** True if a colocation can move an instance of the primary to a node that has none. */
  readonly mayPrimaryFollow: boolean;
  readonly hasPromotionFailed: boolean;
  readonly isUserManaged: boolean;
  /** True if the dependent cannot stop, because one of its own dependents cannot. */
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
  /** True if a primary starts after another resource, and has been demoted. */
  readonly mayPrimaryRestart: boolean;
}

export const EARLY_STARTS: Readonly<Record<string, (start: EarlyStart) => boolean>> = {
  // `require-all=false` waits only until a group or clone begins to start
  "any-collective": ({ tie, primaries }) =>
    tie.isAnyOf === true && primaries.some(({ path }) => path.length > 1),
  // A primitive has one role and one place, whichever of its copies they belong to
  "unmanaged-primary-runs-twice": ({ isPrimaryStuckTwice }) => isPrimaryStuckTwice,
  // The restart of `promoted-primary-restarts` does not hold back a start either
  "start-during-restart": ({ tie, primaries, mayPrimaryRestart }) =>
    tie.primaryRole === "promoted" && mayPrimaryRestart && !primaries[0]!.isHeldDown,
};

export const EARLY_STOPS: Readonly<Record<string, (stop: EarlyStop) => boolean>> = {
  "unmanaged-dependent": ({ isUserManaged }) => !isUserManaged,
  "blocked-dependent": ({ user, dependent }) => isBlocked(user, dependent),
  "pinned-dependent": ({ isUserPinned }) => isUserPinned,
  // If the primary restarts or moves, the dependent is promoted again without a demotion
  "promoted-dependent": ({ tie, primary }) =>
    tie.dependentRole === "promoted" && !primary.isHeldDown,
  // The instance counts as unpromoted, so nothing waits for the stop that follows
  "failed-demotion": ({ tie, user }) =>
    tie.dependentRole === "promoted" && user.failedTask === "demote",
  // The restart after it does not reach the dependents of the clone's start
  "failed-promotion": ({ tie, primary, hasPromotionFailed }) =>
    hasPromotionFailed && tie.primaryRole === "started" && !primary.isHeldDown,
  "promoted-without-colocation": ({ tie, isLocal }) => tie.dependentRole === "promoted" && !isLocal,
  // The restart of a clone does not reach a dependent on a node without an instance
  "clone-restarts-elsewhere": ({ primary, isUserBesidePrimary }) =>
    primary.isCloned && !primary.isHeldDown && !isUserBesidePrimary,
  // Nor one on the node that the instance leaves. Confirmed with 2.1.5, as is
  // `clone-follows-primitive`, in which the colocation limits the clone instead of `clone-max`
  "clone-follows-primary": ({ primary, isLocal, mayPrimaryFollow }) =>
    primary.isCloned && !primary.isHeldDown && mayPrimaryFollow && !isLocal,
  "interleaved-primary-restarts": ({ primary, dependent }) =>
    primary.isInterleaved && !dependent.isInterleaved && !primary.isHeldDown,
  // A restart that another order causes does not reach the dependents of the promotion
  "promoted-primary-restarts": ({ tie, primary, isPrimaryOrdered }) =>
    tie.primaryRole === "promoted" && isPrimaryOrdered && !primary.isHeldDown,
  // A switchover to an earlier instance does not reach a dependent that may stay where it is
  "promotion-moves": ({ tie, isLocal, primary }) =>
    !isLocal && tie.primaryRole === "promoted" && !primary.isHeldDown,
  // The promoted instance moves to a spare node
  "promoted-instance-moves": ({ tie, isLocal, primary }) =>
    !isLocal && tie.primaryRole === "promoted" && primary.most.started < Infinity,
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

export function isBlocked({ failedTask }: Copy, { mayBlock }: Primitive): boolean {
  return failedTask === "stop" || (failedTask !== null && mayBlock);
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

/**
 * `unmanaged-dependent-repels-promotion`, confirmed with 2.1.5: once a resource is unmanaged, its
 * finite colocation score moves the promotion instead of the resource.
 */
export function mayRepelPromotion({ promotionFollowers, primitives }: Rules): boolean {
  const isAnyPromotionManaged = [...primitives.values()].some(
    ({ most, isManaged }) => most.promoted > 0 && isManaged,
  );
  return (
    isAnyPromotionManaged && [...promotionFollowers].some((id) => !primitives.get(id)!.isManaged)
  );
}

/**
 * `unmanaged-dependent-attracts-promotion`: a resource that may run beside any instance of a
 * promotable clone draws the promotion to its own node while it, or a dependent, is unmanaged.
 */
export function mayAttractPromotion(rules: Rules): boolean {
  const { primitives, ties, nodesInMaintenance } = rules;
  return ties.some(
    ({ kind, dependent, primaries, primaryRole }) =>
      kind === "with" &&
      primaryRole === "started" &&
      primaries.some(
        (id) => primitives.get(id)!.most.promoted > 0 && primitives.get(id)!.isManaged,
      ) &&
      (nodesInMaintenance.size > 0 ||
        [...withDependents(dependent, "with", rules)].some((id) => !primitives.get(id)!.isManaged)),
  );
}
