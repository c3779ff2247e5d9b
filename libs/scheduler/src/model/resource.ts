/** What a resource stands in, what stands in it, and where it runs. */
import type { Role } from "../types.ts";
import type { Agent } from "./definition.ts";
import type { Node, PromotionState, Resource } from "./objects.ts";
import { rank } from "./role.ts";

/** The outermost group or clone it stands in; in a bundle every part is by itself. */
export function topOf(resource: Resource): Resource {
  let top = resource;
  while (top.parent !== null && top.parent.kind !== "bundle") top = top.parent;
  return top;
}

/** The same, where a bundle counts as a whole. */
export function wholeOf(resource: Resource): Resource {
  const top = topOf(resource);
  return top.parent ?? top;
}

export function isAncestor(ancestor: Resource, resource: Resource): boolean {
  for (let at = resource.parent; at !== null; at = at.parent) if (at === ancestor) return true;
  return false;
}

/** The primitives below, in order; a primitive is its own leaf. A bundle goes by replica. */
export function leavesOf(resource: Resource): Resource[] {
  if (resource.kind === "primitive") return [resource];
  const leaves: Resource[] = [];
  collectLeaves(resource, leaves);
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

/** Of a group, clone or bundle: the role of what is furthest in it. */
export function highestRole(resource: Resource): Role {
  return leavesOf(resource).reduce<Role>(
    (highest, leaf) => (rank(leaf.role) > rank(highest) ? leaf.role : highest),
    "Stopped",
  );
}

/** Innermost clone a resource stands in, or is. */
export function cloneOf(resource: Resource): Resource | null {
  for (let at: Resource | null = resource; at !== null; at = at.parent)
    if (at.clone !== null) return at;
  return null;
}

/** Members of a group in a promotable clone share the group's. */
export function promotionOf(resource: Resource): PromotionState | null {
  return (
    resource.promotion ?? (resource.parent?.kind === "group" ? resource.parent.promotion : null)
  );
}

export function isFenceDevice(resource: Resource): boolean {
  return resource.agent.class === "stonith";
}

/** Whether the agent is the one that connects remote and guest nodes. */
export function isConnectionAgent(agent: Agent): boolean {
  return agent.class === "ocf" && agent.provider === "pacemaker" && agent.type === "remote";
}

/** The guest node that a container holds. */
export function guestOf(container: Resource): Node | null {
  return container.fillers.find((filler) => filler.remoteNode !== null)?.remoteNode ?? null;
}

/** What must be safe before a start: confirmed fencing, or only quorum. */
export function requiresFencing(resource: Resource): boolean {
  return resource.requires === "fencing" || resource.requires === "unfencing";
}

/** The node it counts as running on when there are several (1-state F12). */
export function currentNode(resource: Resource): Node | null {
  const first = resource.runningOn[0] ?? null;
  const source = resource.partialMigration?.source;
  if (source !== undefined && resource.runningOn.includes(source)) return source;
  if (requiresFencing(resource)) return first;
  return resource.runningOn.find((node) => node.online && !node.unclean) ?? first;
}

/** Id as people see it: instances of anonymous clones have no number. */
export function displayId(resource: Resource): string {
  return !resource.unique ? resource.configId : resource.id;
}

/** Active as far as anybody can tell: on an unclean node it may well be. */
export function isActive(resource: Resource): boolean {
  return resource.runningOn.some((node) => node.unclean || node.online || !resource.managed);
}
