/**
 * Filters problems for status output. A problem stays open for a while after its cause has gone, so
 * that alerts do not flap. The status must not show such a problem beside a resource state that
 * contradicts the problem.
 */
import type { ClusterState } from "@quorate/scheduler";
import { type Replica, configuredId } from "@quorate/replica";
import type { Recorded } from "../condition.ts";
import { isHeldByUser, isHold } from "../rules/hold-findings.ts";
import {
  type ResourceFamily,
  familyOf,
  isDown,
  isNamed,
  isPrimary,
  servingInstances,
} from "./affected-primitives.ts";

/** Drops the problems that `state` contradicts. A flapping problem stays, with an adjusted text. */
export function currentProblems(
  problems: readonly Recorded[],
  state: ClusterState,
  { ledger }: Pick<Replica, "ledger">,
): readonly Recorded[] {
  return problems.flatMap((problem) => {
    const { resource, isFlapping = false } = problem;
    if (resource === null) return [problem];
    if (problem.kind === "resource-unconfirmed") {
      const holders = ledger.holders.get(configuredId(resource)) ?? [];
      return holders.some(({ node }) => node === problem.node) ? [problem] : [];
    }
    if (problem.kind === "resource-on-stopped-node") {
      const { stranded } = state.nodes.find(({ name }) => name === problem.node) ?? {};
      return stranded === undefined ? [] : [problem];
    }
    if (isHold(problem)) return isUserReleased(problem, state) ? [] : [problem];
    const family = familyOf(state, resource);
    if (family === null) return [];
    if (holds(problem, family, state)) return [problem];
    if (!isFlapping || isDown(state, family)) return [];
    const summary = `${resource} has recovered for now, but keeps failing`;
    const remedy = "`quorate events` shows the failures";
    return [{ ...problem, summary, remedy, text: `${summary}. ${remedy}` }];
  });
}

function isUserReleased(hold: Recorded, { resources }: ClusterState): boolean {
  const users = resources.filter(({ configId }) => configId === hold.facts["id"]);
  return isHeldByUser(hold) && users.every(({ managed, blocked }) => managed && !blocked);
}

function holds(
  { kind, reason, node }: Recorded,
  family: ResourceFamily,
  state: ClusterState,
): boolean {
  const { top, leaves } = family;
  const isUnpromoted = !leaves.some(
    ({ role, configId }) =>
      role === "Promoted" && servingInstances(state, configId).some(isPrimary),
  );
  if (kind === "resource-stopped" || kind === "recovering")
    return isDown(state, family) || (reason !== "unplaced" && top.promotable && isUnpromoted);
  if (kind === "resource-blocked") return leaves.some(({ blocked }) => blocked);
  if (kind === "resource-failed") return leaves.some(({ failed }) => failed);
  if (kind === "resource-unpromoted") return isUnpromoted;
  if (kind === "resource-multiple-active") return leaves.some((leaf) => leaf.runningOn.length > 1);
  // Failures inside a bundle are counted on its guest nodes
  if (kind !== "resource-banned" || top.kind === "bundle") return true;
  return state.failCounts.some(
    (count) => count.node === node && leaves.some((leaf) => isNamed(leaf, count.resource)),
  );
}
