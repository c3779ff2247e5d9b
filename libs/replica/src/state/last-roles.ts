/**
 * Remembers when each primitive last had each role, and where its primary ran. After a stop or a
 * fencing, the history shows neither. Source: docs/internals/interlock.md.
 */
import { type Cib, child, configurationOf, pathTo } from "@quorate/cib";
import type { NodeName, ResourceId, WallMs } from "@quorate/core";
import { type OperationResult, isFailure } from "@quorate/executor";
import { evidenceOf } from "./holder-evidence.ts";
import { holdersOf } from "./holder-ledger.ts";
import type { Replica } from "./replica.ts";
import { configuredId, resourceIndex } from "./resource-index.ts";

/** Call for every result that was not cancelled, in the order of the calls. */
export function noteRole({ notes }: Replica, node: NodeName, result: OperationResult): void {
  const { resource, task, meta } = result.operation;
  const id = configuredId(resource);
  const {
    primaryNode,
    crashedOn: _over,
    ...known
  } = notes.lastRoles.get(id) ?? { stoppedAtMs: null };
  const evidence = isFailure(result) ? "none" : evidenceOf(result);
  if (evidence === "none" || evidence === "stopped") return;
  if (evidence === "promoted")
    return void notes.lastRoles.set(id, {
      stoppedAtMs: null,
      demotedAtMs: null,
      primaryNode: node,
    });
  const isPlainStart =
    ["start", "migrate_from"].includes(task) && meta["promoted_max"] === undefined;
  const isKept = primaryNode !== undefined && (!isPlainStart || node === primaryNode);
  notes.lastRoles.set(id, { ...known, stoppedAtMs: null, ...(isKept && { primaryNode }) });
}

/** Dates the roles that these resources have lost. Call after the ledger has changed. */
export function dateLostRoles(replica: Replica, ids: Iterable<ResourceId>, atMs: WallMs): void {
  const { lastRoles } = replica.notes;
  for (const id of Array.from(ids, configuredId)) {
    const known = lastRoles.get(id);
    if (known === undefined) continue;
    const holders = holdersOf(replica.ledger, id).filter(({ grant }) => grant === undefined);
    const isStopped = known.stoppedAtMs === null && holders.length === 0;
    const isDemoted =
      known.demotedAtMs === null && holders.every(({ role }) => role !== "promoted");
    if (!isStopped && !isDemoted) continue;
    lastRoles.set(id, {
      ...known,
      ...(isStopped && { stoppedAtMs: atMs }),
      ...(isDemoted && { demotedAtMs: atMs }),
    });
  }
}

/** Call after a command that may have ended holders without a result, or deleted primitives. */
export function pruneLastRoles(replica: Replica, atMs: WallMs): void {
  const { lastRoles } = replica.notes;
  const { topOf } = resourceIndex(replica);
  for (const id of lastRoles.keys())
    if (!topOf.has(id) && !replica.ledger.holders.has(id)) lastRoles.delete(id);
  dateLostRoles(replica, lastRoles.keys(), atMs);
}

/**
 * Call after every command. If a clone is dissolved while only a replica runs, that copy goes on
 * without a start. It has the newest data from then on.
 */
export function noteDissolvedClones(replica: Replica, before: Cib): void {
  const { notes, ledger, cib } = replica;
  const [earlier, current] = [before, cib].map(({ root }) =>
    child(configurationOf(root), "resources"),
  );
  if (earlier === current || !earlier || !current) return;
  for (const [id, { primaryNode, ...known }] of notes.lastRoles) {
    const [only, second] = holdersOf(ledger, id);
    if (primaryNode === undefined || only === undefined || second !== undefined) continue;
    const [was, is] = [earlier, current].map((resources) =>
      pathTo(resources, id)?.some(({ name }) => name === "clone" || name === "master"),
    );
    if (was === true && is === false && only.node !== primaryNode) notes.lastRoles.set(id, known);
  }
}
