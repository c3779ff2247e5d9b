/**
 * Decides whether anything entitles the cluster to keep a service down that the bare scheduler
 * would run: a rule of the interlock, or a doubt that only a proof or an administrator can end.
 */
import { type Call, originalName, primitiveOf } from "./call.ts";
import type { Copy } from "./copies.ts";
import { type Situation, isBlocked, isManaged, isPinned } from "./judge-harm.ts";
import { type Role, type Rules, type Tie, withDependents } from "./rules.ts";
import type { Service } from "./wanted-services.ts";

type Scene = Pick<Situation, "rules" | "copies">;

/** True if nothing keeps the service from gaining its role on the node. */
export function isFreeToRun(service: Service, node: string, scene: Scene): boolean {
  const { rules, copies } = scene;
  const own = copies.filter((one) => originalName(one.primitive) === originalName(service.id));
  // Any resource may be the new name of a deleted one
  const awaitsDeletion = copies.some(
    (one) => !rules.primitives.has(one.primitive) && isPresent(one),
  );
  if (awaitsDeletion || rules.primitives.get(service.id)!.isMistyped) return false;
  if (own.some((one) => isInDoubt(one) || (one.failedTask !== null && !mayRecover(one, scene))))
    return false;
  const hasInstance = own.some((one) => one.node === node && serves(one, "started"));
  if (service.role === "promoted" && !hasInstance) return false;
  return rules.ties.every((tie) => allows(tie, { ...service, node }, scene));
}

/** Returns an objection to the fencing that this failed stop would cause, or null. */
export function stopsBesideUser(call: Call, situation: Situation): string | null {
  const copy = situation.copies.find(
    (one) => one.node === call.node && one.resource === call.resource,
  );
  if (call.task !== "stop" || !copy?.crashedAs || situation.cannotWait) return null;
  const ties = situation.rules.ties.filter(
    ({ kind, primaries, primaryRole, isAnyOf }) =>
      kind === "stops-before" &&
      isAnyOf !== true &&
      primaries.includes(copy.primitive) &&
      ["started", copy.crashedAs].includes(primaryRole),
  );
  const user = lastingUsers(copy, situation).find(({ primitive, has }) =>
    ties.some(({ dependent, dependentRole }) => dependent === primitive && has[dependentRole]),
  );
  return user === undefined ? null : `beside ${user.resource}, which cannot be stopped`;
}

function mayRecover(copy: Copy, scene: Scene): boolean {
  const { rules } = scene;
  if (isBlocked(copy, rules) || !isManaged(copy, rules)) return false;
  const tied = tiedTo(copy.primitive, rules);
  return lastingUsers(copy, scene).every(
    (user) => copy.crashedAs !== null && !tied.has(user.primitive),
  );
}

/** Returns the users on the copy's node that the cluster cannot stop. */
function lastingUsers({ primitive, node }: Copy, scene: Scene): readonly Copy[] {
  const { rules, copies } = scene;
  const local = copies.filter((one) => one.node === node && isPresent(one));
  const ties = rules.ties.filter(
    ({ kind, primaries }) => kind === "stops-before" && primaries.includes(primitive),
  );
  const isBelowDoubt = (user: Copy): boolean => {
    const above = withDependents(user.primitive, "stops-before", rules);
    return local.some(
      (one) => above.has(one.primitive) && (isInDoubt(one) || !isManaged(one, rules)),
    );
  };
  return local
    .filter((user) => ties.some(({ dependent }) => dependent === user.primitive))
    .filter((user) => isPinned(user, scene) || isBelowDoubt(user));
}

function allows(tie: Tie, gain: Service & { readonly node: string }, scene: Scene): boolean {
  const { kind, dependent, dependentRole, primaries, primaryRole } = tie;
  const { rules, copies } = scene;
  const local = copies.filter(({ node }) => node === gain.node);
  if (kind === "apart") {
    const others =
      dependent === gain.id ? primaries : primaries.includes(gain.id) ? [dependent] : [];
    return !local.some((one) => others.includes(one.primitive) && isPresent(one));
  }
  if (dependent !== gain.id || (dependentRole === "promoted" && gain.role !== "promoted"))
    return true;
  const tops = primaries.map((id) => rules.primitives.get(id)?.path[0]);
  const isOfProvider = (one: Copy): boolean =>
    tops.includes(rules.primitives.get(one.primitive)?.path[0]);
  const isFaulty = (one: Copy): boolean => isInDoubt(one) || one.failedTask !== null;
  if (local.some((one) => one.primitive !== gain.id && isOfProvider(one) && isFaulty(one)))
    return false;
  const { isInterleaved } = rules.primitives.get(dependent)!;
  const isLocal =
    kind === "with" || (isInterleaved && rules.primitives.get(primaries[0]!)?.isCloned);
  return (isLocal === true ? local : copies).some(
    (one) => primaries.includes(one.primitive) && serves(one, primaryRole),
  );
}

/** Returns the primitives that groups, clones and mandatory colocations join to this one. */
function tiedTo(id: string, { primitives, ties }: Rules): ReadonlySet<string> {
  const found = new Set([primitiveOf(id)]);
  // The loop also visits the ids that it adds
  for (const one of found) {
    const top = primitives.get(one)?.path[0];
    for (const other of primitives.values()) if (other.path[0] === top) found.add(other.id);
    for (const { kind, dependent, primaries, untiedAtMs } of ties) {
      const ids = [dependent, ...primaries];
      if ((kind === "with" || untiedAtMs !== undefined) && ids.includes(one))
        for (const other of ids) found.add(other);
    }
  }
  return found;
}

function serves(copy: Copy, role: Role): boolean {
  return copy.has[role] && copy.failedTask === null && !isInDoubt(copy) && !copy.isStray;
}

function isPresent({ has, failedTask }: Copy): boolean {
  return has.started || has.promoted || failedTask !== null;
}

function isInDoubt(copy: Copy): boolean {
  return isPresent(copy) && (copy.isUnconfirmed || copy.isStranded || copy.hasFailedProbe);
}
