/**
 * An unmanaged resource may have been moved to any node by hand, and the probes at the end of its
 * maintenance miss a node that is gone by then. So a node is probed for such resources before it
 * leaves, and they are not known to be absent from a node that is lost.
 * Source: docs/adr/0044-unverified-states.md.
 */
import { type Cib, type XmlElement, child, configurationOf } from "@quorate/cib";
import type { NodeName, ResourceId } from "@quorate/core";
import type { Command } from "./command.ts";
import { allHolders } from "./holder-ledger.ts";
import { maintenanceSettings } from "./maintenance-settings.ts";
import { needsRecheck, nodeMaintenance } from "./rechecks.ts";
import { type Replica, isLost } from "./replica.ts";
import { configuredId, resourceIndex } from "./resource-index.ts";
import { historyOf, nodeState, transientAttributes } from "./status-section.ts";

/** Call after `updateRechecks`. `before` is the CIB that the command has found. */
export function updateDepartures(replica: Replica, command: Command, before: Cib): void {
  if (command.kind === "transitionEnded") prune(replica);
  const { cib } = replica;
  if (cib === before) return;
  const isReconfigured = configurationOf(cib.root) !== configurationOf(before.root);
  for (const earlier of child(before.root, "status")?.children ?? []) {
    const node = earlier.attributes["uname"] ?? "";
    const state = nodeState(cib, node);
    if (state === null || (state === earlier && !isReconfigured)) continue;
    if (isLost(replica, node) && isInView(earlier) && !isInView(state))
      note(replica, node, [...unmanagedOn(replica, node), ...unprobedOn(replica, node, earlier)]);
    if (!isLeaving(state)) continue;
    const noted = new Set(isLeaving(earlier) ? unmanagedOn({ ...replica, cib: before }, node) : []);
    note(
      replica,
      node,
      unmanagedOn(replica, node).filter((id) => !noted.has(id)),
    );
  }
}

/** A holder needs no probe: the ledger already keeps its resource from starting elsewhere. */
function note(replica: Replica, node: NodeName, primitives: readonly ResourceId[]): void {
  const { departures } = replica.notes.rechecks;
  const due = primitives
    .filter((id) => replica.ledger.holders.get(id)?.some((one) => one.node === node) !== true)
    .map((id) => [id, replica.transition] as const);
  if (due.length > 0) departures.set(node, new Map([...(departures.get(node) ?? []), ...due]));
}

/** Returns the primitives that an administrator may be moving to the node. */
function unmanagedOn(replica: Replica, node: NodeName): readonly ResourceId[] {
  const { cib, ledger, nodes } = replica;
  const settings = maintenanceSettings(configurationOf(cib.root));
  const inMaintenance = [...nodes.keys()].filter(
    (name) => nodeMaintenance(settings.nodes.get(name), nodeState(cib, name)) !== "",
  );
  if (inMaintenance.includes(node)) return [...resourceIndex(replica).primitivesOf.values()].flat();
  if (inMaintenance.length === 0) return settings.unmanaged;
  const left = allHolders(ledger).filter((holder) => inMaintenance.includes(holder.node));
  return [...settings.unmanaged, ...left.map(({ resource }) => configuredId(resource))];
}

/** Returns the primitives whose maintenance has ended too recently for the node's probe. */
function unprobedOn({ notes }: Replica, node: NodeName, state: XmlElement): readonly ResourceId[] {
  return historyOf(state)
    .filter((history) => needsRecheck(notes.rechecks, node, history))
    .map(({ attributes }) => configuredId(attributes["id"] ?? ""));
}

function isInView({ attributes }: XmlElement): boolean {
  return attributes["in_ccm"] === "true";
}

function isLeaving(state: XmlElement): boolean {
  return isInView(state) && (transientAttributes(state).get("shutdown") ?? "0") !== "0";
}

function prune(replica: Replica): void {
  const { rechecks } = replica.notes;
  for (const node of rechecks.departures.keys()) {
    if (isLost(replica, node)) continue;
    const isMember = replica.nodes.get(node)?.condition === "member";
    const state = isMember ? nodeState(replica.cib, node) : null;
    if (state === null || unprobedOn(replica, node, state).length === 0)
      rechecks.departures.delete(node);
  }
}
