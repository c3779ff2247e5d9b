/**
 * Finds the related resources in a replica. The relations are defined in
 * libs/cib/src/constraints/resource-relations.ts.
 */
import {
  type Partition,
  type XmlElement,
  configurationOf,
  isSingle as isSingleIn,
  relationsOf,
  topIdOf,
} from "@quorate/cib";
import type { ResourceId } from "@quorate/core";
import { formerUses } from "@quorate/interlock";
import { configuredId, resourceIndex } from "@quorate/replica";
import type { Indexed } from "./constrained-resources.ts";

/** True for a configured primitive or group, as opposed to a clone or a bundle. */
export function isSingle({ cib }: Indexed, top: ResourceId): boolean {
  return isSingleIn(configurationOf(cib.root), top);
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

export function linkedSets({ cib }: Indexed): Partition {
  return relationsOf(configurationOf(cib.root)).linked;
}

export function tiedSets({ cib }: Indexed): Partition {
  return relationsOf(configurationOf(cib.root)).tied;
}

export function mandatorySets({ cib }: Indexed): Partition {
  return relationsOf(configurationOf(cib.root)).mandatory;
}

export function mandatorySetsAmong({ cib }: Indexed, tops: ReadonlySet<ResourceId>): Partition {
  return relationsOf(configurationOf(cib.root)).mandatoryAmong(tops);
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

/**
 * True if the user is colocated with its provider, and not only ordered after it. A use that a
 * recent change has removed may have been such a one, so it counts.
 */
export function isColocatedUser(
  configuration: XmlElement,
  provider: ResourceId,
  user: ResourceId,
): boolean {
  const former = formerUses(configuration).get(provider) ?? [];
  if (former.some(({ users }) => users.includes(user))) return true;
  const setOf = relationsOf(configuration).colocated;
  return setOf(topIdOf(configuration, provider)) === setOf(topIdOf(configuration, user));
}
