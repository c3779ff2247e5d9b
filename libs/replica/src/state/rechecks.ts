/**
 * Nobody knows what has happened in maintenance. When it ends, the histories that it covered are
 * outdated until an operation of a later transition has replaced them.
 * Source: docs/adr/0044-unverified-states.md.
 */
import { type Cib, type XmlElement, child, configurationOf, isTrue } from "@quorate/cib";
import type { NodeName, ResourceId } from "@quorate/core";
import { RESTART_SESSION_PREFIX, NO_QUORUM_SESSION_PREFIX } from "@quorate/executor";
import type { Command } from "./command.ts";
import { allHolders } from "./holder-ledger.ts";
import { maintenanceSettings } from "./maintenance-settings.ts";
import type { Rechecks } from "./ledger-notes.ts";
import type { Replica } from "./replica.ts";
import { configuredId } from "./resource-index.ts";
import { historyOf, nodeState, transientAttributes } from "./status-section.ts";
import { isPresumed, mayBeActive, transitionOf } from "./unverified-history.ts";

const LOCAL_SESSIONS = [NO_QUORUM_SESSION_PREFIX, RESTART_SESSION_PREFIX];

/** True if the history says nothing about the time since a maintenance. */
export function needsRecheck(rechecks: Rechecks, node: NodeName, history: XmlElement): boolean {
  const { id = "", class: kind } = history.attributes;
  const last = lastUnwatchedTransition(rechecks, node, id);
  if (last < 0 || kind === "stonith") return false;
  // A presumption has the number of its transition, and stays beside the failure of a probe
  const isUnprobed = isPresumed(history) && history.children.length === 1;
  return isUnprobed || lastTransitionOf(history) <= last;
}

/** Returns the last transition whose probes of the copy do not count, or -1. */
export function lastUnwatchedTransition(
  rechecks: Rechecks,
  node: NodeName,
  id: ResourceId,
): number {
  const primitive = configuredId(id);
  return Math.max(
    rechecks.primitives.get(primitive) ?? -1,
    rechecks.nodes.get(node) ?? -1,
    rechecks.departures.get(node)?.get(primitive) ?? -1,
  );
}

/** Outdates the resource's histories up to this transition, on all nodes. */
export function requestProbes({ notes }: Replica, resource: ResourceId, transition: number): void {
  const { primitives } = notes.rechecks;
  const id = configuredId(resource);
  primitives.set(id, Math.max(transition, primitives.get(id) ?? 0));
}

/** Call after every command. `before` is the CIB that the command has found. */
export function updateRechecks(replica: Replica, command: Command, before: Cib): void {
  if (command.kind === "transitionEnded" && command.outcome === "complete")
    return prune(replica, command.transition);
  if (replica.cib === before) return;
  const { rechecks } = replica.notes;
  const recheck = (id: ResourceId): void =>
    void rechecks.primitives.set(configuredId(id), replica.transition);
  const old = maintenanceSettings(configurationOf(before.root));
  const current = maintenanceSettings(configurationOf(replica.cib.root));
  if (old !== current)
    for (const [id, text] of old.primitives) if (current.primitives.get(id) !== text) recheck(id);
  for (const earlier of child(before.root, "status")?.children ?? []) {
    const node = earlier.attributes["uname"] ?? "";
    const state = nodeState(replica.cib, node);
    if (state === earlier && old === current) continue;
    const was = nodeMaintenance(old.nodes.get(node), earlier);
    // A copy that has left a node which nobody watched may have been moved by hand
    const hasLeft =
      earlier.attributes["in_ccm"] === "false" && earlier.attributes["expected"] === "down";
    if (was !== "" || hasLeft) for (const id of endedCopies(earlier, state)) recheck(id);
    if (was === "" || was === nodeMaintenance(current.nodes.get(node), state)) continue;
    rechecks.nodes.set(node, replica.transition);
    for (const holder of allHolders(replica.ledger))
      if (holder.node === node) recheck(holder.resource);
  }
}

/**
 * Returns a text that changes whenever the node's maintenance may have ended, or "" without one.
 */
export function nodeMaintenance(configured: string | undefined, state: XmlElement | null): string {
  const value = state === null ? undefined : transientAttributes(state).get("maintenance");
  if (configured === undefined && !isTrue(value ?? null)) return "";
  return `${configured} ${value}`;
}

function endedCopies(before: XmlElement, after: XmlElement | null): readonly ResourceId[] {
  const current = after === null ? [] : historyOf(after);
  const unchanged = new Set(current);
  const idOf = ({ attributes }: XmlElement): string => attributes["id"] ?? "";
  const changed = historyOf(before).filter((one) => !unchanged.has(one) && mayBeActive(one));
  if (changed.length === 0) return [];
  const active = new Set(current.filter(mayBeActive).map(idOf));
  return changed.map(idOf).filter((id) => !active.has(id));
}

/**
 * A node that has left is probed when it returns. Its own maintenance stays noted, because only
 * such a probe precedes the stop for new parameters, and finds a copy that runs under those.
 */
function prune({ notes: { rechecks }, nodes, cib }: Replica, completed: number): void {
  if (rechecks.primitives.size + rechecks.nodes.size === 0) return;
  const due = { primitives: new Set<string>(), nodes: new Set<string>() };
  for (const [node, { condition }] of nodes) {
    if (condition === "left") due.nodes.add(node);
    const state = condition === "left" ? null : nodeState(cib, node);
    for (const history of state === null ? [] : historyOf(state)) {
      if (!needsRecheck(rechecks, node, history)) continue;
      due.primitives.add(configuredId(history.attributes["id"] ?? ""));
      due.nodes.add(node);
    }
  }
  for (const kind of ["primitives", "nodes"] as const)
    for (const [name, last] of rechecks[kind])
      if (last < completed && !due[kind].has(name)) rechecks[kind].delete(name);
}

/** A node without quorum numbers its own rounds, which say nothing about transitions. */
function lastTransitionOf({ children }: XmlElement): number {
  const ordered = children.filter(
    ({ attributes }) =>
      attributes["interval"] === "0" &&
      !LOCAL_SESSIONS.some((prefix) => attributes["transition-key"]?.includes(`:${prefix}`)),
  );
  return Math.max(0, ...ordered.map((entry) => transitionOf(entry) || 0));
}
