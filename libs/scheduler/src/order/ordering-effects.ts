/**
 * Applies the effects of one ordering to its two actions (see libs/scheduler/rules/3-actions.md U8
 * to U18). The effects almost always clear flags (such as `optional` and `runnable`) instead of
 * setting them, so propagation terminates.
 */
import { findAction } from "../actions/find-or-create-action.ts";
import { loseNode } from "../assign/finalize-assignment.ts";
import { ORDER } from "../model/action.ts";
import { hasParts, insideOrSelf, partsOf } from "../model/bundle.ts";
import type { Cluster } from "../model/cluster.ts";
import { applies } from "../model/deliberate-rules.ts";
import type { Node, Ordering, PlannedAction, Resource } from "../model/working-types.ts";
import { highestRole, mayChange } from "../model/resource.ts";
import { rank } from "../model/role.ts";
import { attach } from "./add-ordering.ts";
import type { View } from "./collective-action-flags.ts";
import { memberTask, viewOf } from "./collective-action-flags.ts";
import { findPair, interleaves } from "./interleave.ts";

/** Re-evaluates the orderings that lead to an action. */
type Visit = (cluster: Cluster, action: PlannedAction) => void;

/**
 * Records whether applying an ordering changed its `first` or its `next` action. Changes to the
 * actions of group or clone members are propagated immediately, by calling `visit`.
 */
export interface Change {
  readonly cluster: Cluster;
  first: boolean;
  next: boolean;
  readonly visit: Visit;
}

/**
 * One effect of an ordering: a single `ORDER` flag, the ordering's `first` action, and whether that
 * action counts as optional and runnable (`view`).
 */
export interface Effect {
  readonly flag: number;
  readonly first: PlannedAction;
  readonly view: View;
}

function clearOptional(action: PlannedAction, cause: PlannedAction): boolean {
  if (!action.optional) return false;
  action.optional = false;
  note(action, cause, "required");
  return true;
}

export function clearRunnable(action: PlannedAction, cause: PlannedAction): boolean {
  if (!action.runnable) return false;
  action.runnable = false;
  note(action, cause, "unrunnable");
  return true;
}

/**
 * Turns a live migration into a stop and start. If the action `cause` belongs to another resource,
 * `cause` replaces the reason that was recorded for the move.
 */
function clearMigratable(action: PlannedAction, cause: PlannedAction): boolean {
  if (!action.migratable) return false;
  action.migratable = false;
  if (cause.resource !== action.resource) {
    action.reason = null;
    action.cause = null;
  }
  note(action, cause, "unrunnable");
  return true;
}

/**
 * Records that `cause` made `action` required or unrunnable, unless an earlier cause is recorded.
 * If `cause` belongs to another resource, also sets the reason text of `action`.
 */
function note(action: PlannedAction, cause: PlannedAction, how: "required" | "unrunnable"): void {
  action.cause ??= cause;
  if (action.reason !== null || cause.resource === action.resource) return;
  action.reason =
    cause.resource === null ? `${how} ${cause.task}` : `${how} ${cause.resource.id} ${cause.task}`;
}

const DISTRIBUTED: readonly number[] = [
  ORDER.impliesThen,
  ORDER.restart,
  ORDER.impliesFirst,
  ORDER.promotedImpliesFirst,
  ORDER.oneOrMore,
  ORDER.probe,
  ORDER.runnableLeft,
  ORDER.impliesFirstMigratable,
  ORDER.pseudoLeft,
  ORDER.optional,
  ORDER.asymmetrical,
];

interface OrderingContext {
  readonly cluster: Cluster;
  readonly firstView: View;
  readonly nextView: View;
  readonly visit: Visit;
}

/**
 * Applies all effects of one ordering in a fixed order. `firstView` and `nextView` hold the two
 * actions' optional and runnable states from before the call.
 */
