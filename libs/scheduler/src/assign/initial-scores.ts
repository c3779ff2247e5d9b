/**
 * Computes each resource's node scores before assignment begins (see
 * libs/scheduler/rules/2-assignment.md C3 to C13, D7).
 */
import { findAction } from "../actions/find-or-create-action.ts";
import { addColocation } from "../constraints/colocation.ts";
import { applyLocations } from "../constraints/location.ts";
import { placedParts } from "../model/bundle.ts";
import type { Cluster } from "../model/cluster.ts";
import type { Node, Resource } from "../model/working-types.ts";
import { cloneOf, displayId, guestOf, leavesOf, mayChange } from "../model/resource.ts";
import { DISCOVERY } from "../model/score-table.ts";
import { addScores, INFINITY } from "../model/score.ts";
import { countsFailures, effectiveFailCount } from "../read/history/fail-counts.ts";
import { bannedWhole } from "../read/history/match-history-to-resource.ts";
import { addNodeScore, ban } from "../read/resources.ts";
import { applyShutdownLocks } from "../read/shutdown-locks.ts";
import type { ScoreTerm } from "../types.ts";
import { addContainerCriteria } from "./remote-assignment.ts";
import { applyRollingMoves, applyRollingStops } from "./rolling-placement.ts";

export function applyCriteria(cluster: Cluster): void {
  applyShutdownLocks(cluster);
  applyLocations(cluster);
  applyRollingMoves(cluster);
  applyRollingStops(cluster);
  for (const resource of cluster.resources)
    for (const leaf of leavesOf(resource)) addStickiness(cluster, leaf);
  const elsewhere = ban("location", "resource-discovery is exclusive to other nodes");
  for (const node of cluster.nodes) {
    const failing = countsFailures(node);
    for (const resource of cluster.resources) {
      if (failing) for (const leaf of leavesOf(resource)) banByThreshold(cluster, leaf, node);
      if (resource.exclusiveDiscovery) restrictDiscovery(resource, node, elsewhere);
    }
  }
}

/** Adds stickiness to the current node's score, if the resource runs on exactly one node. */
function addStickiness(cluster: Cluster, leaf: Resource): void {
  if (cluster.options.ignoresStickiness === true) return;
  const { stickiness } = leaf.settings;
  const [node, other] = leaf.runningOn;
  if (!mayChange(leaf) || stickiness < 1 || node === undefined || other !== undefined) return;
  if (!cluster.options.symmetricCluster && !leaf.scores.has(node.index)) return;
  addNodeScore(cluster, leaf, node.index, {
    source: "stickiness",
    id: "resource-stickiness",
    score: stickiness,
    text: `it runs there`,
  });
}

/**
 * Bans a primitive from a node where it reached migration-threshold. For an anonymous clone, bans
 * the whole clone.
 */
function banByThreshold(cluster: Cluster, leaf: Resource, node: Node): void {
  if (findClear(leaf, node) || cluster.amended.of(node.name, displayId(leaf)).isOverlooked) return;
  const text = thresholdReached(cluster, leaf, node);
  if (text !== null)
    addNodeScore(
      cluster,
      bannedWhole(leaf),
      node.index,
      ban("failcount", text, "migration-threshold"),
    );
}

/**
 * Returns an explanation if the resource has reached migration-threshold on the node, else null.
 */
export function thresholdReached(cluster: Cluster, leaf: Resource, node: Node): string | null {
  const { migrationThreshold } = leaf.settings;
  if (migrationThreshold === 0 || leaf.failureIgnored) return null;
  const count = countWithFillers(cluster, leaf, node);
  if (count === 0 || count < migrationThreshold) return null;
  const failure = failureOn(leaf, node);
  if (migrationThreshold >= INFINITY) return failure ?? "it failed there permanently";
  const text = `it failed there ${count >= INFINITY ? "permanently" : count === 1 ? "once" : `${count} times`}, migration-threshold is ${migrationThreshold}`;
  return failure === undefined ? text : `${text} (${failure})`;
}

/**
 * Returns the description of the resource's failure on a node. The instances of an anonymous clone
 * share a fail count, but only one instance records the failure, so all instances are searched.
 */
function failureOn(leaf: Resource, node: Node): string | undefined {
  const clone = leaf.unique ? null : cloneOf(leaf);
  const alike =
    clone === null ? [leaf] : leavesOf(clone).filter(({ configId }) => configId === leaf.configId);
  return alike
    .map((one) => one.failures[node.index])
    .find((text) => text !== undefined && text !== "");
}

/**
 * Returns the resource's fail count on a node. A container's count includes the fail counts of the
 * resources inside the container, because restarting the container is how those resources are
 * recovered.
 */
function countWithFillers(cluster: Cluster, leaf: Resource, node: Node): number {
  if (guestOf(leaf)?.inBundle === true) return effectiveFailCount(cluster, leaf, node).count;
  return leaf.fillers.reduce(
    (sum, filler) => addScores(sum, effectiveFailCount(cluster, filler, node).count),
    effectiveFailCount(cluster, leaf, node).count,
  );
}

function findClear(leaf: Resource, node: Node): boolean {
  return findAction(leaf, "clear_failcount", node) !== null;
}

function restrictDiscovery(resource: Resource, node: Node, elsewhere: ScoreTerm): void {
  if (
    resource.scores.has(node.index) &&
    resource.scores.discovery(node.index) !== DISCOVERY.exclusive
  ) {
    resource.scores.set(node.index, -INFINITY);
    resource.terms.push({
      node: node.index,
      term: elsewhere,
    });
  }
  for (const child of resource.kind === "bundle" ? placedParts(resource) : resource.children)
    restrictDiscovery(child, node, elsewhere);
}

/** Adds the implicit colocations and bans of groups, bundles, containers and connections. */
export function addInternalColocations(cluster: Cluster, resource: Resource): void {
  if (resource.kind === "bundle") colocateReplicas(cluster, resource);
  if (resource.kind === "group" && resource.group?.colocated === true) {
    resource.children.forEach((member, position) => {
      const previous = resource.children[position - 1];
      if (previous === undefined) return;
      addColocation(cluster, {
        id: resource.id,
        score: INFINITY,
        dependent: member,
        primary: previous,
        dependentRole: "Unknown",
        primaryRole: "Unknown",
        attribute: "#uname",
        influence: member.settings.critical,
        explicit: false,
      });
    });
  }
  if (resource.kind === "primitive") addContainerCriteria(cluster, resource);
  for (const child of resource.children) addInternalColocations(cluster, child);
}

/**
 * The score with which a bundle's remote connection is colocated with its container. The score is
 * finite because the connection, unlike the replica's IP address, also works from another node.
 */
const CONNECTION_SCORE = 10_000;

function colocateReplicas(cluster: Cluster, bundle: Resource): void {
  const colocate = (dependent: Resource | null, primary: Resource, score: number): void => {
    if (dependent === null || !mayChange(dependent)) return;
    addColocation(cluster, {
      id: bundle.id,
      score,
      dependent,
      primary,
      dependentRole: "Unknown",
      primaryRole: "Unknown",
      attribute: "#uname",
      influence: true,
      explicit: false,
    });
  };
  for (const { container, address, connection } of bundle.bundle?.replicas ?? []) {
    colocate(connection, container, CONNECTION_SCORE);
    colocate(address, container, INFINITY);
  }
}
