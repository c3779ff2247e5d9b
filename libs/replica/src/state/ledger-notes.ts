/**
 * Facts from the log that complement the holder ledger. Snapshots have them, but a release before
 * 0.8.0 drops them. So replicas do not compare them, no command's outcome may depend on them, and
 * they need no feature level. Source: docs/internals/interlock.md.
 */
import type { Cib } from "@quorate/cib";
import type { NodeName, ResourceId } from "@quorate/core";
import type { OperationResult } from "@quorate/executor";
import type { Command } from "./command.ts";
import { type DoubtfulCopy, noteDoubt, pruneDoubts } from "./doubtful-copies.ts";
import { type FormerOrder, formerOrdersAfter } from "./former-orders.ts";
import { type HolderDefinition, noteDefinition, pruneDefinitions } from "./holder-definitions.ts";
import { type Rechecks, updateRechecks } from "./rechecks.ts";
import type { Replica } from "./replica.ts";

export interface LedgerNotes {
  formerOrders: readonly FormerOrder[];
  readonly rechecks: Rechecks;
  /** By resource and node. */
  readonly doubtful: Map<string, DoubtfulCopy>;
  /** By resource and node. */
  readonly definitions: Map<string, HolderDefinition>;
  /** The digests of the last definitions under which each primitive has run, newest first. */
  readonly proven: Map<ResourceId, readonly string[]>;
}

/** The commands that can end a holder without a result, or delete a primitive. */
const PRUNING: ReadonlySet<Command["kind"]> = new Set([
  "view",
  "joined",
  "fenceEnded",
  "fenceConfirmed",
  "cleanup",
  "members",
  "cib",
  "cibPatch",
]);

type Entries<V> = readonly (readonly [string, V])[];

/** The notes as a snapshot stores them. */
export interface StoredNotes {
  readonly formerOrders: readonly FormerOrder[];
  readonly recheckedPrimitives: Entries<number>;
  readonly recheckedNodes: Entries<number>;
  readonly doubtful: Entries<DoubtfulCopy>;
  readonly definitions: Entries<HolderDefinition>;
  readonly proven: Entries<readonly string[]>;
}

export function restoredNotes(stored: Partial<StoredNotes> = {}): LedgerNotes {
  return {
    formerOrders: stored.formerOrders ?? [],
    rechecks: {
      primitives: new Map(stored.recheckedPrimitives),
      nodes: new Map(stored.recheckedNodes),
    },
    doubtful: new Map(stored.doubtful),
    definitions: new Map(stored.definitions),
    proven: new Map(stored.proven),
  };
}

export function storedNotes({
  formerOrders,
  rechecks,
  doubtful,
  definitions,
  proven,
}: LedgerNotes): StoredNotes {
  return {
    formerOrders,
    recheckedPrimitives: [...rechecks.primitives],
    recheckedNodes: [...rechecks.nodes],
    doubtful: [...doubtful],
    definitions: [...definitions],
    proven: [...proven],
  };
}

/** Call after every command. `before` is the CIB that the command has found. */
export function updateNotes(replica: Replica, command: Command, before: Cib): void {
  replica.notes.formerOrders = formerOrdersAfter(replica, command, before);
  updateRechecks(replica, command, before);
  if (command.kind === "results") noteResults(replica, command.node, command.results);
  if (command.kind === "joined") noteResults(replica, command.node, command.history);
  if (!PRUNING.has(command.kind)) return;
  pruneDoubts(replica);
  pruneDefinitions(replica);
}

function noteResults(replica: Replica, node: NodeName, results: readonly OperationResult[]): void {
  for (const result of results.toSorted((a, b) => a.callId - b.callId)) {
    if (result.status === "cancelled" || result.operation.agent.class === "stonith") continue;
    noteDoubt(replica, node, result);
    noteDefinition(replica, node, result);
  }
}
