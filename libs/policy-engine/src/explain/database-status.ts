/** The answer of `quorate database status`: a row for each server, and notes on them. Pure. */
import type { ResourceId, WallMs } from "@quorate/core";
import {
  type Finding,
  acceptanceOf,
  blockedCommitFindings,
  databaseFindings,
  promotionFindings,
  replicatedPrimitives,
  replicationFindings,
} from "@quorate/health";
import { type Replica, transientAttribute } from "@quorate/replica";
import { witnessesIn } from "../node-state/witnesses.ts";
import { type DatabaseAddress, databaseAddresses } from "./database-addresses.ts";
import { type CheckedCopies, type DatabaseCopyStatus, copyStatus } from "./database-copy-status.ts";
import { type DatabaseNote, databaseNotes } from "./database-notes.ts";

export interface DatabaseStatus {
  /** The primitive. */
  readonly name: ResourceId;
  readonly clone: ResourceId;
  /** Sorted by node. */
  readonly copies: readonly DatabaseCopyStatus[];
  readonly addresses: readonly DatabaseAddress[];
  /** Worst first. */
  readonly notes: readonly DatabaseNote[];
}

type Source = Pick<Replica, "cib" | "view" | "nodes" | "documents">;

/** Returns each replicated PostgreSQL that has the parameters of our agent, in CIB order. */
export function databaseStatuses(
  replica: Source,
  checked: CheckedCopies,
  wallMs: WallMs,
): readonly DatabaseStatus[] {
  const { cib, view } = replica;
  const witnesses = new Set(witnessesIn(replica));
  const nodes = [...replica.nodes.keys()].filter((node) => !witnesses.has(node)).toSorted();
  const members = view.members.map(({ node }) => node);
  const findings = [
    ...promotionFindings(cib),
    ...blockedCommitFindings(checked.copies),
    ...databaseFindings(cib, members, checked.inspected),
    ...replicationFindings(checked.copies),
  ].map((one): Finding =>
    acceptanceOf(one, replica, wallMs) ? { ...one, severity: "info" } : one,
  );
  return [...replicatedPrimitives(cib)]
    .filter(([, { agent }]) => agent === "pgsqlms")
    .map(([name, { resource: clone }]) => {
      const copies = nodes.map((node) =>
        copyStatus(replica, checked, { resource: clone, primitive: name, node }),
      );
      const own = findings.filter(({ resource }) => resource === clone);
      const addresses = databaseAddresses(cib, { name, clone }, members);
      const failCount = `fail-count-${name}#start_0`;
      const failedOn = members.filter((node) => transientAttribute(cib, node, failCount) !== null);
      const notes = databaseNotes({ name, clone, copies, failedOn }, own);
      return { name, clone, copies, addresses, notes };
    });
}
