/** Decides whether an agent may be called now, under one configuration. */
import { type Call, describe, primitiveOf } from "./call.ts";
import { type Copy, ENDS, GAINS } from "./copies.ts";
import { EARLY_STARTS, EARLY_STOPS, isBlocked, mayFollow } from "./pacemaker-exceptions.ts";
import { type Role, type Rules, type Tie, withDependents } from "./rules.ts";

export interface Situation {
  readonly rules: Rules;
  /** The copies before the call. */
  readonly copies: readonly Copy[];
  /** The copies that the cluster must take into account. */
  readonly known: readonly Copy[];
}

/** Returns the objection to the call, or null. */
export function judgeCall(call: Call, situation: Situation): string | null {
  const [gained, ended] = [GAINS[call.task], ENDS[call.task]];
  if (gained !== undefined)
    return oneTooMany(call, gained, situation) ?? tooEarly(call, gained, situation);
  return ended === undefined ? null : stillNeeded(call, ended, situation);
}

/** True if the order's two resources must also share a node. */
export function isLocal(order: Tie, { ties }: Rules): boolean {
  return ties.some(
    ({ kind, dependent, dependentRole, primaries, primaryRole }) =>
      kind === "with" &&
      dependent === order.dependent &&
      dependentRole === order.dependentRole &&
      primaryRole === order.primaryRole &&
      primaries.join() === order.primaries.join(),
  );
}

export function isManaged({ primitive, node }: Copy, rules: Rules): boolean {
  return (
    rules.primitives.get(primitive)?.isManaged !== false && !rules.nodesInMaintenance.has(node)
  );
}

function oneTooMany(call: Call, role: Role, { rules, known }: Situation): string | null {
  const most = rules.primitives.get(primitiveOf(call.resource))?.most[role] ?? Infinity;
  const others = known.filter(
    ({ resource, node, has }) => resource === call.resource && node !== call.node && has[role],
  );
  if (others.length < most) return null;
  const what = role === "started" ? "copy" : "promotion";
  const nodes = others.map(({ node }) => node).join(", ");
  return `one ${what} too many: ${describe(call)} while it is ${role} on ${nodes}`;
}

function tooEarly(call: Call, role: Role, { rules, copies }: Situation): string | null {
  for (const tie of rules.ties) {
    const { kind, dependent, dependentRole, primaries, primaryRole } = tie;
    if (kind !== "after" || dependent !== primitiveOf(call.resource) || dependentRole !== role)
      continue;
    const start = {
      tie,
      primaries: primaries.map((id) => rules.primitives.get(id)!),
      dependent: rules.primitives.get(dependent)!,
      isPrimaryStuckTwice: primaries.some((id) => isStuckTwice(id, copies, rules)),
      mayPrimaryRestart: copies.some(
        ({ primitive, wasDemoted }) =>
          wasDemoted && primaries.includes(primitive) && isOrdered(primitive, rules),
      ),
    };
    if (Object.values(EARLY_STARTS).some((applies) => applies(start))) continue;
    const serving = copies.filter(
      ({ primitive, servesUntilMs }) =>
        primaries.includes(primitive) && servesUntilMs[primaryRole] > (call.orderedAtMs ?? 0),
    );
    const needed = `${primaries.join(" or ")} is ${primaryRole}`;
    if (serving.length === 0) return `order: ${describe(call)} before ${needed}`;
    if (isLocal(tie, rules) && !serving.some(({ node }) => node === call.node))
      return `colocation: ${describe(call)} before ${needed} there`;
  }
  return null;
}

function stillNeeded(call: Call, role: Role, { rules, copies, known }: Situation): string | null {
  const id = primitiveOf(call.resource);
  const holders = copies.filter(({ primitive, has }) => primitive === id && has[role]);
  const own = holders.find(
    ({ node, resource }) => node === call.node && resource === call.resource,
  );
  if (own === undefined) return null;
  for (const tie of rules.ties) {
    const { kind, dependent, dependentRole, primaries, primaryRole } = tie;
    if (kind !== "stops-before" || primaries[0] !== id || primaryRole !== role) continue;
    const isHere = isLocal(tie, rules);
    const remaining = holders.filter((one) => one !== own && (!isHere || one.node === call.node));
    if (remaining.some((one) => one.servesUntilMs[role] === Infinity)) continue;
    // A node without quorum cannot stop anything elsewhere
    const isInReach = (node: string): boolean =>
      node === call.node || (!isHere && call.orderedAtMs !== null);
    const users = known.filter(
      ({ primitive, node, has }) =>
        primitive === dependent && has[dependentRole] && isInReach(node),
    );
    const about = {
      tie,
      isLocal: isHere,
      isPrimaryOrdered: isOrdered(id, rules),
      mayPrimaryFollow: mayFollow(id, rules),
      hasPromotionFailed: own.failedTask === "promote",
      primary: rules.primitives.get(id)!,
      dependent: rules.primitives.get(dependent)!,
    };
    const user = users.find((one) => {
      const isUserBesidePrimary = copies.some(
        ({ primitive, node, has }) => primitive === id && node === one.node && has.started,
      );
      const stop = {
        ...about,
        user: one,
        isUserBesidePrimary,
        isUserPinned: isPinned(one, copies, rules),
        isUserManaged: isManaged(one, rules),
      };
      return !Object.values(EARLY_STOPS).some((applies) => applies(stop));
    });
    if (user !== undefined)
      return `order: ${describe(call)} while ${dependent} is ${dependentRole} on ${user.node}`;
  }
  return null;
}

function isOrdered(id: string, { ties }: Rules): boolean {
  return ties.some(
    (one) => one.kind === "after" && one.dependent === id && one.dependentRole === "started",
  );
}

function isStuckTwice(id: string, copies: readonly Copy[], rules: Rules): boolean {
  const active = copies.filter(({ resource, has }) => resource === id && has.started);
  return (
    !rules.primitives.get(id)!.isCloned &&
    active.length > 1 &&
    active.some((copy) => !isManaged(copy, rules))
  );
}

/** True if an unmanaged or blocked copy on the same node must stop before this one. */
function isPinned({ primitive, node }: Copy, copies: readonly Copy[], rules: Rules): boolean {
  const above = withDependents(primitive, "stops-before", rules);
  return copies
    .filter((one) => one.node === node && one.primitive !== primitive && above.has(one.primitive))
    .some(
      (one) =>
        isBlocked(one, rules.primitives.get(one.primitive)!) ||
        (one.has.started && !isManaged(one, rules)),
    );
}
