/** Reads from the holder ledger what the operation history cannot show to the planner. */
import type { NodeName, ResourceId, WallMs } from "@quorate/core";
import {
  type Holder,
  type Rechecks,
  type Replica,
  allHolders,
  configuredId,
  holdersOf,
  isLost,
} from "@quorate/replica";
import { activeOn } from "../resource-state/active-resources.ts";
import { copyOf } from "../resource-state/holder-copies.ts";
import { unseenOn } from "../resource-state/ledger-absence.ts";
import { type DeletionState, possibleNewNames, waitingSuccessors } from "./deleted-holders.ts";
import type { Facts, LedgerFacts, LostRole, Place, Successor, UnreachableNode } from "./facts.ts";
import { migrationFacts } from "./migration-facts.ts";

export type LedgerState = DeletionState & Pick<Replica, "featureLevel" | "index" | "notes">;

/** The DC's local state, which is not replicated. */
export interface DcView {
  /** The ledger's holders, without the grants that the DC has not sent. */
  readonly holders: readonly Holder[];
  /** The members that do not answer. */
  readonly unresponsive: readonly NodeName[];
  /** The unresponsive members whose executors have not accepted this DC. */
  readonly unclaimed: readonly NodeName[];
  /** The holders whose probes the DC has made due. */
  readonly disputed?: readonly Place[];
  /** The places that a look's finding has outdated. */
  readonly found?: readonly Place[];
  /** When a look last kept each resource from being tried again. */
  readonly skippedRetries?: ReadonlyMap<ResourceId, WallMs>;
  /** Replaces the ledger's note, to which it adds the maintenances that a rule has ended. */
  readonly rechecks?: Rechecks;
}

export function ledgerFacts(replica: LedgerState, dc: DcView | null = null): LedgerFacts {
  const holders = dc?.holders ?? allHolders(replica.ledger);
  return {
    unreachable: unreachableNodes(replica, holders, dc),
    unresponsive: (dc?.unresponsive ?? []).map((node) => ({
      node,
      unseen: unseenOn(replica, node, holders),
      stopping: dc!.unclaimed.includes(node) ? activeOnlyOn(replica, node, dc!.unclaimed) : [],
    })),
    ...migrationFacts(replica, holders),
    successors: successorsOf(replica),
    deleted: replica.deletions.flatMap(({ primitives }) => primitives.map(({ id }) => id)),
  };
}

export function roleFacts({
  notes,
}: LedgerState): Pick<Facts, "lostRoles" | "lastPrimaries" | "crashedGuests"> {
  const lostRoles: LostRole[] = [];
  const lastPrimaries: Place[] = [];
  const crashedGuests: Place[] = [];
  for (const [resource, roles] of notes.lastRoles) {
    const { stoppedAtMs, demotedAtMs = null, primaryNode, crashedOn } = roles;
    if (crashedOn !== undefined) crashedGuests.push({ resource, node: crashedOn });
    if (stoppedAtMs !== null) lostRoles.push({ resource, role: "started", atMs: stoppedAtMs });
    if (demotedAtMs !== null) lostRoles.push({ resource, role: "promoted", atMs: demotedAtMs });
    if (primaryNode !== undefined) lastPrimaries.push({ resource, node: primaryNode });
  }
  return { lostRoles, lastPrimaries, crashedGuests };
}

function unreachableNodes(
  replica: LedgerState,
  holders: readonly Holder[],
  dc: DcView | null,
): readonly UnreachableNode[] {
  const { nodes, ledger } = replica;
  return [...nodes].flatMap(([node, { condition }]) => {
    const isMember = condition === "member";
    // The DC is about to claim a member
    const isAssumed = dc === null && isMember;
    const isCovered = isAssumed || ledger.covered.has(node);
    if (isMember && isCovered && dc?.unresponsive.includes(node) !== true) return [];
    const copies = holders.map(copyOf).filter((copy) => (copy.source ?? copy.node) === node);
    if (isCovered && copies.length === 0) return [];
    return { node, isLost: isLost(replica, node), isCovered, holders: copies };
  });
}

/** A stop is logged only when it ends, so an unclaimed executor may be running one. */
function activeOnlyOn(
  { cib, ledger }: LedgerState,
  node: NodeName,
  unclaimed: readonly NodeName[],
): readonly ResourceId[] {
  return activeOn(cib, node)
    .map(configuredId)
    .filter((id) => holdersOf(ledger, id).every((holder) => unclaimed.includes(holder.node)));
}

export function successorsOf(replica: DeletionState): readonly Successor[] {
  if (replica.deletions.length === 0) return [];
  const unprobed = waitingSuccessors(replica);
  return [...new Map([...possibleNewNames(replica), ...unprobed])].map(([id, holders]) => ({
    id,
    rule: unprobed.has(id) ? "deleted" : "renamed",
    holders: holders.map(copyOf),
  }));
}
