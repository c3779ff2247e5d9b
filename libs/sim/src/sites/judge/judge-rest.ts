/** Judges the final state of a site, in which all nodes are online and everything is managed. */
import { type Copy, ROLES } from "./copies.ts";
import { isPromotionBlocked, lacksPrimaryRole } from "./pacemaker-exceptions.ts";
import type { Primitive, Rules, Tie } from "./rules.ts";

/** A monitor may be late by its own duration, and by those of the resource's other monitors. */
const MONITOR_SLACK_MS = 4_000;

/** An action that the interlock refuses, and the copies that it gives as the reason. */
export interface Refused {
  readonly task: string;
  readonly resource: string;
  readonly node: string;
  readonly holders: readonly { readonly resource: string; readonly node: string }[];
}

/** A false refusal is an outage. Returns an objection unless each holder really is in the way. */
export function judgeRefusal(
  refused: Refused,
  active: readonly Copy[],
  isHarmful: boolean,
): readonly string[] {
  const what = `unexplained refusal: ${refused.task} of ${refused.resource} on ${refused.node}`;
  const absent = refused.holders.find(
    ({ resource, node }) => !active.some((one) => one.resource === resource && one.node === node),
  );
  if (absent !== undefined) return [`${what}, but ${absent.resource} is not on ${absent.node}`];
  return isHarmful ? [] : [`${what} would break no rule`];
}

/** Returns the objections to the state. `active` has the copies that run. */
export function judgeRest(rules: Rules, active: readonly Copy[], nowMs: number): readonly string[] {
  const restricted = restrictedPrimitives(rules, active);
  const free = [...rules.primitives.values()].filter(({ id }) => !restricted.has(id));
  return [
    ...active.flatMap((copy) => surplus(copy, rules, active)),
    ...rules.ties
      .filter((tie) => !lacksPrimaryRole(tie, rules))
      .flatMap((tie) => brokenColocation(tie, active)),
    ...free.flatMap((primitive) => missingRoles(primitive, active)),
    ...active
      .filter((copy) => !isPromotionBlocked(copy, rules, active))
      .flatMap((copy) => missingMonitors(copy, rules, nowMs)),
  ];
}

function surplus(copy: Copy, rules: Rules, active: readonly Copy[]): readonly string[] {
  const primitive = rules.primitives.get(copy.primitive);
  // Nothing probes a resource that was deleted
  if (primitive === undefined)
    return copy.isStray ? [] : [`${copy.resource} was deleted, and runs on ${copy.node}`];
  if ([...copy.places].some((place) => place !== primitive.place))
    return [`${copy.resource} runs on ${copy.node} under a path that is not configured`];
  return ROLES.flatMap((role) => {
    const holders = active.filter(({ resource, has }) => resource === copy.resource && has[role]);
    if (holders.length <= primitive.most[role]) return [];
    return `one too many: ${copy.resource} is ${role} on ${holders.map(({ node }) => node).join(", ")}`;
  });
}

function brokenColocation(tie: Tie, active: readonly Copy[]): readonly string[] {
  const { kind, dependent, dependentRole, primaries, primaryRole } = tie;
  if (kind !== "with" && kind !== "apart") return [];
  const hosts = active
    .filter(({ primitive, has }) => primaries.includes(primitive) && has[primaryRole])
    .map(({ node }) => node);
  const how = `${kind === "with" ? "without" : "beside"} ${primaries.join()}`;
  return active
    .filter(({ primitive, has }) => primitive === dependent && has[dependentRole])
    .filter(({ node }) => hosts.includes(node) !== (kind === "with"))
    .map(({ node }) => `colocation: ${dependent} is ${dependentRole} on ${node} ${how}`);
}

function missingRoles({ id, most }: Primitive, active: readonly Copy[]): readonly string[] {
  return ROLES.filter((role) => most[role] > 0)
    .filter((role) => !active.some(({ primitive, has }) => primitive === id && has[role]))
    .map((role) => `${id} is ${role} nowhere`);
}

function missingMonitors(copy: Copy, rules: Rules, nowMs: number): readonly string[] {
  const { primitive, resource, node, has, monitoredAtMs } = copy;
  const isLate = (intervalMs: number): boolean =>
    nowMs - (monitoredAtMs.get(intervalMs) ?? -Infinity) > intervalMs + MONITOR_SLACK_MS;
  return (rules.primitives.get(primitive)?.monitors ?? [])
    .filter(({ role, intervalMs }) => (role === "promoted") === has.promoted && isLate(intervalMs))
    .map(({ intervalMs }) => `${resource} on ${node} lacks its monitor of ${intervalMs} ms`);
}

/** Returns the primitives that the configuration may keep down. Only a scheduler could say more. */
function restrictedPrimitives(rules: Rules, active: readonly Copy[]): ReadonlySet<string> {
  const { primitives, ties, banned } = rules;
  const restricted = new Set(banned);
  for (const { id, isHeldDown } of primitives.values()) if (isHeldDown) restricted.add(id);
  for (const { kind, dependent, dependentRole, primaries, primaryRole } of ties) {
    const lacksRole = primaries.some((id) => primitives.get(id)!.most[primaryRole] === 0);
    const mayLackInstance =
      dependentRole === "promoted" && primitives.get(dependent)!.most.started < Infinity;
    if (kind === "apart" || lacksRole || mayLackInstance) restricted.add(dependent);
  }
  // The loop also visits the ids that it adds
  for (const id of restricted)
    for (const { dependent, primaries } of ties)
      if (dependent === id || primaries.includes(id))
        for (const tied of [dependent, ...primaries]) restricted.add(tied);
  const unpaired = new Set(
    [...primitives.values()].flatMap((one) =>
      hasScatteredPartners(one, rules, active) ? one.id : [],
    ),
  );
  for (const id of unpaired)
    for (const { dependent, primaries } of ties)
      if (primaries.includes(id)) unpaired.add(dependent);
  return new Set([...restricted, ...unpaired]);
}

/**
 * An interleaved instance needs all its partners on its own node, and an order does not bring them
 * together. True if they all run, but share no node. The judge of outages still demands the alarm.
 */
function hasScatteredPartners(
  { id, isInterleaved }: Primitive,
  { primitives, ties }: Rules,
  active: readonly Copy[],
): boolean {
  if (!isInterleaved) return false;
  const own = ties.filter((tie) => tie.dependent === id && tie.dependentRole === "started");
  const partners = own.filter(
    ({ kind, primaries, isAnyOf }) =>
      kind === "after" && isAnyOf !== true && primitives.get(primaries[0]!)!.isCloned,
  );
  if (partners.length === 0) return false;
  const hosts = [...partners, ...own.filter(({ kind }) => kind === "with")].map((tie) =>
    active
      .filter(({ primitive, has }) => tie.primaries.includes(primitive) && has[tie.primaryRole])
      .map(({ node }) => node),
  );
  return (
    hosts.every((nodes) => nodes.length > 0) &&
    !hosts[0]!.some((node) => hosts.every((nodes) => nodes.includes(node)))
  );
}
