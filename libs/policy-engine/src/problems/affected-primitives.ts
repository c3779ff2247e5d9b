/** Finds the primitives that a problem is about. */
import type { ResourceId } from "@quorate/core";
import type { ClusterState, ResourceState, ResourceTree } from "@quorate/scheduler";

/** A top-level resource with the state of its primitives. */
export interface ResourceFamily {
  readonly top: ResourceTree;
  readonly leaves: readonly ResourceState[];
}

/**
 * Returns the top-level resource that is or contains `id`, with its primitives. Returns null if
 * `id` is not configured.
 */
export function familyOf(state: ClusterState, id: ResourceId): ResourceFamily | null {
  const byId = new Map(state.resources.map((leaf) => [leaf.id, leaf]));
  const leavesOf = (tree: ResourceTree): ResourceState[] =>
    tree.kind === "primitive" ? [byId.get(tree.id) ?? []].flat() : tree.children.flatMap(leavesOf);
  for (const top of state.tree) {
    const leaves = leavesOf(top);
    if (top.id === id || leaves.some((leaf) => isNamed(leaf, id))) return { top, leaves };
  }
  return null;
}

export function isNamed(leaf: ResourceState, id: ResourceId): boolean {
  return leaf.id === id || leaf.configId === id;
}

/** True if an enabled primitive has no instance that serves, or one of a unique clone does not. */
export function isDown(state: ClusterState, { top, leaves }: ResourceFamily): boolean {
  return leaves.some(
    ({ disabled, orphan, anonymous, id, configId }) =>
      !disabled &&
      !orphan &&
      servingInstances(state, top.kind === "clone" && !anonymous ? id : configId).length === 0,
  );
}

export function servingInstances(
  { nodes, resources }: ClusterState,
  id: ResourceId,
): readonly ResourceState[] {
  const isUp = (node: string): boolean =>
    nodes.some(({ name, online, unclean }) => name === node && online && !unclean);
  return resources.filter((one) => isNamed(one, id) && !one.failed && one.runningOn.some(isUp));
}
