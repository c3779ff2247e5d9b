/**
 * The relations that constraints create between top-level resources, as the planner needs them.
 * Each also holds through other resources, and between the members of one group or clone.
 *
 * Three relations say whose actions may affect each other. Each implies the one before it:
 * - **linked**: by any order or colocation.
 * - **tied**: not only by an optional order of primitives or groups, with which the state of one
 *   never changes the actions that the other needs.
 * - **mandatory**: tied, and not only by a colocation with a finite score.
 *
 * Two relations say which resources share a node, so they ignore orders and negative scores:
 * - **colocated**: a colocation with the score INFINITY names both, on whichever side or set.
 * - **follows**: such colocations place the first with the second. Only this relation has a
 *   direction, so two guests on one storage are colocated, but neither follows the other.
 *
 * The interlock has its own reader of "colocated", and
 * libs/policy-engine/src/resource-state/related-resources.test.ts compares the two.
 */
import type { ResourceId } from "@quorate/core";
import { pathTo } from "../options/effective-meta.ts";
import { expandReferences, referenceResolver } from "../references.ts";
import { RESTORED_PREFIX } from "../secrets/find-secrets.ts";
import type { XmlElement } from "../types.ts";
import { INFINITY_SCORE, parseScore } from "../values.ts";
import { child } from "../xml/element.ts";
import { memoized } from "../xml/memoize.ts";
import { colocationsOf } from "./colocations.ts";
import { constraintsNamed, resourcesNamedBy } from "./constraint-parts.ts";
import { ordersOf } from "./orders.ts";

/** Gives the same resource for all top-level resources of one set. */
export type Partition = (top: ResourceId) => ResourceId;

/** The relations without a direction. Lifetimes are not evaluated. */
export interface Relations {
  readonly linked: Partition;
  readonly tied: Partition;
  readonly mandatory: Partition;
  /** Like `mandatory`, but no tie leads through a resource outside `tops`. */
  readonly mandatoryAmong: (tops: ReadonlySet<ResourceId>) => Partition;
  readonly colocated: Partition;
  /**
   * Returns the primitives and groups that mandatory orders, and colocations with the score
   * INFINITY, connect to `top`, and the clones that these name. No connection leads through
   * a clone, so a clone's stack is only itself. One stack is always the same array.
   */
  readonly stackOf: (top: ResourceId) => readonly ResourceId[];
}

export interface ResourcePair {
  readonly dependent: ResourceId;
  readonly primary: ResourceId;
}

/** An order or colocation, with the top-level resources that it names. */
interface Link {
  readonly constraint: XmlElement;
  /** Includes the ids that are not configured, which may be those of orphans. */
  readonly tops: readonly ResourceId[];
}

const SINGLE: ReadonlySet<string> = new Set(["primitive", "group"]);
const RESOURCE: ReadonlySet<string> = new Set([...SINGLE, "clone", "master", "bundle"]);

export const relationsOf: (configuration: XmlElement) => Relations = memoized((configuration) => {
  const links = linksOf(configuration);
  const strict = new Set(
    [
      ...ordersOf(configuration).filter(({ kind, isAnyOf }) => kind !== "Optional" || isAnyOf),
      ...colocationsOf(configuration).filter(({ score }) => Math.abs(score) >= INFINITY_SCORE),
    ].map(({ constraint }) => constraint),
  );
  const isLoose = ({ constraint }: Link, name: string): boolean =>
    constraint.name === name && !strict.has(constraint);
  // With `clone-min` or `restart-type`, even an optional order blocks or restarts a resource
  const tying = links.filter(
    (link) => !isLoose(link, "rsc_order") || !link.tops.every((id) => isSingle(configuration, id)),
  );
  const ties = tying.length === links.length || setsRestartType(configuration) ? links : tying;
  const bonds = ties.filter((link) => !isLoose(link, "rsc_colocation")).map(({ tops }) => tops);
  const linked = partition(links.map(({ tops }) => tops));
  return {
    linked,
    tied: ties === links ? linked : partition(ties.map(({ tops }) => tops)),
    mandatory: partition(bonds),
    mandatoryAmong: (tops) => partition(bonds.map((bond) => bond.filter((id) => tops.has(id)))),
    colocated: partition(colocatedTops(configuration, links)),
    stackOf: (top) => stacksOf(configuration)(top),
  };
});

