/**
 * Reads colocation constraints into the `thisWith` and `withThis` lists of each resource (see
 * libs/scheduler/rules/2-assignment.md D1 to D3).
 */
import type { XmlElement } from "@quorate/cib";
import { parseBoolean, parseScore } from "@quorate/cib";
import type { Cluster } from "../model/cluster.ts";
import { compareBytes } from "../model/node.ts";
import type { Colocation, Resource } from "../model/working-types.ts";
import { parseRole } from "../model/role.ts";
import type { Role } from "../types.ts";
import { orderAntiColocated } from "./anti-colocation.ts";
import { expandReference, findConstrained, readSetsOf } from "./constrained-resources.ts";
import type { ResourceSet } from "./constrained-resources.ts";
import { lifetimePasses } from "./location.ts";

const KIND_RANK: Readonly<Record<Resource["kind"], number>> = {
  bundle: 3,
  clone: 2,
  group: 1,
  primitive: 0,
};

/**
 * Compares two resources to sort a list of colocations. Returns a negative number if `a` comes
 * before `b`.
 */
function compareImportance(a: Resource, b: Resource): number {
  return (
    b.settings.priority - a.settings.priority ||
    KIND_RANK[b.kind] - KIND_RANK[a.kind] ||
    Number(b.clone?.promotable ?? false) - Number(a.clone?.promotable ?? false) ||
    compareBytes(a.id, b.id)
  );
}

export type ColocationSide = "thisWith" | "withThis";

/** Inserts a colocation in sorted order, before any entries that compare as equal. */
export function insertColocation(
  list: Colocation[],
  colocation: Colocation,
  side: ColocationSide,
): void {
  const otherOf = (one: Colocation): Resource =>
    side === "thisWith" ? one.primary : one.dependent;
  // A binary search, because hundreds of resources may depend on one clone.
  let low = 0;
  for (let high = list.length; low < high;) {
    const middle = (low + high) >> 1;
    if (compareImportance(otherOf(colocation), otherOf(list[middle]!)) <= 0) high = middle;
    else low = middle + 1;
  }
  list.splice(low, 0, colocation);
}

export function addColocation(cluster: Cluster, colocation: Colocation): void {
  if (colocation.score === 0) return;
  insertColocation(colocation.dependent.thisWith, colocation, "thisWith");
  insertColocation(colocation.primary.withThis, colocation, "withThis");
  orderAntiColocated(cluster, colocation);
}

export function readColocation(cluster: Cluster, element: XmlElement): void {
  if (!lifetimePasses(cluster, element)) return;
  // A missing score counts as 0, so the constraint has no effect.
  const score = parseScore(element.attributes["score"] ?? "0");
  const sets = readSetsOf(cluster, element);
  if (sets.length > 0) {
    readColocationSets(cluster, element, sets, score);
    return;
  }
  const { id = "", rsc = "", "with-rsc": withRsc = "" } = element.attributes;
  const dependents = expandReference(cluster, rsc),
    primaries = expandReference(cluster, withRsc);
  if (dependents.several && primaries.several) {
    cluster.warnings.push(
      `Colocation constraint ${id}: both sides name several resources; the constraint is ignored`,
    );
    return;
  }
  // If either side is a tag or template, the constraint is treated as a colocation between resource
  // sets, and such colocations ignore `node-attribute`.
  const attribute =
    dependents.several || primaries.several
      ? "#uname"
      : (element.attributes["node-attribute"] ?? "#uname");
  for (const dependentId of dependents.ids) {
    for (const primaryId of primaries.ids) {
      const dependent = findConstrained(cluster, dependentId),
        primary = findConstrained(cluster, primaryId);
      if (dependent === null || primary === null) continue;
      addColocation(cluster, {
        id,
        score,
        dependent,
        primary,
        attribute,
        influence: influenceOf(element, dependent),
        explicit: true,
        dependentRole: roleOf(element.attributes["rsc-role"]),
        primaryRole: roleOf(element.attributes["with-rsc-role"]),
      });
    }
  }
}

function influenceOf(element: XmlElement, dependent: Resource): boolean {
  return parseBoolean(element.attributes["influence"] ?? null) ?? dependent.settings.critical;
}

function roleOf(text: string | undefined): Role {
  const role = text === undefined ? null : parseRole(text);
  return role === null || role === "Started" ? "Unknown" : role;
}

function readColocationSets(
  cluster: Cluster,
  element: XmlElement,
  sets: readonly ResourceSet[],
  score: number,
): void {
  const link = (
    dependent: Resource,
    primary: Resource,
    options: { readonly id: string; readonly score: number; readonly roles: readonly [Role, Role] },
  ): void =>
    addColocation(cluster, {
      id: options.id,
      score: options.score,
      dependent,
      primary,
      attribute: "#uname",
      influence: influenceOf(element, dependent),
      explicit: true,
      dependentRole: options.roles[0],
      primaryRole: options.roles[1],
    });
  let previous: ResourceSet | null = null;
  for (const set of sets) {
    colocateWithin(set, score, link);
    if (previous !== null) {
      const dependents = isSequential(previous)
        ? previous.resources.slice(0, 1)
        : previous.resources;
      const primaries = isSequential(set) ? set.resources.slice(-1) : set.resources;
      const roles = [setRole(previous), setRole(set)] as const;
      for (const dependent of dependents)
        for (const primary of primaries)
          link(dependent, primary, { id: element.attributes["id"] ?? "", score, roles });
    }
    previous = set;
  }
}

type Link = (
  dependent: Resource,
  primary: Resource,
  options: { readonly id: string; readonly score: number; readonly roles: readonly [Role, Role] },
) => void;

function colocateWithin(set: ResourceSet, constraintScore: number, link: Link): void {
  if (!isSequential(set)) return;
  const own = set.element.attributes["score"];
  const score = own === undefined ? constraintScore : parseScore(own);
  const options = { id: set.id, score, roles: [setRole(set), setRole(set)] as const };
  const ordering = set.element.attributes["ordering"] ?? "group";
  set.resources.forEach((resource, position) => {
    if (score < 0) {
      for (const earlier of set.resources.slice(0, position)) link(resource, earlier, options);
      return;
    }
    const previous = set.resources[position - 1];
    if (previous === undefined) return;
    if (ordering === "group") link(resource, previous, options);
    else link(previous, resource, options);
  });
}

function isSequential(set: ResourceSet): boolean {
  return parseBoolean(set.sequential) ?? true;
}

function setRole(set: ResourceSet): Role {
  return set.role === null || set.role === "Started" ? "Unknown" : set.role;
}
