/**
 * Remembers the primitives that have had a holder or a maintenance in each node's current boot. A
 * copy may outlive its provider, so their failed probes are never read as "not running".
 */
import { type Cib, configurationOf } from "@quorate/cib";
import type { NodeName, ResourceId } from "@quorate/core";
import type { OperationResult } from "@quorate/executor";
import { evidenceOf } from "./holder-evidence.ts";
import { holdersOf } from "./holder-ledger.ts";
import type { Place } from "./ledger-notes.ts";
import { maintenanceSettings } from "./maintenance-settings.ts";
import { nodeMaintenance } from "./rechecks.ts";
import type { Replica } from "./replica.ts";
import { configuredId, resourceIndex } from "./resource-index.ts";
import { historyOf, nodeState } from "./status-section.ts";

export function isUnusedInBoot(replica: Replica, { resource, node }: Place): boolean {
  const { cib, ledger } = replica;
  const id = configuredId(resource);
  if (usedOn(replica, node)?.has(id) === true) return false;
  const local = holdersOf(ledger, id).filter((holder) => holder.node === node);
  // A granted start may never be sent. If it was, the executor keeps the probe strict
  if (local.some(({ grant, source }) => grant === undefined || source !== undefined)) return false;
  return (
    !maintenanceSettings(configurationOf(cib.root)).primitives.has(id) &&
    !isInMaintenance(cib, node)
  );
}

/** Call for every result that was not cancelled. */
export function noteUse(replica: Replica, node: NodeName, result: OperationResult): void {
  const { resource, task, meta } = result.operation;
  const evidence = evidenceOf(result);
  if (task === "stop" || (evidence !== "none" && evidence !== "stopped"))
    markUsed(replica, node, [resource]);
  const target = task === "migrate_to" ? meta["migrate_target"] : undefined;
  if (target !== undefined) markUsed(replica, target, [resource]);
}

/** Call after every command. `before` is the CIB that the command has found. */
export function noteMaintenances(replica: Replica, before: Cib): void {
  if (replica.cib === before) return;
  const isReconfigured = configurationOf(before.root) !== configurationOf(replica.cib.root);
  const { primitives } = maintenanceSettings(configurationOf(before.root));
  for (const node of replica.nodes.keys()) {
    if (isReconfigured) markUsed(replica, node, primitives.keys());
    if (isInMaintenance(before, node) && !isInMaintenance(replica.cib, node))
      markUsed(replica, node, resourceIndex(replica).topOf.keys());
  }
}

/** An earlier release has not noted anything, so each resource that a node knows may have run. */
export function noteEarlierUses(replica: Replica): void {
  for (const node of replica.nodes.keys()) {
    const state = nodeState(replica.cib, node);
    const ids = (state === null ? [] : historyOf(state)).map(({ attributes }) => attributes["id"]!);
    markUsed(replica, node, ids);
  }
}

/** Call after a command that may have begun a boot, or deleted primitives. */
export function pruneUses(replica: Replica): void {
  const { used } = replica.notes;
  const { topOf } = resourceIndex(replica);
  for (const [node, { primitives }] of used) {
    if (usedOn(replica, node) === undefined) used.delete(node);
    for (const id of primitives) if (!topOf.has(id)) primitives.delete(id);
  }
}

function markUsed(replica: Replica, node: NodeName, resources: Iterable<ResourceId>): void {
  const primitives = usedOn(replica, node) ?? new Set();
  for (const resource of resources) primitives.add(configuredId(resource));
  const bootId = replica.nodes.get(node)?.bootId ?? null;
  if (primitives.size > 0) replica.notes.used.set(node, { bootId, primitives });
}

function usedOn({ notes, nodes }: Replica, node: NodeName): Set<ResourceId> | undefined {
  const noted = notes.used.get(node);
  return noted?.bootId === nodes.get(node)?.bootId ? noted?.primitives : undefined;
}

function isInMaintenance(cib: Cib, node: NodeName): boolean {
  const configured = maintenanceSettings(configurationOf(cib.root)).nodes.get(node);
  return nodeMaintenance(configured, nodeState(cib, node)) !== "";
}
