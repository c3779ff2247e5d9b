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
  return indexOf(state).families.get(id) ?? null;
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

export function servingInstances(state: ClusterState, id: ResourceId): readonly ResourceState[] {
  const isUp = (node: string): boolean =>
    state.nodes.some(({ name, online, unclean }) => name === node && online && !unclean);
  const named = indexOf(state).instances.get(id) ?? [];
  return named.filter(
    (one) => !one.failed && one.pendingTask !== "Starting" && one.runningOn.some(isUp),
  );
}

export function isPrimary({ role, pendingTask }: ResourceState): boolean {
  return role === "Promoted" && pendingTask !== "Promoting";
}

/** Both maps have a primitive under its own id and under its configured id. */
interface StateIndex {
  readonly families: ReadonlyMap<ResourceId, ResourceFamily>;
  readonly instances: ReadonlyMap<ResourceId, readonly ResourceState[]>;
}

const indexes = new WeakMap<ClusterState, StateIndex>();

function indexOf(state: ClusterState): StateIndex {
  if (!indexes.has(state)) indexes.set(state, readIndex(state));
  return indexes.get(state)!;
}

function readIndex({ resources, tree: tops }: ClusterState): StateIndex {
  const namesOf = ({ id, configId }: ResourceState): readonly ResourceId[] =>
    id === configId ? [id] : [id, configId];
  const byId = new Map(resources.map((leaf) => [leaf.id, leaf]));
  const leavesOf = (tree: ResourceTree): ResourceState[] =>
    tree.kind === "primitive" ? [byId.get(tree.id) ?? []].flat() : tree.children.flatMap(leavesOf);
  const families = new Map<ResourceId, ResourceFamily>();
  for (const top of tops) {
    const family = { top, leaves: leavesOf(top) };
    for (const name of [top.id, ...family.leaves.flatMap(namesOf)])
      if (!families.has(name)) families.set(name, family);
  }
  const instances = new Map<ResourceId, readonly ResourceState[]>();
  for (const leaf of resources)
    for (const name of namesOf(leaf)) instances.set(name, [...(instances.get(name) ?? []), leaf]);
  return { families, instances };
}
