/** Brings the notes of the ledger (ledger-notes.ts) up to date with a command. */
import type { Cib } from "@quorate/cib";
import type { NodeName, WallMs } from "@quorate/core";
import type { OperationResult } from "@quorate/executor";
import type { Command } from "./command.ts";
import { noteCrash, noteWatch, pruneCrashes } from "./crashed-copies.ts";
import { updateDepartures } from "./departure-rechecks.ts";
import {
  issueStartNumber,
  noteDisabledDisk,
  noteDiskRecord,
  pruneDiskRecords,
} from "./disk-records.ts";
import { noteDoubt, noteProbe, pruneDoubts, pruneInconclusive } from "./doubtful-copies.ts";
import { pruneEarlierDevices } from "./earlier-devices.ts";
import { noteMigration, pruneFailedMigrations } from "./failed-migrations.ts";
import { pruneFailedStarts } from "./failed-starts.ts";
import { pruneRestartLoops } from "./failure-streaks.ts";
import { formerOrdersAfter } from "./former-orders.ts";
import { noteDefinition, pruneDefinitions } from "./holder-definitions.ts";
import { noteDisk, pruneLastDisks } from "./last-disks.ts";
import { dateLostRoles, noteDissolvedClones, noteRole, pruneLastRoles } from "./last-roles.ts";
import { pruneLostCopies } from "./lost-copies.ts";
import { updateRechecks } from "./rechecks.ts";
import type { Replica } from "./replica.ts";
import { noteFencedStops } from "./stop-conditions.ts";
import { noteMaintenances, noteUse, pruneUses } from "./used-copies.ts";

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

/** Call after every command. `before` is the CIB that the command has found. */
export function updateNotes(replica: Replica, command: Command, before: Cib): void {
  replica.notes.formerOrders = formerOrdersAfter(replica, command, before);
  updateRechecks(replica, command, before);
  updateDepartures(replica, command, before);
  noteMaintenances(replica, before);
  pruneEarlierDevices(replica, before);
  noteDissolvedClones(replica, before);
  if (command.kind === "results") {
    noteResults(
      replica,
      { node: command.node, atMs: command.atMs, isClaim: false },
      command.results,
    );
    const ids = command.results.map(({ operation }) => operation.resource);
    dateLostRoles(replica, ids, command.atMs);
    for (const id of ids) noteDisabledDisk(replica, id);
  }
  if (command.kind === "joined")
    noteResults(
      replica,
      { node: command.node, atMs: command.atMs, isClaim: true },
      command.history,
    );
  if (command.kind === "transitionStarted") issueStartNumber(replica, command.atMs);
  if (command.kind === "fenceStarted" && command.action !== "on")
    noteFencedStops(replica, command.target);
  pruneFailedMigrations(replica);
  pruneLostCopies(replica);
  pruneInconclusive(replica);
  pruneRestartLoops(replica);
  if (!PRUNING.has(command.kind)) return;
  pruneDoubts(replica);
  pruneDefinitions(replica);
  pruneLastDisks(replica);
  pruneDiskRecords(replica);
  pruneCrashes(replica);
  pruneUses(replica);
  pruneFailedStarts(replica);
  if ("atMs" in command) pruneLastRoles(replica, command.atMs);
}

function noteResults(
  replica: Replica,
  source: { readonly node: NodeName; readonly atMs: WallMs; readonly isClaim: boolean },
  results: readonly OperationResult[],
): void {
  const { node } = source;
  for (const result of results.toSorted((a, b) => a.callId - b.callId)) {
    noteProbe(replica, node, result);
    if (!source.isClaim) noteWatch(replica, node, result);
    if (result.status === "cancelled" || result.operation.agent.class === "stonith") continue;
    noteDoubt(replica, node, result);
    noteDefinition(replica, node, result);
    noteDisk(replica, node, result);
    noteDiskRecord(replica, source, result);
    noteUse(replica, node, result);
    noteCrash(replica, source, result);
    noteRole(replica, node, result);
    noteMigration(replica, source, result);
  }
}
