/** Tells which holders of deleted primitives are about to stop, and which resources wait for them. */
import {
  type Cib,
  attribute,
  child,
  children,
  clusterValue,
  configurationOf,
  effectiveMeta,
  isTrue,
  ownMeta,
  parseBoolean,
  readNvpairs,
} from "@quorate/cib";
import type { NodeName, ResourceId } from "@quorate/core";
import {
  type DeletedPrimitive,
  type Holder,
  type PendingDeletion,
  type Replica,
  elementOf,
  lastOperationOf,
  mayBeActive,
  resourceHistory,
  transientAttribute,
} from "@quorate/replica";

export type DeletionState = Pick<Replica, "cib" | "nodes" | "ledger" | "deletions">;

/**
 * - `stopping`: the cluster can stop it now.
 * - `stuck`: it needs a fencing or an administrator first.
 * - `abandoned`: it is deliberately left running, or counts as stopped without a fencing.
 */
type Outlook = "stopping" | "stuck" | "abandoned";

export function isStopping(replica: DeletionState, primitive: DeletedPrimitive): boolean {
  return holdersOf(replica, primitive).some(
    (one) => outlookOf(replica, primitive, one) === "stopping",
  );
}

/** Returns the holders that delay the deletion's successors. */
export function awaitedHolders(
  replica: DeletionState,
  primitive: DeletedPrimitive,
): readonly Holder[] {
  return holdersOf(replica, primitive).filter(
    (holder) => outlookOf(replica, primitive, holder) !== "abandoned",
  );
}

export function isAwaited(replica: DeletionState, { primitives }: PendingDeletion): boolean {
  return primitives.some((primitive) => awaitedHolders(replica, primitive).length > 0);
}

/**
 * Maps each primitive that may be neither probed nor started to the first deletion that it waits
 * for. A successor that is active already must stay recoverable.
 */
export function waitingSuccessors(
  replica: DeletionState,
): ReadonlyMap<ResourceId, PendingDeletion> {
  const isActive = (id: ResourceId): boolean =>
    replica.ledger.holders.get(id)?.some(({ grant }) => grant === undefined) === true;
  return new Map(
    replica.deletions
      .filter((deletion) => isAwaited(replica, deletion))
      .toReversed()
      .flatMap((one) => one.successors.flatMap((id) => (isActive(id) ? [] : [[id, one] as const]))),
  );
}

export function holdersOf({ ledger }: DeletionState, { id }: DeletedPrimitive): readonly Holder[] {
  return ledger.holders.get(id) ?? [];
}

function outlookOf(
  { cib, nodes }: DeletionState,
  primitive: DeletedPrimitive,
  { resource, node, grant }: Holder,
): Outlook {
  const condition = nodes.get(node)?.condition;
  if (condition === "left" || isLeftRunning(cib, node)) return "abandoned";
  if (condition !== "member") return needsFencing(cib, primitive) ? "stuck" : "abandoned";
  if (grant !== undefined) return "stopping";
  const history = resourceHistory(cib, node, resource);
  if (history === null || !mayBeActive(history)) return "stuck";
  return lastOperationOf(history)?.attributes["operation"] === "stop" ? "stuck" : "stopping";
}

function isLeftRunning(cib: Cib, node: NodeName): boolean {
  const nodeSets = (child(configurationOf(cib.root), "nodes")?.children ?? [])
    .filter((one) => attribute(one, "uname") === node)
    .flatMap((one) => children(one, "instance_attributes"));
  return (
    !clusterValue(cib, "stop-orphan-resources") ||
    clusterValue(cib, "maintenance-mode") ||
    // No resource has the empty id, so these are the values of `rsc_defaults`
    isTrue(effectiveMeta(cib, "", "maintenance")) ||
    parseBoolean(effectiveMeta(cib, "", "is-managed")) === false ||
    isTrue(transientAttribute(cib, node, "maintenance")) ||
    nodeSets.some((set) => isTrue(readNvpairs(set).get("maintenance") ?? null))
  );
}

function needsFencing(cib: Cib, { definition }: DeletedPrimitive): boolean {
  const requires = ownMeta(elementOf(definition), "requires")?.toLowerCase();
  return clusterValue(cib, "stonith-enabled") && requires !== "quorum" && requires !== "nothing";
}