export function applyOrdering(
  ordering: Ordering,
  { cluster, firstView, nextView, visit }: OrderingContext,
): Readonly<Pick<Change, "first" | "next">> {
  const { first, next } = ordering;
  let change: Change | null = null;
  let { flags } = ordering;
  let node = next.node;
  if ((flags & ORDER.impliesThenOnNode) !== 0) {
    flags = (flags & ~ORDER.impliesThenOnNode) | ORDER.impliesThen;
    node = first.node;
  }
  for (const flag of DISTRIBUTED) {
    if ((flags & flag) === 0) continue;
    // The `ORDER.optional` flag changes actions only between instances of interleaved clones.
    if (flag === ORDER.optional && !interleaves(first, next)) continue;
    if (
      flag === ORDER.probe &&
      !firstView.runnable &&
      (first.resource?.runningOn.length ?? 0) > 0
    ) {
      ordering.flags = 0;
      continue;
    }
    const meaning = flag === ORDER.probe ? ORDER.runnableLeft : flag;
    if (isIdle(meaning, first, firstView, next)) continue;
    const effect = { flag: meaning, first, view: firstView };
    change ??= { cluster, visit, first: false, next: false };
    if (flag === ORDER.impliesFirst && !interleaves(first, next))
      loseMigration(first, next, change);
    else if (next.resource !== null) distribute(next.resource, next, node, effect, change);
    else applyToPlain(next, effect, change);
  }
  if ((flags & ORDER.printThen) !== 0 && first.runnable && !firstView.optional) next.printed = true;
  if ((flags & ORDER.printFirst) !== 0 && !nextView.optional) first.printed = true;
  if (
    (flags & (ORDER.impliesThen | ORDER.impliesFirst | ORDER.restart)) !== 0 &&
    isStuckStop(first) &&
    clearRunnable(next, first)
  )
    return { first: change?.first ?? false, next: true };
  return change ?? NOTHING;
}

const NOTHING = { first: false, next: false };

/**
 * Returns true if applying the ordering flag cannot change either action, which is the usual case
 * and lets the caller skip the flag. Always returns false for clones and bundles, because
 * interleaving has effects of its own.
 */
function isIdle(flag: number, first: PlannedAction, view: View, next: PlannedAction): boolean {
  if (next.resource !== null && hasParts(next.resource)) return false;
  switch (flag) {
    case ORDER.impliesThen:
      return view.optional;
    case ORDER.runnableLeft:
    case ORDER.asymmetrical:
      return view.runnable;
    case ORDER.pseudoLeft:
      return first.runnable;
    case ORDER.restart:
      return next.resource?.kind !== "group" && next.optional && next.runnable;
    case ORDER.impliesFirst:
      return next.optional;
    default:
      return false;
  }
}

/**
 * True for the unrunnable stop of a blocked resource. Such a stop blocks the actions ordered after
 * it, unlike the stop of a resource that is merely unmanaged.
 */
function isStuckStop(action: PlannedAction): boolean {
  return (
    action.task === "stop" &&
    !action.runnable &&
    action.resource !== null &&
    !mayChange(action.resource) &&
    action.resource.blocked
  );
}

function applyToPlain(next: PlannedAction, { flag, first, view }: Effect, change: Change): void {
  if (flag === ORDER.impliesThen && !view.optional && clearOptional(next, first))
    change.next = true;
  if (flag === ORDER.runnableLeft && !view.runnable && clearRunnable(next, first))
    change.next = true;
  if (flag === ORDER.oneOrMore && view.runnable) countReady(next);
}

function countReady(next: PlannedAction): void {
  next.ready++;
  if (next.ready >= next.minimum) next.runnable = true;
}

/**
 * Prevents the live migration of the resource of `first`, and of its members, if `next` is required
 * and is not itself part of a migration. The nodes of the two actions do not matter (see
 * libs/scheduler/rules/3-actions.md V6).
 */
function loseMigration(first: PlannedAction, next: PlannedAction, change: Change): void {
  if (!next.optional && !next.migratable && clearMigratable(first, next)) change.first = true;
  for (const member of first.resource?.children ?? []) {
    const action = findAction(member, first.task, null);
    if (action !== null) loseMigration(action, next, change);
  }
}

