/**
 * Proves from the log that a resource is not active on a node that cannot be asked, and that no
 * command can still start it there. Source: decision "Suspects".
 *
 * The current constraints prove nothing: a start may have been sent before they were written. But
 * every command that was planned before the settled revision has its result in the history. So it
 * is enough that the history shows no copy on the node, and that this revision and all later ones
 * confine the resource to other nodes.
 */
import { type XmlElement, child, configurationOf } from "@quorate/cib";
import type { NodeName, ResourceId } from "@quorate/core";
import {
  type Replica,
  configuredId,
  historyOf,
  lastKnownCib,
  mayBeActive,
  resourceIndex,
} from "@quorate/replica";
import type { Indexed } from "./constrained-resources.ts";
import { type ExclusiveNodes, exclusiveNodes } from "./exclusive-nodes.ts";
import { tiedTo, topOf } from "./related-resources.ts";
import { queryUnsettled } from "./unsettled-configurations.ts";

const nodesSinceSettled = queryUnsettled(allowedInAny);

/** Valid until the replica applies its next entry. */
export class AbsenceProof {
  readonly #replica: Replica;
  readonly #absent = new Map<NodeName, ReadonlySet<ResourceId>>();

  constructor(replica: Replica) {
    this.#replica = replica;
  }

  /** True if neither the resource nor any that is tied to it can be active on the node. */
  covers(resource: ResourceId, node: NodeName): boolean {
    if (!this.#absent.has(node)) this.#absent.set(node, this.#absentFrom(node));
    return this.#absent.get(node)!.has(topOf(this.#replica, resource));
  }

  /** Returns the nodes on which any DC may have started each primitive since the settled revision. */
  possibleNodes(replica: Replica): ExclusiveNodes {
    return nodesSinceSettled(replica) ?? new Map();
  }

  #absentFrom(node: NodeName): ReadonlySet<ResourceId> {
    const replica = this.#replica;
    const possible = this.possibleNodes(replica);
    if (possible.size === 0 || !isCoveredByLog(replica, node)) return new Set();
    const { source, primitivesOf } = resourceIndex(replica);
    const recorded = recordedOn(replica, node);
    // Any resource may have taken the place of one that was deleted
    if (recorded.some((one) => !primitivesOf.has(idOf(one)) && !isFenceDevice(one)))
      return new Set();
    const tops = source.children.flatMap(({ attributes }) => attributes["id"] ?? []);
    const allowed = tops
      .flatMap((top) => primitivesOf.get(top) ?? [])
      .filter((id) => possible.get(id)?.has(node) !== false);
    const affected = tiedTo(replica, [...allowed, ...recorded.map(idOf)]);
    return new Set(tops.filter((top) => !affected.has(top)));
  }
}

function allowedInAny(replica: Replica, configurations: Iterable<Indexed>): ExclusiveNodes {
  let nodes = exclusiveNodes(replica);
  const { elementOf } = resourceIndex(replica);
  for (const earlier of configurations) {
    if (nodes.size === 0) break;
    const allowed = exclusiveNodes(earlier);
    // A deleted primitive may still be starting, and any other may have taken its place
    const deleted = [...resourceIndex(earlier).elementOf]
      .filter(([id, { name }]) => name === "primitive" && elementOf.get(id)?.name !== name)
      .filter(([, primitive]) => !isFenceDevice(primitive))
      .map(([id]) => allowed.get(id));
    if (deleted.includes(undefined)) return new Map();
    nodes = united(nodes, allowed, new Set(deleted.flatMap((set) => [...set!])));
  }
  return nodes;
}

/** A primitive that one side lacks may run anywhere, perhaps under an earlier name. */
function united(
  first: ExclusiveNodes,
  second: ExclusiveNodes,
  forAll: ReadonlySet<NodeName>,
): ExclusiveNodes {
  const both = [...first].filter(([id]) => second.has(id));
  return new Map(
    both.map(([id, nodes]) => [id, new Set([...nodes, ...second.get(id)!, ...forAll])]),
  );
}

/** False if the node may have done things that the log never had, or has erased. */
function isCoveredByLog({ cib, nodes, fences }: Replica, node: NodeName): boolean {
  const { bootId = null, isCutOff = false } = nodes.get(node) ?? {};
  const configured = child(configurationOf(cib.root), "nodes")?.children ?? [];
  return (
    bootId !== null &&
    !isCutOff &&
    configured.some(({ attributes }) => attributes["uname"] === node) &&
    !fences.some(
      (one) =>
        one.target === node &&
        one.bootId === bootId &&
        one.outcome === "succeeded" &&
        one.action !== "on",
    )
  );
}

/** Returns the histories of the primitives that may be active on the node, or migrated there. */
function recordedOn(replica: Replica, node: NodeName): readonly XmlElement[] {
  const states = child(lastKnownCib(replica).root, "status")?.children ?? [];
  const hasMigrated = ({ children }: XmlElement): boolean =>
    children.some(
      ({ attributes }) =>
        attributes["operation"] === "migrate_to" && attributes["migrate_target"] === node,
    );
  return states.flatMap((state) =>
    historyOf(state).filter(state.attributes["uname"] === node ? mayBeActive : hasMigrated),
  );
}

function idOf({ attributes }: XmlElement): ResourceId {
  return configuredId(attributes["id"] ?? "");
}

/** Takes a primitive or its history. A fence device holds nothing that a resource could use. */
function isFenceDevice({ attributes }: XmlElement): boolean {
  return attributes["class"] === "stonith";
}
