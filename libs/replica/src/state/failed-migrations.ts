/**
 * Makes probes due when a migratable resource may have changed its node unseen, and remembers the
 * targets that have failed. Source: docs/reference/live-migration.md.
 */
import { PROVISIONAL_ATTRIBUTE } from "@quorate/cib";
import type { NodeName, WallMs } from "@quorate/core";
import { INTERIM_META, type OperationResult } from "@quorate/executor";
import type { FailedMigration } from "./ledger-notes.ts";
import type { Replica } from "./replica.ts";
import { requestProbes } from "./rechecks.ts";
import { lastFailureOf, resourceHistory } from "./status-section.ts";
import { lastOperationOf } from "./unverified-history.ts";

/** Call for every result that was not cancelled, once the history has it. A claim repeats results. */
export function noteMigration(
  replica: Replica,
  { node, atMs }: { readonly node: NodeName; readonly atMs: WallMs },
  { operation, status, exitReason }: OperationResult,
): void {
  const { resource, task, transitionKey, meta } = operation;
  // The stop itself counts as the probe of its own node
  if (meta[INTERIM_META] === "probes")
    requestProbes(replica, resource, Number(transitionKey.split(":")[1]) - 1);
  if (task !== "migrate_to" || standingFailure(replica, { resource, node }) !== transitionKey)
    return;
  const { failedMigrations } = replica.notes;
  const noted = failedMigrations.get(resource);
  if (noted?.transitionKey === transitionKey) return;
  const { targets = [], rounds = 1 } = noted?.node === node ? noted : {};
  const name = meta["migrate_target"] ?? "";
  const target = { node: name, bootId: replica.nodes.get(name)?.bootId ?? null };
  const isRepeated = targets.some((one) => one.node === name);
  failedMigrations.set(resource, {
    resource,
    node,
    targets: isRepeated ? [target] : [...targets, target],
    rounds: isRepeated ? rounds + 1 : rounds,
    atMs,
    transitionKey,
    exitReason: status === "timeout" ? "it timed out" : exitReason,
  });
  requestProbes(replica, resource, replica.transition);
}

/** Call after every command. A cleanup, a stop or a successful migration ends a record. */
export function pruneFailedMigrations(replica: Replica): void {
  const { failedMigrations } = replica.notes;
  for (const [resource, one] of failedMigrations)
    if (standingFailure(replica, one) === null) failedMigrations.delete(resource);
}

/** Returns the transition key of a failed `migrate_to` that only probes have followed, or null. */
function standingFailure(
  { cib }: Replica,
  { resource, node }: Pick<FailedMigration, "resource" | "node">,
): string | null {
  const history = resourceHistory(cib, node, resource);
  const failure = history === null ? undefined : lastFailureOf(history)?.attributes;
  if (failure?.[PROVISIONAL_ATTRIBUTE] === undefined) return null;
  const last = lastOperationOf(history!)?.attributes;
  const isFollowed = Number(last?.["call-id"]) > Number(failure["call-id"]);
  return isFollowed && last!["operation"] !== "monitor" ? null : failure["transition-key"]!;
}
