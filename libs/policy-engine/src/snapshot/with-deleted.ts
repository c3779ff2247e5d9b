/**
 * Puts deleted primitives back into the configuration, disabled and with their orders, until they
 * have stopped. The scheduler and the interlock then treat them like any other resource.
 * Source: docs/internals/deleted-resources.md.
 */
import {
  type Cib,
  RESTORED_PREFIX,
  type XmlElement,
  child,
  clusterValue,
  configurationOf,
  makeElement,
  readTags,
  withAttribute,
  withChildren,
  withSection,
} from "@quorate/cib";
import type { NodeName, ResourceId } from "@quorate/core";
import { type DeletedPrimitive, type Replica, resourceIndex } from "@quorate/replica";
import {
  type DeletionState,
  holdersOf,
  inheritedLinks,
  isStopping,
  successorLinks,
} from "./deleted-holders.ts";
import { type OrderPair, deletedPairs, isNeed, orderConstraints } from "./remembered-orders.ts";
import { withRestored } from "./restored-resources.ts";

const NAMING: ReadonlySet<string> = new Set(["id", "rsc", "with-rsc", "first", "then", "template"]);

interface Restoration {
  readonly source: XmlElement;
  readonly progress: string;
  readonly configuration: XmlElement;
}

/** Readers cache their work by configuration section, so an equal one must be the same object. */
const LATEST = new WeakMap<DeletionState["deletions"], Restoration>();

export function withDeleted(cib: Cib, replica: DeletionState): Cib {
  if (replica.deletions.length === 0 || !clusterValue(cib, "stop-orphan-resources")) return cib;
  const [source, progress] = [configurationOf(cib.root), deletionProgress(replica)];
  let known = LATEST.get(replica.deletions);
  if (known?.source !== source || known.progress !== progress) {
    known = { source, progress, configuration: restore(cib, replica) };
    LATEST.set(replica.deletions, known);
  }
  return withConfiguration(cib, known.configuration);
}

/** Returns a read-only view of the replica, for queries about the resources of a graph. */
export function asScheduled(replica: Replica): Replica {
  const cib = withDeleted(replica.cib, replica);
  return cib === replica.cib ? replica : { ...replica, cib };
}

/** Returns a text that changes whenever the status changes the result of `withDeleted`. */
function deletionProgress(replica: DeletionState): string {
  return replica.deletions
    .flatMap(({ primitives }) => primitives)
    .map((one) => [one.id, isStopping(replica, one), ...nodesOf(replica, one)].join(" "))
    .join("\n");
}

function restore(cib: Cib, replica: DeletionState): XmlElement {
  const deletions = replica.deletions.toReversed();
  const primitives = deletions.flatMap((one) => one.primitives);
  const deleted = new Set(primitives.map(({ id }) => id));
  const configuration = withIdsFreed(cib, deleted);
  const { source, elementOf } = resourceIndex({
    cib: withConfiguration(cib, configuration),
    index: null,
  });
  const pairs = deletedPairs(
    deletions.flatMap((one) => [
      ...one.links,
      ...successorLinks(replica, one),
      ...inheritedLinks(replica, one),
    ]),
    (id) => {
      if (deleted.has(id)) return "deleted";
      return elementOf.get(id)?.name === "primitive" ? "configured" : "gone";
    },
  );
  const spared = new Set(
    deletions.flatMap((one) => (one.sparesUsers ? one.primitives.map(({ id }) => id) : [])),
  );
  const staying = stayingPrimitives(replica, pairs);
  const binding = new Set([...deleted].filter((id) => !staying.has(id) && !spared.has(id)));
  const isLoose = (pair: OrderPair): boolean =>
    isNeed(pair) && !deleted.has(pair.user.id) && !binding.has(pair.provider.id);
  const loosened = pairs.map((one): OrderPair =>
    isLoose(one) ? { ...one, kind: "optional" } : one,
  );
  // An optional order protects no user, so the prediction that its provider stays is made true
  const unmanaged = new Set(
    pairs
      .filter(isLoose)
      .map(({ provider }) => provider.id)
      .filter((id) => !spared.has(id)),
  );
  const resources = withRestored(source, primitives, { binding, unmanaged, pairs });
  const restored = withConfiguration(cib, withSection(configuration, resources));
  const { topOf } = resourceIndex({ cib: restored, index: null });
  const bans = [...Map.groupBy(primitives, ({ id }) => topOf.get(id)!)]
    .filter(([top]) => !elementOf.has(top))
    .map(([top, members]) =>
      probeBan(top, new Set(members.flatMap((one) => nodesOf(replica, one)))),
    );
  const orders = orderConstraints(loosened, restored).map((order, at) =>
    withAttribute(order, "id", `${RESTORED_PREFIX}${at}`),
  );
  const constraints = [
    ...(child(configuration, "constraints")?.children ?? []),
    ...orders,
    ...bans,
  ];
  return withSection(configurationOf(restored.root), makeElement("constraints", {}, constraints));
}

/**
 * Returns the primitives that cannot stop now, also because a deleted user cannot. They must keep
 * no remaining user down.
 */
function stayingPrimitives(
  replica: DeletionState,
  pairs: readonly OrderPair[],
): ReadonlySet<ResourceId> {
  const all = replica.deletions.flatMap(({ primitives }) => primitives);
  const staying = new Set(all.filter((one) => !isStopping(replica, one)).map(({ id }) => id));
  const byUser = Map.groupBy(pairs.filter(isNeed), ({ user }) => user.id);
  for (const id of staying)
    for (const { provider } of byUser.get(id) ?? []) staying.add(provider.id);
  return staying;
}

/** The constraints that kept probes away from unsuitable nodes were deleted too. */
function probeBan(resource: ResourceId, except: ReadonlySet<NodeName>): XmlElement {
  const id = `${RESTORED_PREFIX}${resource}-ban`;
  const expressions = [...except].map((value, at) =>
    makeElement("expression", { id: `${id}-${at}`, attribute: "#uname", operation: "ne", value }),
  );
  const rule = makeElement("rule", { id: `${id}-rule`, score: "-INFINITY" }, expressions);
  return makeElement("rsc_location", { id, rsc: resource, "resource-discovery": "never" }, [rule]);
}

/** Renames each group, clone, template or tag that has taken the id of a deleted primitive. */
function withIdsFreed(cib: Cib, deleted: ReadonlySet<ResourceId>): XmlElement {
  const configuration = configurationOf(cib.root);
  const { source, elementOf } = resourceIndex({ cib, index: null });
  const topIds = source.children.map(({ attributes }) => attributes["id"] ?? "");
  const ids = [...elementOf.keys(), ...topIds, ...readTags(cib.root).keys()];
  const taken = new Set(ids.filter((id) => deleted.has(id)));
  const rename = (element: XmlElement): XmlElement => {
    if (element.name === "nodes") return element;
    const attributes = Object.entries(element.attributes).map(
      ([name, value]) =>
        [name, NAMING.has(name) && taken.has(value) ? `quorate-new-${value}` : value] as const,
    );
    const renamed = makeElement(element.name, Object.fromEntries(attributes));
    return withChildren(renamed, element.children.map(rename));
  };
  return taken.size === 0 ? configuration : rename(configuration);
}

function nodesOf(replica: DeletionState, primitive: DeletedPrimitive): readonly NodeName[] {
  return holdersOf(replica, primitive).map(({ node }) => node);
}

function withConfiguration(cib: Cib, configuration: XmlElement): Cib {
  return { ...cib, root: withSection(cib.root, configuration) };
}
