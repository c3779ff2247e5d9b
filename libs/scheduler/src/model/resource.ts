/** Helpers that query a resource's parents, members and current node. */
import type { Role } from "../types.ts";
import type { Agent } from "./resource-definition-types.ts";
import type { Node, PromotionState, Resource } from "./working-types.ts";
import { rank } from "./role.ts";

/**
 * Returns the outermost group or clone around the resource, or the resource itself if there is
 * none. An enclosing bundle does not count.
 */
export function topOf(resource: Resource): Resource {
  let top = resource;
  while (top.parent !== null && top.parent.kind !== "bundle") top = top.parent;
  return top;
}

/**
 * Returns the top-level resource that contains `resource`. Unlike `topOf`, this function also
 * returns an enclosing bundle.
 */
export function wholeOf(resource: Resource): Resource {
  const top = topOf(resource);
  return top.parent ?? top;
}

/** False if the decision must leave the resource as it is, because it is unmanaged or pinned. */
export function mayChange({ managed, pinned }: Resource): boolean {
  return managed && !pinned;
}

export function isAncestor(ancestor: Resource, resource: Resource): boolean {
  for (let at = resource.parent; at !== null; at = at.parent) if (at === ancestor) return true;
  return false;
}

/**
 * Returns all primitives in the resource, in order. For a primitive, returns just that primitive. A
 * bundle's primitives are listed replica by replica.
 */
export function leavesOf(resource: Resource): Resource[] {
  if (resource.kind === "primitive") return [resource];
  const leaves: Resource[] = [];
  collectLeaves(resource, leaves);
  return leaves;
}

/** Returns the primitives of all resources, in order. Much faster than `flatMap(leavesOf)`. */
export function leavesOfAll(resources: readonly Resource[]): Resource[] {
  const leaves: Resource[] = [];
  for (const resource of resources) collectLeaves(resource, leaves);
  return leaves;
}

function collectLeaves(resource: Resource, leaves: Resource[]): void {
  if (resource.bundle !== null) {
    for (const { address, container, connection, inside } of resource.bundle.replicas) {
      for (const part of [address, container, connection, inside])
        if (part !== null) collectLeaves(part, leaves);
    }
  } else if (resource.kind === "primitive") {
    leaves.push(resource);
  } else {
    for (const child of resource.children) collectLeaves(child, leaves);
  }
}

/** Returns the highest current role among the resource's primitives. */
export function highestRole(resource: Resource): Role {
  return leavesOf(resource).reduce<Role>(
    (highest, leaf) => (rank(leaf.role) > rank(highest) ? leaf.role : highest),
    "Stopped",
  );
}

/** Returns the resource if it is a clone, else its innermost enclosing clone, or null. */
export function cloneOf(resource: Resource): Resource | null {
  for (let at: Resource | null = resource; at !== null; at = at.parent)
    if (at.clone !== null) return at;
  return null;
}

/** Returns the promotion state. Members of a cloned group share the group's state. */
export function promotionOf(resource: Resource): PromotionState | null {
  return (
    resource.promotion ?? (resource.parent?.kind === "group" ? resource.parent.promotion : null)
  );
}

export function isFenceDevice(resource: Resource): boolean {
  return resource.agent.class === "stonith";
}

/** True for ocf:pacemaker:remote, the agent that connects to remote and guest nodes. */
export function isConnectionAgent(agent: Agent): boolean {
  return agent.class === "ocf" && agent.provider === "pacemaker" && agent.type === "remote";
}

/** Returns the guest node that runs in a container, or null. */
export function guestOf(container: Resource): Node | null {
  return container.fillers.find((filler) => filler.remoteNode !== null)?.remoteNode ?? null;
}

/**
 * True if the resource may start only after lost nodes are fenced (requires=fencing or
 * requires=unfencing).
 */
export function requiresFencing(resource: Resource): boolean {
  return resource.requires === "fencing" || resource.requires === "unfencing";
}

/**
 * Returns the resource's current node. If the resource is active on several nodes, picks one of
 * those nodes (see libs/scheduler/rules/1-state.md F12).
 */
export function currentNode(resource: Resource): Node | null {
  const first = resource.runningOn[0] ?? null;
  const source = resource.partialMigration?.source;
  if (source !== undefined && resource.runningOn.includes(source)) return source;
  if (requiresFencing(resource)) return first;
  return resource.runningOn.find((node) => node.online && !node.unclean) ?? first;
}

/** Returns the id shown to users. Anonymous clone instances are shown without their number. */
export function displayId(resource: Resource): string {
  return !resource.unique ? resource.configId : resource.id;
}

/** True if the resource may be active. A resource on an unclean node counts as active. */
export function isActive(resource: Resource): boolean {
  return resource.runningOn.some((node) => node.unclean || node.online || !mayChange(resource));
}
