/** Turns the remembered links of deleted primitives into order constraints for the scheduler. */
import { type Cib, type XmlElement, effectiveMeta, makeElement, parseBoolean } from "@quorate/cib";
import type { ResourceId } from "@quorate/core";
import { type LinkEnd, type OrderLink, orderLinks, resourceIndex } from "@quorate/replica";

interface End {
  readonly id: ResourceId;
  readonly role: LinkEnd["role"];
}

export interface OrderPair {
  readonly kind: OrderLink["kind"];
  readonly provider: End;
  readonly user: End;
}

/** A primitive is `gone` if it is deleted and has stopped. */
type PresenceOf = (id: ResourceId) => "configured" | "deleted" | "gone";

const RAISE = { started: "start", promoted: "promote" } as const;
const LOWER = { started: "stop", promoted: "demote" } as const;

/**
 * Pairs each deleted primitive with its providers and users. A link continues through a primitive
 * that is gone, and along a group, whose remaining members may have been separated since.
 */
export function deletedPairs(links: readonly OrderLink[], presenceOf: PresenceOf): OrderPair[] {
  const direct = links.flatMap(pairsOf);
  const follow = (near: "provider" | "user", far: "provider" | "user"): OrderPair[] => {
    const from = Map.groupBy(direct, (pair) => pair[near].id);
    const found = new Map(
      direct
        .filter((one) => presenceOf(one[near].id) === "deleted")
        .map((one) => [keyOf(one), one]),
    );
    // The loop also visits the pairs that it adds
    for (const pair of found.values()) {
      const presence = presenceOf(pair[far].id);
      if (presence === "deleted" || !isNeed(pair)) continue;
      for (const next of from.get(pair[far].id) ?? []) {
        const continues = presence === "gone" ? isNeed(next) : next.kind === "group";
        const longer = { ...pair, [far]: next[far] };
        if (continues) found.set(keyOf(longer), longer);
      }
    }
    return [...found.values()].filter((pair) => presenceOf(pair[far].id) !== "gone");
  };
  return [...follow("user", "provider"), ...follow("provider", "user")];
}

/** True if the user cannot run without the provider. */
export function isNeed({ kind }: OrderPair): boolean {
  return kind === "group" || kind === "mandatory";
}

/**
 * Returns the constraints, without ids. `cib` contains the deleted primitives again. A pair is
 * dropped if it contradicts the orders of `cib` or an earlier pair.
 */
export function orderConstraints(pairs: readonly OrderPair[], cib: Cib): readonly XmlElement[] {
  if (pairs.length === 0) return [];
  const { topOf, elementOf } = resourceIndex({ cib, index: null });
  // A constraint can name a member of a group, but not of a clone
  const named = ({ id, role }: End): End => {
    const top = topOf.get(id)!;
    return { id: elementOf.get(top)?.name === "group" ? id : top, role };
  };
  const distinct = (all: readonly OrderPair[]): readonly OrderPair[] => {
    const between = all
      .map(({ kind, provider, user }) => ({ kind, provider: named(provider), user: named(user) }))
      .filter(({ provider, user }) => provider.id !== user.id);
    return [...new Map(between.map((pair) => [keyOf(pair), pair])).values()];
  };
  // The scheduler stops the dependents of a group only for an order that names the group
  const widened = (pair: OrderPair): OrderPair => {
    const top = topOf.get(pair.user.id) ?? pair.user.id;
    const first = elementOf.get(top)?.children.find(({ name }) => name === "primitive");
    const isOrdered = parseBoolean(effectiveMeta(cib, top, "ordered")) !== false;
    const isWhole = first?.attributes["id"] === pair.user.id && topOf.get(pair.provider.id) !== top;
    return isWhole && isOrdered && isNeed(pair)
      ? { ...pair, user: { ...pair.user, id: top } }
      : pair;
  };
  const current = orderLinks(cib).filter(({ kind }) => kind !== "handover");
  const accepted = new Map(
    Map.groupBy(distinct(current.flatMap(pairsOf)), (one) => one.provider.id),
  );
  const constraints: XmlElement[] = [];
  for (const pair of distinct(pairs)) {
    if (pair.kind !== "handover") {
      if (closesCycle(pair, accepted)) continue;
      accepted.set(pair.provider.id, [...(accepted.get(pair.provider.id) ?? []), pair]);
    }
    constraints.push(constraintOf(widened(pair)));
  }
  return constraints;
}

function closesCycle(
  pair: OrderPair,
  byProvider: ReadonlyMap<ResourceId, readonly OrderPair[]>,
): boolean {
  // A resource is promoted only after its start
  const leadsTo = ({ user }: OrderPair, { provider }: OrderPair): boolean =>
    user.id === provider.id && (user.role === "started" || provider.role === "promoted");
  const reached = new Set([pair]);
  for (const last of reached) {
    if (leadsTo(last, pair)) return true;
    for (const next of byProvider.get(last.user.id) ?? [])
      if (leadsTo(last, next)) reached.add(next);
  }
  return false;
}

function constraintOf({ kind, provider, user }: OrderPair): XmlElement {
  const isOneWay = kind === "stops" || kind === "handover";
  const [first, next] = isOneWay ? [user, provider] : [provider, user];
  const attributes = [
    ["first", first.id],
    ["first-action", (isOneWay ? LOWER : RAISE)[first.role]],
    ["then", next.id],
    ["then-action", (kind === "stops" ? LOWER : RAISE)[next.role]],
    ["kind", ["optional", "any", "handover"].includes(kind) ? "Optional" : "Mandatory"],
    ["symmetrical", String(!isOneWay)],
  ] as const;
  return makeElement("rsc_order", Object.fromEntries(attributes));
}

function pairsOf({ kind, providers, users }: OrderLink): readonly OrderPair[] {
  return providers.ids.flatMap((provider) =>
    users.ids.map((user) => ({
      kind,
      provider: { id: provider, role: providers.role },
      user: { id: user, role: users.role },
    })),
  );
}

function keyOf({ kind, provider, user }: OrderPair): string {
  return `${kind} ${provider.id} ${provider.role} ${user.id} ${user.role}`;
}
