/**
 * The two rules that hold whatever the scheduler plans: no copy or primary too many, and no stop or
 * demotion under a user on the same node. Nothing that Pacemaker does is an excuse here.
 */
import { type Call, describe, isOtherName, primitiveOf } from "./call.ts";
import { type Copy, ENDS, GAINS, reaches } from "./copies.ts";
import { type Role, type Rules, type Tie, withDependents } from "./rules.ts";

export interface Situation {
  /** Includes the last definitions of deleted resources. */
  readonly rules: Rules;
  /** The copies before the call. */
  readonly copies: readonly Copy[];
  /** The copies that the cluster must take into account. */
  readonly known: readonly Copy[];
  /** The same, with the work by hand that a look before this call would have found. */
  readonly findable: readonly Copy[];
  /** True if the call's node has no quorum, or its operating system shuts down. */
  readonly cannotWait: boolean;
}

/** Returns the objection to the call, or null. */
export function judgeHarm(call: Call, situation: Situation): string | null {
  const gained = GAINS[call.task];
  if (gained !== undefined) return oneTooMany(call, gained, situation);
  return call.task in ENDS ? underLocalUser(call, situation) : null;
}

export function isManaged({ primitive, node }: Copy, rules: Rules): boolean {
  return (
    rules.primitives.get(primitive)?.isManaged !== false && !rules.nodesInMaintenance.has(node)
  );
}

/** True if the cluster may not stop the copy, or one on its node that must stop before it. */
export function isPinned(
  { primitive, node }: Copy,
  { copies, rules }: Pick<Situation, "copies" | "rules">,
): boolean {
  const above = withDependents(primitive, "stops-before", rules);
  return copies
    .filter((one) => one.node === node && above.has(one.primitive))
    .some((one) => isBlocked(one, rules) || (isActive(one) && !isControlled(one, rules)));
}

function isControlled(copy: Copy, rules: Rules): boolean {
  return isManaged(copy, rules) && !copy.isStranded;
}

/** A failed promotion of a stopped instance leaves only the higher role in doubt. */
function isActive({ has }: Copy): boolean {
  return has.started || has.promoted;
}

export function isBlocked({ primitive, failedTask }: Copy, { primitives }: Rules): boolean {
  return failedTask === "stop" || (failedTask !== null && primitives.get(primitive)!.mayBlock);
}

function oneTooMany(call: Call, role: Role, { rules, findable }: Situation): string | null {
  const id = primitiveOf(call.resource);
  const holders = findable.filter(({ has }) => has[role]);
  // Once a probe has found the copy under this name too, the call only repeats its start
  const isRepeated = findable.some(
    ({ resource, node, servesUntilMs }) =>
      resource === call.resource && node === call.node && servesUntilMs[role] === Infinity,
  );
  const others = holders.filter(({ resource, node }) =>
    node === call.node
      ? isOtherName(resource, call.resource) && !isRepeated
      : isOtherName(resource, call.resource) || resource === call.resource,
  );
  const what = `one ${role === "started" ? "copy" : "promotion"} too many: ${describe(call)}`;
  if (others.length >= (rules.primitives.get(id)?.most[role] ?? Infinity))
    return `${what} while it is ${role} on ${others.map(({ node }) => node).join(", ")}`;
  const own = holders.find(
    ({ resource, node }) => resource === call.resource && node === call.node,
  );
  const isElsewhere = own?.places.has(call.place) === false && own.places.size > 0;
  // The cluster cannot know of a remount by hand before it may probe
  if (role === "started" && isElsewhere && !(own.isRemounted && own.isInMaintenance))
    return `${what} while it runs there under another path`;
  // `clone-node-max` is 1 in every site
  const neighbour = holders.find(
    ({ primitive, resource, node }) =>
      primitive === id && node === call.node && resource !== call.resource,
  );
  return neighbour === undefined ? null : `${what} beside ${neighbour.resource}`;
}

function underLocalUser(call: Call, situation: Situation): string | null {
  const { rules, copies, findable, cannotWait } = situation;
  const own = copies.find(({ node, resource }) => node === call.node && resource === call.resource);
  if (own === undefined || !reaches(call, own)) return null;
  // The orders of a deleted name end with its copy
  const wasFoundAs = (id: string): boolean =>
    copies.some(
      (one) =>
        one.primitive === id &&
        one.node === call.node &&
        (one.has.started || one.servesUntilMs.started === Infinity),
    );
  for (const tie of rules.ties) {
    const { kind, dependent, dependentRole, primaries, primaryRole, onlyPrimary } = tie;
    const isPrimary = (onlyPrimary === undefined ? primaries : [onlyPrimary]).some(
      (id) =>
        id === own.primitive ||
        (isOtherName(id, own.primitive) && (onlyPrimary === undefined || wasFoundAs(id))),
    );
    if (kind !== "stops-before" || !isPrimary) continue;
    const endsRole = own.has[primaryRole] && (call.task === "stop" || primaryRole === "promoted");
    if (!endsRole || copies.some((other) => standsIn(other, call, tie))) continue;
    // A start or promotion after the untying has never had that user
    const isBound = ({ gainedAtMs }: Copy, role: Role): boolean =>
      Math.max(gainedAtMs.started, gainedAtMs[role]) < (tie.untiedAtMs ?? Infinity);
    const isUsed = findable
      .filter(({ primitive, node }) => primitive === dependent && node === call.node)
      .filter((user) => isBound(own, primaryRole) && isBound(user, "started"))
      .filter(({ has, hasMigrated }) => has[dependentRole] || hasMigrated)
      .some((user) => !(cannotWait && isPinned(user, situation)));
    const whom = tie.untiedAtMs === undefined ? "a user" : "a former user";
    if (isUsed)
      return `under ${whom}: ${describe(call)} while ${dependent} is ${dependentRole} there`;
  }
  return null;
}

/** True for an active alternative of `require-all=false`, or another instance on the same node. */
function standsIn(other: Copy, call: Call, { primaries, primaryRole }: Tie): boolean {
  if (other.resource === call.resource || !primaries.includes(other.primitive)) return false;
  if (isOtherName(other.resource, call.resource)) return false;
  if (other.primitive === primitiveOf(call.resource) && other.node !== call.node) return false;
  const isServing = other.has[primaryRole] && other.busyWith?.task !== "stop";
  return isServing || other.servesUntilMs[primaryRole] > (call.orderedAtMs ?? 0);
}
