/**
 * Facts from the log that complement the holder ledger. Snapshots have them, but a release before
 * 0.8.0 drops them. So replicas do not compare them, no command's outcome may depend on them, and
 * they need no feature level. Source: docs/internals/interlock.md.
 */
import type { Cib } from "@quorate/cib";
import type { Command } from "./command.ts";
import { type FormerOrder, formerOrdersAfter } from "./former-orders.ts";
import type { Replica } from "./replica.ts";

/** Immutable, and only JSON values. */
export interface LedgerNotes {
  readonly formerOrders: readonly FormerOrder[];
}

export const NO_NOTES: LedgerNotes = { formerOrders: [] };

/** Call after every command. `before` is the CIB that the command has found. */
export function updateNotes(replica: Replica, command: Command, before: Cib): void {
  const formerOrders = formerOrdersAfter(replica, command, before);
  if (formerOrders !== replica.notes.formerOrders) replica.notes = { formerOrders };
}
