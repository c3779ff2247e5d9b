/**
 * Finds the resources that constraints tie together, directly or transitively. An optional order
 * only links its resources: the state of one never changes the actions that the other needs.
 */
import {
  INFINITY_SCORE,
  type XmlElement,
  child,
  colocationsOf,
  configurationOf,
  ordersOf,
} from "@quorate/cib";
import type { ResourceId } from "@quorate/core";
import { configuredId, resourceIndex } from "@quorate/replica";
import { type Indexed, constrainedResources } from "./constrained-resources.ts";

/** Gives the same resource for all top-level resources of one set. */
type Partition = (top: ResourceId) => ResourceId;

interface Partitions {
  readonly mandatory: Partition;
  readonly tied: Partition;
  readonly linked: Partition;
  /** The top-level resources of each constraint that `mandatory` follows. */
  readonly bonds: readonly (readonly ResourceId[])[];
}

const LINKING: ReadonlySet<string> = new Set(["rsc_order", "rsc_colocation"]);
const SINGLE: ReadonlySet<string> = new Set(["primitive", "group"]);
/** By configuration section. */
const PARTITIONS = new WeakMap<XmlElement, Partitions>();

/** True for a configured primitive or group, as opposed to a clone or a bundle. */
export function isSingle(replica: Indexed, top: ResourceId): boolean {
  return SINGLE.has(resourceIndex(replica).elementOf.get(top)?.name ?? "");
}

/** Returns the top-level resource that contains `id`, or `id` itself for an orphan. */
export function topOf(replica: Indexed, id: ResourceId): ResourceId {
  const configured = configuredId(id);
  return resourceIndex(replica).topOf.get(configured) ?? configured;
}

/**
 * Returns the top-level resources that contain `ids`, and all top-level resources that are tied to
 * those by order or colocation constraints.
 */
export function tiedTo(replica: Indexed, ids: Iterable<ResourceId>): ReadonlySet<ResourceId> {
  const tops = Array.from(ids, (id) => topOf(replica, id));
  if (tops.length === 0) return new Set();
  const setOf = tiedSets(replica);
  const sets = new Set(tops.map(setOf));
  const all = [...tops, ...resourceIndex(replica).topOf.values()];
  return new Set(all.filter((top) => sets.has(setOf(top))));
}

/** Partitions the top-level resources by their ties. */
export function tiedSets(replica: Indexed): Partition {
  return partitionsOf(replica).tied;
}

/** Partitions the top-level resources by their ties, except colocations with a finite score. */
export function mandatorySets(replica: Indexed): Partition {
  return partitionsOf(replica).mandatory;
}

/** Like `mandatorySets`, but no tie leads through a resource outside `tops`. */
export function mandatorySetsAmong(replica: Indexed, tops: ReadonlySet<ResourceId>): Partition {
  return partition(partitionsOf(replica).bonds.map((bond) => bond.filter((id) => tops.has(id))));
}

/** Partitions the top-level resources by their ties and their optional orders. */
export function linkedSets(replica: Indexed): Partition {
  return partitionsOf(replica).linked;
}

/** The returned function lists the other primitives in a resource's group, or linked to it. */
export function tiedPrimitives(replica: Indexed): (id: ResourceId) => readonly ResourceId[] {
  const setOf = linkedSets(replica);
  const keyOf = (id: ResourceId): ResourceId => setOf(topOf(replica, id));
  const primitives = [...resourceIndex(replica).elementOf].flatMap(([id, { name }]) =>
    name === "primitive" ? [{ id, key: keyOf(id) }] : [],
  );
  return (resource) => {
    const [own, set] = [configuredId(resource), keyOf(resource)];
    return primitives.filter(({ id, key }) => key === set && id !== own).map(({ id }) => id);
  };
}

function partitionsOf(replica: Indexed): Partitions {
  const configuration = configurationOf(replica.cib.root);
  const known = PARTITIONS.get(configuration);
  if (known !== undefined) return known;
  const resourcesOf = constrainedResources(replica);
  const links = (child(configuration, "constraints")?.children ?? [])
    .filter(({ name }) => LINKING.has(name))
    .map((element) => ({ element, tops: resourcesOf(element).map((id) => topOf(replica, id)) }));
  const [orders, colocations] = [ordersOf(configuration), colocationsOf(configuration)];
  const strict = new Set(
    [
      ...orders.filter(({ kind, isAnyOf }) => kind !== "Optional" || isAnyOf),
      ...colocations.filter(({ score }) => Math.abs(score) >= INFINITY_SCORE),
    ].map(({ constraint }) => constraint),
  );
  const isLoose = (element: XmlElement, name: string): boolean =>
    element.name === name && !strict.has(element);
  // With `clone-min` or `restart-type`, even an optional order blocks or restarts a resource
  const ties = links.filter(
    ({ element, tops }) =>
      !isLoose(element, "rsc_order") || !tops.every((id) => isSingle(replica, id)),
  );
  const linked = partition(links.map(({ tops }) => tops));
  const isAllTied = ties.length === links.length || setsRestartType(configuration);
  const tied = isAllTied ? linked : partition(ties.map(({ tops }) => tops));
  const binding = (isAllTied ? links : ties).filter(
    ({ element }) => !isLoose(element, "rsc_colocation"),
  );
  const bonds = binding.map(({ tops }) => tops);
  const partitions = { linked, tied, mandatory: partition(bonds), bonds };
  PARTITIONS.set(configuration, partitions);
  return partitions;
}

function setsRestartType({ attributes, children }: XmlElement): boolean {
  return (
    attributes["name"] === "restart-type" ||
    "restart-type" in attributes ||
    children.some(setsRestartType)
  );
}

function partition(links: readonly (readonly ResourceId[])[]): Partition {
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
