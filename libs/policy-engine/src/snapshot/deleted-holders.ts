/** Tells which holders of deleted primitives are about to stop, and which resources wait for them. */
import { clusterValue, configurationOf } from "@quorate/cib";
import type { ResourceId } from "@quorate/core";
import { usesOf } from "@quorate/interlock";
import {
  type DeletedPrimitive,
  type Holder,
  type OrderLink,
  type PendingDeletion,
  type Replica,
  lastOperationOf,
  outlookOf,
  resourceHistory,
} from "@quorate/replica";
import { likenessOf, sharesName } from "./successor-likeness.ts";

export type DeletionState = Pick<Replica, "cib" | "nodes" | "ledger" | "deletions">;

export function isStopping(replica: DeletionState, primitive: DeletedPrimitive): boolean {
  return holdersOf(replica, primitive).some(
    (one) => outlookOf(replica, primitive, one) === "stopping",
  );
}

/** Returns the holders that the cluster has to stop before a successor is probed. */
function awaitedHolders(replica: DeletionState, primitive: DeletedPrimitive): readonly Holder[] {
  return holdersOf(replica, primitive).filter((one) =>
    ["stopping", "stuck"].includes(outlookOf(replica, primitive, one)),
  );
}

export function isAwaited(replica: DeletionState, { primitives }: PendingDeletion): boolean {
  return primitives.some((primitive) => awaitedHolders(replica, primitive).length > 0);
}

/**
 * Maps each primitive that may be neither probed nor started to the holders of the first deletion
 * that it waits for. A successor that has been active must stay recoverable. A blocked stop may
 * last for days, so only similar successors wait for it.
 */
export function waitingSuccessors(
  replica: DeletionState,
): ReadonlyMap<ResourceId, readonly Holder[]> {
  const waiting = new Map<ResourceId, readonly Holder[]>();
  const { cib, deletions } = replica;
  const blocked = blockedPrimitives(replica);
  for (const deletion of deletions) {
    const served = new Set(deletion.served?.map(({ id }) => id));
    const awaited = deletion.primitives.map((primitive) => ({
      primitive,
      holders: awaitedHolders(replica, primitive),
    }));
    for (const id of deletion.successors.filter((one) => !served.has(one) && !waiting.has(one))) {
      const own = awaited.flatMap(({ primitive, holders }) =>
        !blocked.has(primitive.id) || sharesName(cib, id, primitive) ? holders : [],
      );
      if (own.length > 0) waiting.set(id, own);
    }
  }
  return waiting;
}

/** Returns the primitives whose stop has failed on a member, and those that they need. */
function blockedPrimitives({
  cib,
  nodes,
  ledger,
  deletions,
}: DeletionState): ReadonlySet<ResourceId> {
  const needs = deletions
    .flatMap(({ links }) => links)
    .filter(({ kind }) => kind === "group" || kind === "mandatory");
  const hasFailedStop = ({ resource, node, grant }: Holder): boolean => {
    const history = resourceHistory(cib, node, resource);
    if (history === null || grant !== undefined) return false;
    const isMember = nodes.get(node)?.condition === "member";
    return isMember && lastOperationOf(history)?.attributes["operation"] === "stop";
  };
  const candidates = [
    ...deletions.flatMap(({ primitives }) => primitives.map(({ id }) => id)),
    ...needs.flatMap(({ users }) => users.ids),
  ];
  const blocked = new Set(candidates.filter((id) => ledger.holders.get(id)?.some(hasFailedStop)));
  // The loop also visits the providers that it adds
  for (const id of blocked)
    for (const { providers } of needs.filter(({ users }) => users.ids.includes(id)))
      for (const provider of providers.ids) blocked.add(provider);
  return blocked;
}

/**
 * Maps each successor that may be a new name to the holders of its possible old names. It may be
 * probed, but not started. Its parameters or its agent may have changed with its name.
 */
export function possibleNewNames(
  replica: DeletionState,
): ReadonlyMap<ResourceId, readonly Holder[]> {
  const { cib, nodes } = replica;
  const stopsDeleted = clusterValue(cib, "stop-orphan-resources");
  const waiting = new Map<ResourceId, readonly Holder[]>();
  for (const { primitives, successors, served = [] } of replica.deletions)
    for (const primitive of primitives) {
      const holders = holdersOf(replica, primitive).filter(
        (one) =>
          outlookOf(replica, primitive, one) !== "abandoned" ||
          (stopsDeleted && nodes.get(one.node)?.condition === "member"),
      );
      for (const id of holders.length === 0 ? [] : successors) {
        const likeness = likenessOf(cib, id, primitive);
        // A successor with another agent must stay recoverable once it has been active
        const isSimilar =
          likeness !== "none" ||
          (sharesName(cib, id, primitive) && !served.some((one) => one.id === id));
        // If deleted resources are never stopped, only an equal definition waits
        const isAlike = stopsDeleted ? isSimilar : likeness === "parameters";
        if (isAlike) waiting.set(id, [...(waiting.get(id) ?? []), ...holders]);
      }
    }
  return waiting;
}

/**
 * A successor that has been active beside a deleted primitive with the same agent may be the same
 * copy. The old name's stop would end it under its users, so it counts as a user itself.
 */
export function successorLinks(
  replica: DeletionState,
  { primitives, served = [] }: PendingDeletion,
): readonly OrderLink[] {
  return primitives.map((primitive) => {
    const ids = served
      .filter(({ node }) => holdersOf(replica, primitive).some((one) => one.node === node))
      .map(({ id }) => id)
      .filter((id) => likenessOf(replica.cib, id, primitive) !== "none");
    return {
      kind: "mandatory",
      providers: { ids: [primitive.id], role: "started" },
      users: { ids, role: "started" },
    };
  });
}

/** A change may rename a primitive and add an order at once. Its users then use the old name. */
export function inheritedLinks(
  { cib, ledger }: DeletionState,
  { primitives, successors, served = [] }: PendingDeletion,
): readonly OrderLink[] {
  const active = new Set(served.map(({ id }) => id));
  return successors.flatMap((id) => {
    const uses = active.has(id) ? [] : usesOf(configurationOf(cib.root), id);
    if (uses.length === 0) return [];
    const ids = primitives.flatMap((one) =>
      likenessOf(cib, id, one) === "parameters" ? one.id : [],
    );
    // Among several equal definitions, none is known to be the old name
    return uses
      .filter(
        ({ alternatives }) =>
          ids.length === 1 && !alternatives.some((one) => ledger.holders.has(one)),
      )
      .map(({ role, users, userRole }): OrderLink => ({
        kind: "mandatory",
        providers: { ids, role },
        users: { ids: users.filter((user) => !successors.includes(user)), role: userRole },
      }));
  });
}

export function holdersOf({ ledger }: DeletionState, { id }: DeletedPrimitive): readonly Holder[] {
  return ledger.holders.get(id) ?? [];
}
