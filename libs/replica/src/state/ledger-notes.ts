/**
 * Facts from the log that complement the holder ledger. Snapshots have them, but a release before
 * 0.8.0 drops them. So replicas do not compare them, no command's outcome may depend on them, and
 * they need no feature level. Source: docs/internals/interlock.md.
 */
import { type Cib, configurationOf } from "@quorate/cib";
import type { ResourceId } from "@quorate/core";
import type { Command } from "./command.ts";
import { type DoubtfulCopy, updateDoubtfulCopies } from "./doubtful-copies.ts";
import { type FormerOrder, formerOrdersAfter } from "./former-orders.ts";
import { type Rechecks, updateRechecks } from "./rechecks.ts";
import type { Replica } from "./replica.ts";

export interface LedgerNotes {
  formerOrders: readonly FormerOrder[];
  readonly rechecks: Rechecks;
  /** By resource and node. */
  readonly doubtful: Map<string, DoubtfulCopy>;
  /** The digests of the last definitions under which each primitive has run, newest first. */
  readonly proven: Map<ResourceId, readonly string[]>;
}

type Entries<V> = readonly (readonly [string, V])[];

/** The notes as a snapshot stores them. */
export interface StoredNotes {
  readonly formerOrders: readonly FormerOrder[];
  readonly recheckedPrimitives: Entries<number>;
  readonly recheckedNodes: Entries<number>;
  readonly doubtful: Entries<DoubtfulCopy>;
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
    proven: new Map(stored.proven),
  };
}

export function storedNotes({
  formerOrders,
  rechecks,
  doubtful,
  proven,
}: LedgerNotes): StoredNotes {
  return {
    formerOrders,
    recheckedPrimitives: [...rechecks.primitives],
    recheckedNodes: [...rechecks.nodes],
    doubtful: [...doubtful],
    proven: [...proven],
  };
}

/** Call after every command. `before` is the CIB that the command has found. */
export function updateNotes(replica: Replica, command: Command, before: Cib): void {
  const isReconfigured = configurationOf(before.root) !== configurationOf(replica.cib.root);
  replica.notes.formerOrders = formerOrdersAfter(replica, command, before);
  updateRechecks(replica, command, before);
  updateDoubtfulCopies(replica, command, isReconfigured);
}