/**
 * Applies an ordering's effect to the resource's own action, then to the actions of the resource's
 * members (see libs/scheduler/rules/3-actions.md O13).
 */
export function distribute(
  resource: Resource,
  next: PlannedAction,
  node: Node | null,
  effect: Effect,
  change: Change,
): void {
  const many = hasParts(resource);
  if (many && interleaves(effect.first, next)) {
    applyInterleaved(next, node, effect, change);
    return;
  }
  const nextBefore = stateOf(next),
    firstBefore = stateOf(effect.first);
  applyToPrimitive(next, effect);
  if (stateOf(next) !== nextBefore) {
    change.next = true;
    // Propagate the change now, because a change to a member's stop may make the member's start
    // required before the parent group or clone is evaluated again.
    if (resource.parent !== null) change.visit(change.cluster, next);
  }
  // Comparing with the saved state also detects changes made by the `visit` call above.
  if (stateOf(effect.first) !== firstBefore) change.first = true;
  for (const member of many ? partsOf(resource) : resource.children) {
    const action = findAction(member, next.task, node);
    if (action === null || (many && !viewOf(member, action, node).runnable)) continue;
    const inner: Change = { ...change, first: false, next: false };
    distribute(member, action, node, effect, inner);
    change.first ||= inner.first;
    change.next ||= inner.next;
    if (inner.next && many)
      for (const output of action.outputs.toReversed()) change.visit(change.cluster, output.next);
  }
}

/**
 * Applies an ordering's effect between two interleaved clones, where each instance waits only for
 * the other clone's instance on the same node.
 */
function applyInterleaved(
  next: PlannedAction,
  node: Node | null,
  effect: Effect,
  change: Change,
): void {
  const firstClone = effect.first.resource,
    nextClone = next.resource;
  if (firstClone === null || nextClone === null) return;
  const firstTask = memberTask(effect.first);
  const ended = effect.first.notification?.operation ?? effect.first.task;
  const leaving = ended === "stopped" || ended === "demoted";
  for (const instance of partsOf(nextClone)) {
    const pair = findPair(change.cluster, firstClone, instance, leaving);
    if (pair === null) {
      if (!leaving && effect.flag === ORDER.asymmetrical && applies("interleaved-unpaired"))
        awaitWholeClone(instance, next.task, effect, change);
      if (
        !leaving &&
        (effect.flag & (ORDER.runnableLeft | ORDER.impliesThen)) !== 0 &&
        loseNode(instance, "its paired instance in the other clone is not running")
      )
        change.next = true;
      continue;
    }
    // In a bundle, others wait for the resource inside, unless the container stops. The container
    // does the waiting, unless the role changes.
    const firstActor = firstTask === "stop" ? pair : insideOrSelf(pair),
      nextActor =
        next.task === "promote" || next.task === "demote" ? insideOrSelf(instance) : instance;
    const firstAction = findAction(firstActor, firstTask, null),
      nextAction = findAction(nextActor, next.task, nextActor === instance ? node : null);
    if (firstAction === null || nextAction === null) continue;
    // The order would make its start required, which restarts the clone's dependents for ever
    if (effect.flag === ORDER.asymmetrical && isNeverPlaced(instance, nextAction)) continue;
    if (attach(firstAction, nextAction, effect.flag)) change.first = change.next = true;
    const inner: Change = { ...change, first: false, next: false };
    distribute(
      nextActor,
      nextAction,
      node,
      { flag: effect.flag, first: firstAction, view: viewOf(firstActor, firstAction, node) },
      inner,
    );
    if (inner.next) {
      change.next = true;
      for (const output of nextAction.outputs.toReversed())
        change.visit(change.cluster, output.next);
    }
  }
}

function isNeverPlaced({ runningOn }: Resource, { task, node, pseudo }: PlannedAction): boolean {
  if (!applies("interleaved-unpaired")) return false;
  return task === "start" && node === null && !pseudo && runningOn.length === 0;
}

