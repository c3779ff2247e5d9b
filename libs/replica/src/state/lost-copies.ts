/**
 * Remembers the resources that were lost with their node while the cluster did not manage them.
 * The fencing erases their history, so they would look as if an administrator had stopped them.
 */
import { configurationOf } from "@quorate/cib";
import type { NodeName, ResourceId } from "@quorate/core";
import { allHolders, holdersOf, isObserved } from "./holder-ledger.ts";
import { maintenanceSettings } from "./maintenance-settings.ts";
import type { Replica } from "./replica.ts";
import { configuredId } from "./resource-index.ts";

/** Call before the ledger releases a node that has not left in order. */
export function noteLostCopies({ cib, ledger, notes }: Replica, node: NodeName): void {
  const { primitives } = maintenanceSettings(configurationOf(cib.root));
  if (primitives.size === 0) return;
  for (const holder of allHolders(ledger)) {
    const id = configuredId(holder.resource);
    if (holder.node === node && isObserved(holder) && primitives.has(id))
      notes.lostCopies.set(id, node);
  }
}

/** Call after every command. A record ends when the resource runs, is managed, or is deleted. */
export function pruneLostCopies({ cib, ledger, nodes, notes: { lostCopies } }: Replica): void {
  if (lostCopies.size === 0) return;
  const { primitives } = maintenanceSettings(configurationOf(cib.root));
  const runs = (id: ResourceId): boolean =>
    holdersOf(ledger, id).some(
      (one) => isObserved(one) && nodes.get(one.node)?.condition === "member",
    );
  for (const id of lostCopies.keys()) if (!primitives.has(id) || runs(id)) lostCopies.delete(id);
}
