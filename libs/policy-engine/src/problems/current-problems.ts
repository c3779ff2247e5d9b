/**
 * Filters problems for status output. A problem stays open for a while after its cause has gone, so
 * that alerts do not flap. The status must not show such a problem beside a resource state that
 * contradicts the problem.
 */
import type { Problem } from "@quorate/core";
import type { ClusterState } from "@quorate/scheduler";
import { FLAPPING_SUFFIX } from "./problem-debounce.ts";
import { type ResourceFamily, familyOf, isDown, isNamed } from "./affected-primitives.ts";

/** Drops the problems that `state` contradicts. A flapping problem stays, with an adjusted text. */
export function currentProblems(
  problems: readonly Problem[],
  state: ClusterState,
): readonly Problem[] {
  return problems.flatMap((problem) => {
    const { resource, text } = problem;
    if (resource === null) return [problem];
    const family = familyOf(state, resource);
    if (family === null) return [];
    if (holds(problem, family, state)) return [problem];
    if (!text.endsWith(FLAPPING_SUFFIX) || isDown(state, family)) return [];
    const advice = "`quorate events` shows the failures";
    return [
      { ...problem, text: `${resource} has recovered for now, but keeps failing. ${advice}` },
    ];
  });
}

function holds({ kind, node }: Problem, family: ResourceFamily, state: ClusterState): boolean {
  const { top, leaves } = family;
  if (kind === "resource-stopped") return isDown(state, family);
  if (kind === "resource-blocked") return leaves.some(({ blocked }) => blocked);
  if (kind === "resource-failed") return leaves.some(({ failed }) => failed);
  if (kind === "resource-unpromoted") return !leaves.some(({ role }) => role === "Promoted");
  if (kind === "resource-multiple-active") return leaves.some((leaf) => leaf.runningOn.length > 1);
  // Failures inside a bundle are counted on its guest nodes
  if (kind !== "resource-banned" || top.kind === "bundle") return true;
  return state.failCounts.some(
    (count) => count.node === node && leaves.some((leaf) => isNamed(leaf, count.resource)),
  );
}
