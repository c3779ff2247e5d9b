/**
 * Determines from the scheduler's decision whether a resource move is complete, in progress or
 * impossible. Pure.
 */
import type { MoveSpec } from "@quorate/cib";
import { type Assignment, type ClusterState, type ResourceTree, type Decision } from "./types.ts";

export type MoveGoal = Omit<MoveSpec, "endMs">;

export interface MoveOutlook {
  /**
   * The state of the move:
   * - `there`: the resource runs where requested and has no actions left.
   * - `coming`: the cluster is moving the resource to the requested location.
   * - `refused`: the cluster will not move the resource there.
   * - `disabled`: the resource is stopped and disabled.
   */
  readonly kind: "coming" | "disabled" | "refused" | "there";
  /** The nodes that the resource is assigned to; empty if it will not run. */
  readonly places: readonly string[];
  /** A progress message if `kind` is `coming`; otherwise "". */
  readonly progress: string;
}

export function moveOutlook(
  { state, assignments, actions }: Decision,
  goal: MoveGoal,
): MoveOutlook {
  const parts = partsOf(state.tree, goal.resource);
  const all = assignments.filter(({ resource }) => parts.has(resource));
  const own = goal.role === "Promoted" ? promotedOf(all, state) : all;
  const wanted = own.filter(({ to }) => to !== null);
  const places = [...new Set(wanted.flatMap(({ to }) => to ?? []))].sort();
  const outlook = (kind: MoveOutlook["kind"]): MoveOutlook => ({ kind, places, progress: "" });
  const parted = state.resources.filter(({ id }) => parts.has(id));
  if (places.length === 0) {
    const isOff = own.every(({ from }) => from.length === 0) && parted.some((one) => one.disabled);
    return outlook(isOff ? "disabled" : "refused");
  }
  if (!isReached(goal, own, places)) return outlook("refused");
  const isBusy = parted.some(({ pendingTask }) => pendingTask !== null);
  const left = actions.filter(({ resource }) => parts.has(resource));
  const isPlaced = own.every(({ from, to }) => from.every((node) => node === to));
  if (left.length === 0 && !isBusy && isPlaced) return outlook("there");
  if (!isBusy && left.every(({ blocked }) => blocked)) return outlook("refused");
  return { ...outlook("coming"), progress: progressOf(own) };
}

/**
 * Returns the assignments with `from` kept only for instances that are promoted now, and `to` only
 * for instances that will be promoted.
 */
function promotedOf(all: readonly Assignment[], { resources }: ClusterState): Assignment[] {
  const promoted = new Set(resources.flatMap(({ id, role }) => (role === "Promoted" ? [id] : [])));
  return all.map((one) => ({
    ...one,
    from: promoted.has(one.resource) ? one.from : [],
    to: one.role === "Promoted" ? one.to : null,
  }));
}

/**
 * True if the assigned nodes satisfy the requested move or ban. A move of a clone is satisfied by
 * one instance on the target node.
 */
function isReached(
  { kind, node }: MoveGoal,
  own: readonly Assignment[],
  places: readonly string[],
) {
  if (kind === "ban") return !places.includes(node);
  const isClone = own.some(({ resource }) => /:\d+$/.test(resource));
  return places.includes(node) && (isClone || places.length === 1);
}

function progressOf(own: readonly Assignment[]): string {
  const leaving = own.filter(({ from, to }) => from.some((node) => node !== to));
  const some = leaving.length > 0 ? leaving : own.filter(({ to }) => to !== null);
  const nodes = [...new Set(some.flatMap(({ from, to }) => (leaving.length > 0 ? from : to)))];
  const active = own.filter(({ from }) => from.length > 0).length;
  const count = own.length === 1 ? "" : ` (${active} of ${own.length} running)`;
  return `${leaving.length > 0 ? "stopping" : "starting"} on ${nodes.join(", ")}${count}`;
}

/** Returns the ids of all primitives and instances in a resource. */
function partsOf(trees: readonly ResourceTree[], resource: string): ReadonlySet<string> {
  const matches = ({ id }: ResourceTree): boolean =>
    id === resource || id.replace(/:\d+$/, "") === resource;
  const below = ({ id, kind, children }: ResourceTree): readonly string[] =>
    kind === "primitive" ? [id] : children.flatMap(below);
  const visit = (tree: ResourceTree): readonly string[] =>
    matches(tree) ? below(tree) : tree.children.flatMap(visit);
  return new Set(trees.flatMap(visit));
}