/** Pacemaker starts or promotes an unpaired instance even if the other clone runs nowhere. */
function awaitWholeClone(instance: Resource, task: string, effect: Effect, change: Change): void {
  const gain = task === "start" || task === "promote" ? findAction(instance, task, null) : null;
  // A primary keeps its role
  if (gain === null || (task === "promote" && gain.optional)) return;
  if (instance.runningOn.length > 0) {
    // Only the members that move, restart or are stopped have to wait
    for (const member of instance.children) awaitWholeClone(member, task, effect, change);
    if (instance.children.length > 0 || gain.optional) return;
  }
  if (!attach(effect.first, gain, ORDER.optional | ORDER.runnableLeft)) return;
  change.first = change.next = true;
  change.visit(change.cluster, gain);
}

/** Packs the flags that propagation can change into one number, to detect changes. */
function stateOf({ optional, runnable, pseudo, printed, migratable }: PlannedAction): number {
  return (
    Number(optional) |
    (Number(runnable) << 1) |
    (Number(pseudo) << 2) |
    (Number(printed) << 3) |
    (Number(migratable) << 4)
  );
}

function applyToPrimitive(next: PlannedAction, effect: Effect): void {
  const { flag, first, view } = effect;
  switch (flag) {
    case ORDER.impliesThen:
      if (!view.optional && !first.migratable) clearOptional(next, first);
      return;
    case ORDER.impliesFirst:
      if (!next.optional && first.migratable && !next.migratable) clearMigratable(first, next);
      return;
    case ORDER.promotedImpliesFirst:
      applyPromotedFirst(next, first);
      return;
    case ORDER.oneOrMore:
      if (view.runnable) countReady(next);
      return;
    case ORDER.runnableLeft:
      if (view.runnable || !next.runnable) return;
      clearRunnable(next, first);
      clearMigratable(next, first);
      return;
    case ORDER.impliesFirstMigratable:
      if (!(next.migratable && next.runnable)) clearRunnable(first, next);
      if (!next.optional) clearOptional(first, next);
      return;
    case ORDER.pseudoLeft:
      // Read `first.runnable` instead of the value cached in `effect.view`, because the previous
      // effect may have changed the flag.
      if (first.runnable) return;
      clearMigratable(next, first);
      next.pseudo = false;
      return;
    case ORDER.asymmetrical:
      applyAsymmetrical(next, effect);
      return;
    case ORDER.restart:
      applyRestart(next, first);
      return;
    default:
  }
}

function applyPromotedFirst(next: PlannedAction, first: PlannedAction): void {
  if (next.optional || next.resource?.role !== "Promoted") return;
  clearOptional(first, next);
  if (first.migratable && !next.migratable) clearMigratable(first, next);
}

/**
 * Blocks `next` if `first` is unrunnable, unless the resource is already in the state that `next`
 * would produce.
 */
function applyAsymmetrical(next: PlannedAction, { first, view }: Effect): void {
  const resource = next.resource;
  if (resource === null || view.runnable) return;
  const role = highestRole(resource);
  if (role === "Stopped" && next.task === "stop") return;
  if (
    rank(role) >= rank("Started") &&
    next.task === "start" &&
    next.optional &&
    next.node !== null &&
    resource.runningOn.length === 1 &&
    resource.runningOn[0] === next.node
  )
    return;
  clearOptional(next, first);
  clearRunnable(next, first);
}

/**
 * Applies a restart ordering (a resource's stop and start, or stops within a group). If `next` is
 * required, `first` becomes required too.
 */
function applyRestart(next: PlannedAction, first: PlannedAction): void {
  if (first.resource?.kind !== "primitive" || next.resource?.kind !== "primitive") return;
  const triggered =
    !next.optional ||
    (!next.runnable && mayChange(next.resource) && first.resource === next.resource);
  if (!triggered) return;
  if (first.runnable || !next.optional) clearOptional(first, next);
  if (!next.migratable) clearMigratable(first, next);
  if (!first.optional && !first.runnable) clearRunnable(next, first);
}
