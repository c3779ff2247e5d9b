/**
 * Utilization-based placement: bans nodes that lack the capacity for a resource, or for the
 * resources that must be colocated with it (see libs/scheduler/rules/2-assignment.md F4, F5).
 */
import { asDependent, asPrimary } from "../constraints/effective-colocations.ts";
import type { Capacity, Shortage } from "../model/capacity.ts";
import { addNeeds, compareCapacity, shortageOf } from "../model/capacity.ts";
import type { Cluster } from "../model/cluster.ts";
import { isAvailable } from "../model/node.ts";
import type { Colocation, Node, Resource } from "../model/working-types.ts";
import { leavesOf } from "../model/resource.ts";
import { INFINITY } from "../model/score.ts";
import { roleApplies } from "./colocation-scores.ts";
import { inHashOrder } from "./pacemaker-hash-order.ts";

/**
 * Bans the resource from nodes that lack capacity. If some node can hold the resource together with
 * all resources that must be colocated with it, bans the nodes that cannot, and returns null.
 * Otherwise bans only the nodes that cannot hold the resource alone, and returns the node with the
 * most free capacity, which then wins a tie.
 */
export function banFullNodes(cluster: Cluster, resource: Resource): Node | null {
  const usable = inHashOrder(
    cluster.nodes.filter((node) => resource.scores.has(node.index)),
  ).filter((node) => isAvailable(node) && resource.scores.get(node.index) >= 0);
  const companions = companionsOf(resource);
  const needed = totalNeeds(resource, companions);
  if (usable.some((node) => shortageOf(node.free, needed) === null)) {
    banWithout(resource, usable, needed, companions);
    return null;
  }
  const roomiest = usable.reduce<Node | null>(
    (best, node) => (best !== null && compareCapacity(best.free, node.free) <= 0 ? best : node),
    null,
  );
  banWithout(resource, usable, resource.utilization, []);
  return roomiest;
}

function banWithout(
  resource: Resource,
  nodes: readonly Node[],
  needed: Capacity,
  companions: readonly Resource[],
): void {
  for (const node of nodes) {
    const shortage = shortageOf(node.free, needed);
    if (shortage === null) continue;
    resource.scores.set(node.index, -INFINITY);
    resource.terms.push({
      node: node.index,
      term: {
        source: "utilization",
        id: shortage.name,
        score: -INFINITY,
        text: shortageText(node, shortage, companions),
      },
    });
  }
}

function shortageText(
  node: Node,
  { name, needs, has }: Shortage,
  companions: readonly Resource[],
): string {
  const together = companions.map((one) => one.id);
  const subject =
    together.length === 0 ? "it needs" : `together with colocated ${together.join(", ")} it needs`;
  return `not enough ${name}: ${subject} ${needs}, ${node.name} has ${has} left`;
}

/**
 * Returns the unassigned resources that must run on the same node as `resource`, in the order they
 * are found.
 */
function companionsOf(resource: Resource): Resource[] {
  const found = new Set<Resource>([resource]);
  collect(resource, resource, found);
  found.delete(resource);
  return [...found].filter((one) => one.provisional);
}

/** Follows mandatory colocations in both directions, depth first. */
function collect(resource: Resource, origin: Resource, found: Set<Resource>): void {
  for (const colocation of asDependent(resource)) {
    if (colocation.primary !== origin && binds(resource, colocation.primary, colocation))
      include(colocation.primary, origin, found);
  }
  for (const colocation of asPrimary(resource)) {
    if (resource.kind === "clone" && colocation.dependent.kind !== "clone") continue;
    if (colocation.dependent !== origin && binds(colocation.dependent, resource, colocation))
      include(colocation.dependent, origin, found);
  }
}

function binds(dependent: Resource, primary: Resource, colocation: Colocation): boolean {
  return colocation.score >= INFINITY && roleApplies(dependent, primary, colocation);
}

function include(resource: Resource, origin: Resource, found: Set<Resource>): void {
  if (found.has(resource)) return;
  found.add(resource);
  if (resource.kind === "group") {
    const together = resource.group?.colocated === true || resource.parent?.kind === "clone";
    for (const member of together ? resource.children : resource.children.slice(0, 1))
      include(member, origin, found);
  }
  collect(resource, origin, found);
}

/**
 * Sums the utilization of the resource and of the resources that must run with it (`companions`),
 * counting each primitive once. A bundle counts as its first container. A clone counts as one
 * instance, or as nothing if one of its instances is already counted.
 */
function totalNeeds(resource: Resource, companions: readonly Resource[]): Capacity {
  const sum: Capacity = new Map(resource.utilization);
  const counted = new Set<Resource>([resource]);
  const add = (one: Resource): void => {
    if (counted.has(one) || !one.provisional) return;
    counted.add(one);
    addNeeds(sum, one.utilization);
    const container = one.bundle?.replicas[0]?.container;
    if (container?.provisional === true) addNeeds(sum, container.utilization);
  };
  for (const companion of companions) if (companion.kind !== "clone") add(companion);
  for (const clone of companions) {
    const [first] = clone.children;
    if (
      clone.kind === "clone" &&
      first !== undefined &&
      !clone.children.some((instance) => counted.has(instance))
    )
      leavesOf(first).forEach(add);
  }
  return sum;
}
