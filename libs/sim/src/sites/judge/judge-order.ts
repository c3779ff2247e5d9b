/** Judges the order of starts, and that of stops on different nodes, under one configuration. */
import { type Call, describe, primitiveOf } from "./call.ts";
import { type Copy, ENDS, GAINS, reaches } from "./copies.ts";
import { type Situation, isManaged, isPinned } from "./judge-harm.ts";
import { EARLY_STARTS, EARLY_STOPS, mayFollow } from "./pacemaker-exceptions.ts";
import { type Role, type Rules, type Tie, withDependents } from "./rules.ts";

/** Returns the objection to the call, or null. */
export function judgeOrder(call: Call, situation: Situation): string | null {
  const [gained, ended] = [GAINS[call.task], ENDS[call.task]];
  if (gained !== undefined) return tooEarly(call, gained, situation);
  // A node without quorum cannot stop anything elsewhere
  if (ended === undefined || call.orderedAtMs === null) return null;
  return neededElsewhere(call, ended, situation);
}

/** True if the order's two resources must also share a node. */
function isLocal(order: Tie, { ties }: Rules): boolean {
  return ties.some(
    ({ kind, dependent, dependentRole, primaries, primaryRole }) =>
      kind === "with" &&
      dependent === order.dependent &&
      dependentRole === order.dependentRole &&
      primaryRole === order.primaryRole &&
      primaries.join() === order.primaries.join(),
  );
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

function neededElsewhere(call: Call, role: Role, situation: Situation): string | null {
  const { rules, copies, known } = situation;
  const id = primitiveOf(call.resource);
  const holders = copies.filter(({ primitive, has }) => primitive === id && has[role]);
  const own = holders.find(
    ({ node, resource }) => node === call.node && resource === call.resource,
  );
  if (own === undefined || !reaches(call, own)) return null;
  for (const tie of rules.ties) {
    const { kind, dependent, dependentRole, primaries, primaryRole } = tie;
    if (kind !== "stops-before" || primaries[0] !== id || primaryRole !== role) continue;
    if (tie.isAnyOf === true || tie.untiedAtMs !== undefined || isLocal(tie, rules)) continue;
    if (holders.some((one) => one !== own && one.servesUntilMs[role] === Infinity)) continue;
    const users = known.filter(
      ({ primitive, node, has }) =>
        primitive === dependent && has[dependentRole] && node !== call.node,
    );
    const about = {
      tie,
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
        isUserBesidePrimary,
        isUserPinned: isPinned(one, situation) || isHeldByUnconfirmed(one, situation),
      };
      return !Object.values(EARLY_STOPS).some((applies) => applies(stop));
    });
    if (user !== undefined)
      return `order: ${describe(call)} while ${dependent} is ${dependentRole} on ${user.node}`;
  }
  return null;
}

function isHeldByUnconfirmed({ primitive, node }: Copy, { copies, rules }: Situation): boolean {
  const above = withDependents(primitive, "stops-before", rules);
  return copies.some((one) => one.node === node && above.has(one.primitive) && one.isUnconfirmed);
}

function isStuckTwice(id: string, copies: readonly Copy[], rules: Rules): boolean {
  const active = copies.filter(({ resource, has }) => resource === id && has.started);
  return (
    !rules.primitives.get(id)!.isCloned &&
    active.length > 1 &&
    active.some((copy) => !isManaged(copy, rules) || copy.isStranded)
  );
}
