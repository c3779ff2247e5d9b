/**
 * A primitive's **providers** are the primitives that are both ordered before it and colocated with
 * it, as the earlier members of its group are. It cannot run on a node without them.
 */
import type { ResourceId } from "@quorate/core";
import type { XmlElement } from "../types.ts";
import { INFINITY_SCORE, parseBoolean } from "../values.ts";
import { child, children, descendants } from "../xml/element.ts";
import { memoized } from "../xml/memoize.ts";
import { colocationsOf } from "./colocations.ts";
import { primitivesNamed } from "./constraint-parts.ts";
import { type DependencySide, dependenciesOf, ordersOf } from "./orders.ts";

/** The primitives that each primitive needs directly. */
type Needs = Map<ResourceId, ResourceId[]>;

/** Both relations also hold through other resources. A constraint with a lifetime is ignored. */
export function providersOf(configuration: XmlElement, id: ResourceId): readonly ResourceId[] {
  const { ordered, colocated } = needsOf(configuration);
  if (!ordered.has(id) || !colocated.has(id)) return [];
  const beside = reachedFrom(id, colocated);
  return [...reachedFrom(id, ordered)].filter((other) => other !== id && beside.has(other));
}

const needsOf = memoized((configuration): Record<"ordered" | "colocated", Needs> => {
  const [ordered, colocated]: [Needs, Needs] = [new Map(), new Map()];
  const idsOf = (names: readonly string[]): ResourceId[] =>
    primitivesNamed(configuration, names).map(({ id }) => id);
  const add = (needs: Needs, users: DependencySide, needed: DependencySide): void => {
    if (users.role !== "started") return;
    for (const id of idsOf(users.names))
      needs.set(id, [...(needs.get(id) ?? []), ...idsOf(needed.names)]);
  };
  const isLasting = (constraint: XmlElement): boolean => child(constraint, "lifetime") === null;
  for (const { order, ordersStarts, users, providers } of dependenciesOf(ordersOf(configuration)))
    if (ordersStarts && !order.isAnyOf && isLasting(order.constraint))
      add(ordered, users, providers);
  for (const { constraint, score, dependents, primaries } of colocationsOf(configuration)) {
    const isSameNode = (constraint.attributes["node-attribute"] ?? "#uname") === "#uname";
    if (score >= INFINITY_SCORE && isSameNode && isLasting(constraint))
      add(colocated, dependents, primaries);
  }
  for (const group of descendants(child(configuration, "resources") ?? configuration)) {
    if (group.name !== "group" || isLoose(group)) continue;
    const members = children(group, "primitive").map(({ attributes }): DependencySide => ({
      names: [attributes["id"] ?? ""],
      role: "started",
    }));
    for (const [at, member] of members.slice(1).entries())
      for (const needs of [ordered, colocated]) add(needs, member, members[at]!);
  }
  return { ordered, colocated };
});

/** True if the group may leave its members unordered, or on different nodes. */
function isLoose(group: XmlElement): boolean {
  return children(group, "meta_attributes")
    .flatMap((set) => set.children)
    .some(
      ({ attributes: { name = "", value = null } }) =>
        ["ordered", "collocated"].includes(name) && parseBoolean(value) === false,
    );
}

function reachedFrom(id: ResourceId, needs: Needs): ReadonlySet<ResourceId> {
  const reached = new Set([id]);
  // The loop also visits the primitives that it adds
  for (const one of reached) for (const needed of needs.get(one) ?? []) reached.add(needed);
  return reached;
}