const stacksOf: (configuration: XmlElement) => Relations["stackOf"] = memoized((configuration) => {
  const stacking = new Set(
    [
      ...ordersOf(configuration).filter(({ kind, isAnyOf }) => kind === "Mandatory" || isAnyOf),
      ...colocationsOf(configuration).filter(({ score }) => score >= INFINITY_SCORE),
    ].map(({ constraint }) => constraint),
  );
  const bonds = linksOf(configuration)
    .filter(({ constraint }) => stacking.has(constraint))
    .map(({ tops }) => ({ tops, singles: tops.filter((id) => isSingle(configuration, id)) }))
    .filter(({ singles }) => singles.length > 0);
  const setOf = partition(bonds.map(({ singles }) => singles));
  const stacks = new Map<ResourceId, readonly ResourceId[]>();
  for (const [first, own] of Map.groupBy(bonds, ({ singles }) => setOf(singles[0]!)))
    stacks.set(first, [...new Set([first, ...own.flatMap(({ tops }) => tops)])]);
  return (top) => {
    if (!stacks.has(setOf(top))) stacks.set(top, [top]);
    return stacks.get(setOf(top))!;
  };
});

/** `colocations` are those that the scheduler applies, since their lifetimes depend on the time. */
export function follows(
  configuration: XmlElement,
  { dependent, primary }: ResourcePair,
  colocations: readonly (ResourcePair & { readonly score: number })[],
): boolean {
  const byDependent = Map.groupBy(
    colocations.filter(({ score }) => score >= INFINITY_SCORE),
    (colocation) => topIdOf(configuration, colocation.dependent),
  );
  const reached = new Set([topIdOf(configuration, dependent)]);
  // The loop also visits the resources that it adds
  for (const top of reached)
    for (const colocation of byDependent.get(top) ?? [])
      reached.add(topIdOf(configuration, colocation.primary));
  return reached.has(topIdOf(configuration, primary));
}

/** True for a configured primitive or group, as opposed to a clone or a bundle. */
export function isSingle(configuration: XmlElement, top: ResourceId): boolean {
  return SINGLE.has(resourcePath(configuration, top).at(-1)?.name ?? "");
}

/** Returns the top-level resource that contains a resource or instance, or an orphan itself. */
export function topIdOf(configuration: XmlElement, id: ResourceId): ResourceId {
  const configured = id.replace(/:\d+$/, "");
  return resourcePath(configuration, configured)[0]?.attributes["id"] ?? configured;
}

/** Returns a resource and its ancestors, outermost first. Empty if it is not configured. */
function resourcePath(configuration: XmlElement, id: ResourceId): readonly XmlElement[] {
  const path = pathTo(child(configuration, "resources") ?? configuration, id) ?? [];
  return RESOURCE.has(path.at(-1)?.name ?? "") ? path : [];
}

function linksOf(configuration: XmlElement): readonly Link[] {
  const resolve = referenceResolver(configuration);
  return constraintsNamed(configuration, "rsc_order", "rsc_colocation").map((constraint) => {
    const named = resourcesNamedBy(configuration, expandReferences(constraint, resolve));
    return { constraint, tops: named.map((id) => topIdOf(configuration, id)) };
  });
}

/** As in the interlock, a set that is given by `id-ref` counts, and an orphan does not. */
function colocatedTops(configuration: XmlElement, links: readonly Link[]): readonly Link["tops"][] {
  const resolve = referenceResolver(configuration);
  return links
    .map(({ constraint }) => expandReferences(constraint, resolve))
    .filter(colocates)
    .map((constraint) =>
      resourcesNamedBy(configuration, constraint).flatMap(
        (id) => resourcePath(configuration, id)[0]?.attributes["id"] ?? [],
      ),
    );
}

/** The order of a deleted resource also stands for its group and its colocations. */
function colocates(constraint: XmlElement): boolean {
  if (constraint.name === "rsc_order")
    return constraint.attributes["id"]?.startsWith(RESTORED_PREFIX) === true;
  return [constraint, ...constraint.children].some(
    ({ attributes }) => parseScore(attributes["score"] ?? "0") >= INFINITY_SCORE,
  );
}

function setsRestartType({ attributes, children }: XmlElement): boolean {
  return (
    attributes["name"] === "restart-type" ||
    "restart-type" in attributes ||
    children.some(setsRestartType)
  );
}

/** Joins the resources of each link into one set. */
export function partition(links: readonly (readonly ResourceId[])[]): Partition {
  const sets = new Map<ResourceId, ResourceId[]>();
  for (const link of links) {
    const parts = new Set(Array.from(new Set(link), (id) => sets.get(id) ?? [id]));
    const [largest, ...others] = [...parts].sort((a, b) => b.length - a.length);
    if (largest === undefined) continue;
    sets.set(largest[0]!, largest);
    for (const id of others.flat()) {
      largest.push(id);
      sets.set(id, largest);
    }
  }
  return (top) => sets.get(top)?.[0] ?? top;
}
