/**
 * Remembers the holders that a monitor has found not running. The history loses that result when
 * the demotion fails too. Source: docs/internals/interlock.md.
 */
import { MANUAL_WORK_LEVEL, type NodeName } from "@quorate/core";
import {
  AS_RUNNING_META,
  MIGRATABLE_META,
  type OperationResult,
  isFailure,
  isSameDefinition,
} from "@quorate/executor";
import { OCF_EXIT, meansActive } from "@quorate/ocf";
import { holderDefinition } from "./holder-definitions.ts";
import { holdersOf } from "./holder-ledger.ts";
import type { CrashedCopy, Place } from "./ledger-notes.ts";
import { requestProbes } from "./rechecks.ts";
import type { Replica } from "./replica.ts";

type Noted = Pick<Replica, "notes" | "featureLevel">;

/**
 * Returns none during an upgrade: an older DC would fence for a stop that has failed under a user.
 */
export function crashedCopies({ notes, featureLevel }: Noted): readonly CrashedCopy[] {
  return featureLevel < MANUAL_WORK_LEVEL ? [] : [...notes.crashed.values()];
}

export function crashOf({ notes, featureLevel }: Noted, place: Place): CrashedCopy | undefined {
  return featureLevel < MANUAL_WORK_LEVEL ? undefined : notes.crashed.get(keyOf(place));
}

export function hasCrashed(replica: Noted, place: Place): boolean {
  return crashOf(replica, place) !== undefined;
}

/** Call for every result. Without monitors, a restart by hand would go unnoticed. */
export function noteWatch({ notes }: Replica, node: NodeName, result: OperationResult): void {
  const { resource, task, intervalMs } = result.operation;
  const key = keyOf({ resource, node });
  const crash = notes.crashed.get(key);
  const isUnwatched = intervalMs > 0 && result.status === "cancelled";
  if (crash !== undefined && (isUnwatched || (task === "stop" && result.callId > crash.callId)))
    notes.crashed.set(key, { ...crash, isUnwatched });
}

/**
 * Call for every result that was not cancelled, in the order of the calls. `isClaim` is true for
 * the history of a claimed executor, which repeats earlier results but may lack the monitor's.
 */
export function noteCrash(
  replica: Replica,
  { node, isClaim }: { readonly node: NodeName; readonly isClaim: boolean },
  result: OperationResult,
): void {
  const { crashed } = replica.notes;
  const { operation, callId, status, rc } = result;
  const { resource, task, intervalMs, targetRc } = operation;
  const key = keyOf({ resource, node });
  // Only a successful stop ends the recovery
  if (task === "demote" || task === "notify" || (task === "stop" && isFailure(result))) return;
  if (isClaim && callId < (crashed.get(key)?.callId ?? 0)) return;
  const isFailedMonitor = intervalMs > 0 && isFailure(result) && !meansActive(rc);
  if (!isFailedMonitor) return void crashed.delete(key);
  if (status !== "done" || rc !== OCF_EXIT.notRunning || crashed.has(key)) return;
  // A monitor with changed parameters does not see the copy that runs under the previous ones
  const held = holderDefinition(replica, { resource, node });
  const isChanged = held !== undefined && !isSameDefinition(held, operation);
  if (isChanged && operation.meta[AS_RUNNING_META] === undefined) return;
  const role = targetRc === OCF_EXIT.promoted ? "promoted" : "started";
  const mayMigrate = MIGRATABLE_META in operation.meta;
  crashed.set(key, { resource, node, role, callId, ...(mayMigrate && { mayMigrate }) });
  const roles = replica.notes.lastRoles.get(resource);
  if (mayMigrate && roles !== undefined)
    replica.notes.lastRoles.set(resource, { ...roles, crashedOn: node });
}

/** Call after a command that may have ended holders without a result. */
export function pruneCrashes(replica: Replica): void {
  const { notes, ledger, transition } = replica;
  for (const [key, { resource, node, mayMigrate }] of notes.crashed) {
    if (holdersOf(ledger, resource).some((holder) => holder.node === node)) continue;
    notes.crashed.delete(key);
    if (mayMigrate === true) requestProbes(replica, resource, transition);
  }
}

function keyOf({ resource, node }: Place): string {
  return `${resource} ${node}`;
}
