/**
 * Says from the holder ledger which resources need not wait for a node that cannot be asked.
 * Source: decision "Suspects".
 */
import { configurationOf } from "@quorate/cib";
import type { NodeName, ResourceId } from "@quorate/core";
import { leavesOrphansRunning } from "@quorate/interlock";
import { type Holder, type Replica, configuredId, resourceIndex } from "@quorate/replica";
import type { Indexed } from "./constrained-resources.ts";
import { exclusiveNodes } from "./exclusive-nodes.ts";
import { tiedTo, topOf } from "./related-resources.ts";

type ResourceTest = (resource: ResourceId) => boolean;

/**
 * Returns the resources that the node may be changing unknown to the scheduler: those with an
 * operation that has no result. Any resource may have taken the place of a deleted one.
 */
export function unseenOn(
  replica: Pick<Replica, "cib" | "index" | "ledger">,
  node: NodeName,
  holders: readonly Holder[],
): readonly ResourceId[] | "any" {
  const local = holders.filter((one) => one.node === node || one.source === node);
  const { topOf: configured } = resourceIndex(replica);
  const hasDeleted =
    local.some(({ resource }) => !configured.has(configuredId(resource))) &&
    !leavesOrphansRunning(configurationOf(replica.cib.root));
  if (hasDeleted || !replica.ledger.covered.has(node)) return "any";
  return local.filter(({ grant }) => grant !== undefined).map(({ resource }) => resource);
}

/** The returned test is true for the `unseen` resources, and for all that are tied to them. */
export function affectedBy(unseen: readonly ResourceId[] | "any", replica: Indexed): ResourceTest {
  if (unseen === "any") return () => true;
  const tied = tiedTo(replica, unseen);
  return (resource) => tied.has(topOf(replica, resource));
}

/** Valid until the replica applies its next entry. */
export class LedgerAbsence {
  readonly #replica: Replica;
  readonly #holders: readonly Holder[];
  readonly #tests = new Map<NodeName, Record<"isAbsent" | "isConfined", ResourceTest>>();

  constructor(replica: Replica, holders: readonly Holder[]) {
    this.#replica = replica;
    this.#holders = holders;
  }

  /**
   * True if the lost node holds no copy of the resource, and no probe is missing: the resource ran
   * elsewhere at the loss, or is confined to other nodes. An unmanaged resource may have been moved
   * to the node by hand, together with those that are tied to it.
   */
  isAbsent(resource: ResourceId, node: NodeName): boolean {
    return this.#testsOf(node).isAbsent(resource);
  }

  /** True if neither the resource nor any that is tied to it may run on the node, or is held there. */
  isConfined(resource: ResourceId, node: NodeName): boolean {
    return this.#testsOf(node).isConfined(resource);
  }

  #testsOf(node: NodeName): Record<"isAbsent" | "isConfined", ResourceTest> {
    const known = this.#tests.get(node);
    if (known !== undefined) return known;
    const replica = this.#replica;
    const isAffected = affectedBy(unseenOn(replica, node, this.#holders), replica);
    const local = this.#holders.filter((one) => one.node === node);
    const held = new Set(local.map(({ resource }) => configuredId(resource)));
    const { absent } = replica.nodes.get(node) ?? {};
    const unwatched = replica.notes.rechecks.departures.get(node)?.keys() ?? [];
    const mayHaveMoved = affectedBy([...unwatched], replica);
    const ranElsewhere = new Set(absent?.filter((id) => !held.has(id) && !mayHaveMoved(id)));
    const confined = confinedAwayFrom(replica, node, held);
    const isConfined: ResourceTest = (id) => confined.has(topOf(replica, id)) && !isAffected(id);
    const isAbsent: ResourceTest = (id) =>
      absent !== undefined && (isConfined(id) || (ranElsewhere.has(id) && !isAffected(id)));
    this.#tests.set(node, { isAbsent, isConfined });
    return { isAbsent, isConfined };
  }
}

function confinedAwayFrom(
  replica: Replica,
  node: NodeName,
  held: ReadonlySet<ResourceId>,
): ReadonlySet<ResourceId> {
  const exclusive = exclusiveNodes(replica);
  if (exclusive.size === 0) return new Set();
  const { source, primitivesOf } = resourceIndex(replica);
  const tops = source.children.flatMap(({ attributes }) => attributes["id"] ?? []);
  const allowed = tops
    .flatMap((top) => primitivesOf.get(top) ?? [])
    .filter((id) => exclusive.get(id)?.has(node) !== false);
  const affected = tiedTo(replica, [...allowed, ...held]);
  return new Set(tops.filter((top) => !affected.has(top)));
}
