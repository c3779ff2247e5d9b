/** Records that a resource is active on a node (see libs/scheduler/rules/1-state.md F11). */
import type { Cluster } from "../../model/cluster.ts";
import { applies } from "../../model/deliberate-rules.ts";
import type { Node, Resource } from "../../model/working-types.ts";
import { requiresFencing } from "../../model/resource.ts";
import { INFINITY } from "../../model/score.ts";
import { addNodeScore, ban, banEverywhere } from "../resources.ts";

export function addActive(cluster: Cluster, resource: Resource, node: Node): void {
  if (resource.runningOn.includes(node)) return;
  resource.runningOn.push(node);
  if (resource.kind === "primitive" && node.maintenance) {
    resource.managed = false;
    resource.maintenance = true;
  }
  if (!resource.managed) {
    addNodeScore(cluster, resource, node.index, {
      source: "unmanaged",
      id: "",
      score: INFINITY,
      text: "it runs there and is not managed",
    });
    // The node is deliberately added to the parent's `runningOn` once per member. The length of
    // that list matters, because a clone instance with a longer list is assigned later.
    for (let at = resource.parent; at !== null && node.online; at = at.parent)
      at.runningOn.push(node);
    return;
  }
  // Pacemaker applies `multiple-active` to the two ends of a healthy migration too
  const isMigrating =
    resource.partialMigration !== null &&
    resource.runningOn.length === 2 &&
    applies("migration-spares");
  if (resource.kind === "primitive" && isMultiplyActive(resource) && !isMigrating)
    reactToMultiple(cluster, resource);
  if (resource.parent !== null) addActive(cluster, resource.parent, node);
}

/**
 * True if the resource is active on several nodes. For a resource that does not require fencing,
 * offline and unclean nodes are not counted.
 */
export function isMultiplyActive(resource: Resource): boolean {
  const counted = requiresFencing(resource)
    ? resource.runningOn
    : resource.runningOn.filter((node) => node.online && !node.unclean);
  return counted.length > 1;
}

function reactToMultiple(cluster: Cluster, resource: Resource): void {
  if (resource.settings.multipleActive === "stop_only")
    banEverywhere(
      cluster,
      resource,
      ban("node-state", "it is active on several nodes and multiple-active is stop_only"),
    );
  if (resource.settings.multipleActive !== "block") return;
  block(resource);
  const group = resource.parent;
  if (group?.kind === "group" && group.settings.multipleActive === "block") {
    block(group);
    group.children.forEach(block);
  }
}

function block(resource: Resource): void {
  resource.managed = false;
  resource.blocked = true;
}
