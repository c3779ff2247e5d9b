/**
 * Rebuilds the pending deletions from the history of the configuration, for a state that has none:
 * at the end of an upgrade, and from a snapshot below `INTERLOCK_LEVEL`. Call after `seedLedger`.
 */
import { type Cib, type XmlElement, withSection } from "@quorate/cib";
import { INTERLOCK_LEVEL, type ResourceId } from "@quorate/core";
import { type RevisionContents, revisionsOf } from "./cib-history.ts";
import { rememberDeletion, updateDeletions } from "./deletions.ts";
import { type Holder, holdersOf } from "./holder-ledger.ts";
import type { Replica } from "./replica.ts";
import { resourceIndex } from "./resource-index.ts";
import { resourceHistory } from "./status-section.ts";

export function seedDeletions(replica: Replica): void {
  // Without nodes, the replay changes neither the ledger nor any operation history
  const past: Replica = { ...replica, deletions: [], nodes: new Map() };
  for (const { revision, before, after } of revisionsSinceDeletion(replica)) {
    past.applied = revision.index;
    past.cib = withConfiguration(replica, after);
    // The history does not record `--no-stop`, and stopping a user is the safe choice
    rememberDeletion(past, withConfiguration(replica, before), false);
  }
  replica.deletions = past.deletions.map((one) => ({
    ...one,
    successors: one.successors.filter((id) => !isKnownStopped(replica, id)),
  }));
  updateDeletions(replica);
}

/** Such a successor was probed, so it has not been waiting. It may have served, and must again. */
function isKnownStopped({ cib, nodes, ledger }: Replica, id: ResourceId): boolean {
  const isKnown = [...nodes.keys()].some((node) => resourceHistory(cib, node, id) !== null);
  return isKnown && !ledger.holders.has(id);
}

/** Returns a start of a deleted resource that raising the level now would miss, or null. */
export function unseededStart({ featureLevel, deletions, ledger }: Replica): Holder | null {
  if (featureLevel >= INTERLOCK_LEVEL) return null;
  const holders = deletions.flatMap(({ primitives }) =>
    primitives.flatMap(({ id }) => holdersOf(ledger, id)),
  );
  return holders.find(({ grant }) => grant !== undefined) ?? null;
}

/** Returns the revisions from the first deletion of a primitive that has a holder, oldest first. */
function revisionsSinceDeletion(replica: Replica): readonly RevisionContents[] {
  let { index } = replica;
  const lackedBy = (cib: Cib, ids: readonly string[]): readonly string[] => {
    index = resourceIndex({ cib, index });
    const { elementOf } = index;
    return ids.filter((id) => elementOf.get(id)?.name !== "primitive");
  };
  let orphans = lackedBy(replica.cib, [...replica.ledger.holders.keys()]);
  const revisions: RevisionContents[] = [];
  let needed = 0;
  for (const contents of revisionsOf(replica)) {
    if (orphans.length === 0) break;
    revisions.push(contents);
    const older = lackedBy(withConfiguration(replica, contents.before), orphans);
    if (older.length < orphans.length) needed = revisions.length;
    orphans = older;
  }
  return revisions.slice(0, needed).reverse();
}

function withConfiguration({ cib }: Replica, configuration: XmlElement): Cib {
  return { ...cib, root: withSection(cib.root, configuration) };
}
