/** Applies the amendments that concern placement and actions. */
import type { Amendment } from "../model/amendment.ts";
import { type Cluster, markForFencing } from "../model/cluster.ts";
import { findNode } from "../model/find-node.ts";
import { displayId, topOf } from "../model/resource.ts";
import { DISCOVERY } from "../model/score-table.ts";
import { INFINITY } from "../model/score.ts";
import type { Node, PlannedAction, Resource } from "../model/working-types.ts";
import { addNodeScore, ban } from "../read/resources.ts";
import { requestAction } from "./find-or-create-action.ts";

/** The preferences of several members of a group must not add up to INFINITY. */
const PREFERENCE = 50_000;

const OF_PLACEMENT = ["stop", "demote", "pin", "ban", "ban-promotion"] as const;

/** Call after the states of the nodes have been read. A node that is leaving is not fenced. */
export function applyFencings(cluster: Cluster, amendments: readonly Amendment[]): void {
  for (const { kind, node: name, reason } of cluster.options.fencingEnabled ? amendments : []) {
    const node = kind === "fence" ? findNode(cluster, name) : null;
    if (node?.online === true && !node.shutdown) markForFencing(node, reason);
  }
}

function isOfPlacement(
  amendment: Amendment,
): amendment is Amendment & { readonly kind: (typeof OF_PLACEMENT)[number] } {
  return OF_PLACEMENT.some((kind) => kind === amendment.kind);
}

/** Call after the histories have been read. */
export function applyAmendments(cluster: Cluster, all: readonly Amendment[]): void {
  const amendments = all.filter(isOfPlacement);
  if (amendments.length === 0) return;
  const byId = Map.groupBy(cluster.allResources, displayId);
  const byConfigId = Map.groupBy(cluster.allResources, ({ configId }) => configId);
  const named = ({ kind, resource }: Amendment): readonly Resource[] =>
    byId.get(resource) ?? (kind === "ban" ? byConfigId.get(resource) : undefined) ?? [];
  const pinned = new Map<Resource, readonly Node[]>();
  // A pin overrules the demand for a stop
  const rank = ({ kind }: Amendment): number => (kind === "pin" ? 0 : 1);
  for (const amendment of amendments.toSorted((a, b) => rank(a) - rank(b)))
    for (const resource of named(amendment)) {
      const { kind, reason } = amendment;
      if (kind === "ban" || kind === "ban-promotion") {
        const node = cluster.nodes.find(({ name }) => name === amendment.node);
        if (node === undefined) continue;
        if (kind === "ban") addNodeScore(cluster, resource, node.index, ban("order", reason));
        else banPromotion(cluster, topOf(resource), [node], { id: "", text: reason });
        continue;
      }
      const nodes = [...resource.runningOn, ...resource.danglingSources];
      const node = nodes.find(({ name }) => name === amendment.node);
      if (node === undefined || !resource.managed) continue;
      amend(cluster, resource, node, { kind, reason });
      if (kind === "pin") pinned.set(resource, [...(pinned.get(resource) ?? []), node]);
    }
  for (const [resource, nodes] of pinned) stopOtherCopies(cluster, resource, nodes);
}

/** Call after the constraints have been applied: a preference admits no resource to a node. */
export function applyPreferences(cluster: Cluster, amendments: readonly Amendment[]): void {
  for (const { kind, resource: id, node: name, reason: text } of amendments) {
    if (kind !== "prefer" && kind !== "stick") continue;
    const resource = cluster.byId.get(id);
    const node = findNode(cluster, name);
    if (resource === undefined || node === null || !resource.scores.has(node.index)) continue;
    const score = kind === "prefer" ? PREFERENCE : lostStickiness(resource);
    if (score > 0)
      addNodeScore(cluster, resource, node.index, { source: "plan", id: "", score, text });
  }
}

function lostStickiness({ runningOn, targetRole, settings }: Resource): number {
  return runningOn.length > 0 || targetRole === "Stopped" ? 0 : settings.stickiness;
}

/**
 * The primary of an anti-colocation is placed first, and expects the dependent to make way. A pinned
 * dependent cannot. Call after the constraints have been read.
 */
export function avoidPinned(cluster: Cluster): void {
  for (const pinned of cluster.allResources.filter((resource) => resource.pinned)) {
    const text = `${displayId(pinned)} is held there`;
    const owners = new Set([pinned, pinned.parent ?? pinned, topOf(pinned)]);
    for (const colocation of [...owners].flatMap(({ thisWith }) => thisWith)) {
      const { id, score, primary, primaryRole, dependentRole, attribute } = colocation;
      const otherRole = pinned.role === "Promoted" ? "Unpromoted" : "Promoted";
      if (score > -INFINITY || dependentRole === otherRole) continue;
      const values = pinned.runningOn.map((node) => node.attributes.get(attribute));
      const nodes = cluster.nodes.filter((node) => values.includes(node.attributes.get(attribute)));
      if (primaryRole === "Promoted") {
        banPromotion(cluster, primary, nodes, { id, text });
      } else {
        for (const node of nodes.filter((free) => !primary.runningOn.includes(free)))
          addNodeScore(cluster, primary, node.index, ban("colocation", text, id));
      }
    }
  }
}

function banPromotion(
  cluster: Cluster,
  resource: Resource,
  nodes: readonly Node[],
  cause: { readonly id: string; readonly text: string },
): void {
  const scores = nodes.map((node) => ({ node, score: -INFINITY }));
  cluster.locations.push({
    ...cause,
    resource,
    scores,
    role: "Promoted",
    discovery: DISCOVERY.always,
  });
}

/** True for the one kind of operation that changes a pinned resource. */
export function stopsUnpinnedCopy({ resource, task, node, dangling }: PlannedAction): boolean {
  if (resource?.pinned !== true || task !== "stop" || node === null) return false;
  return !dangling && !resource.runningOn.includes(node);
}

/** A pin must not keep a resource active on several nodes. */
function stopOtherCopies(cluster: Cluster, resource: Resource, pinned: readonly Node[]): void {
  const { runningOn, partialMigration, role } = resource;
  // After a migration the other copy is the real one, and a primary would have to be demoted first
  if (partialMigration !== null || role === "Promoted") return;
  if (!pinned.some((node) => runningOn.includes(node))) return;
  for (const node of runningOn.filter(({ online, unclean }) => online && !unclean)) {
    if (pinned.includes(node)) continue;
    runningOn.splice(runningOn.indexOf(node), 1);
    const stop = requestAction(cluster, { resource, task: "stop", node, optional: false });
    // `requestAction` makes the actions of a pinned resource optional
    stop.optional = false;
    stop.reason = "being multiply active";
  }
}

function amend(
  cluster: Cluster,
  resource: Resource,
  node: Node,
  { kind, reason }: { readonly kind: "stop" | "demote" | "pin"; readonly reason: string },
): void {
  resource.amendmentReason ??= reason;
  if (kind === "pin") {
    resource.pinned = true;
    const term = { source: "pin", id: "", score: INFINITY, text: reason };
    for (const { index } of resource.runningOn) addNodeScore(cluster, resource, index, term);
    return;
  }
  if (resource.pinned) return;
  if (resource.amended !== "stop") resource.amended = kind;
  resource.mayMigrate = false;
  requestAction(cluster, { resource, task: kind, node, optional: false });
}
