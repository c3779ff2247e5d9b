/**
 * An unmanaged resource has the score INFINITY on its node. Pacemaker passes that score on to the
 * choice of a primary through any colocation, so that unmanaging a resource can cause a switchover.
 * Source: `unmanaged-dependent` in docs/reference/pacemaker-differences.md.
 */
import { asPrimary } from "../constraints/effective-colocations.ts";
import { leavesOf, mayChange } from "../model/resource.ts";
import type { ScoreTable } from "../model/score-table.ts";
import { INFINITY, addScores } from "../model/score.ts";
import type { Resource } from "../model/working-types.ts";

/** Returns the scores that the resource would have on Quorate's nodes if it were managed. */
export function unpinnedScores(resource: Resource): ScoreTable {
  let { scores } = resource;
  for (const { index, baseScore, isRecordedByQuorate } of resource.runningOn) {
    if (!isRecordedByQuorate || scores.get(index) < INFINITY) continue;
    const terms = resource.terms.flatMap(({ node, term }) => (node === index ? [term] : []));
    const others = terms.filter(({ source }) => source !== "unmanaged" && source !== "pin");
    if (others.length === terms.length) continue;
    const stickiness = mayChange(resource) ? 0 : Math.max(resource.settings.stickiness, 0);
    const sum = others.reduce((total, { score }) => addScores(total, score), baseScore);
    scores = scores.copy();
    scores.set(index, addScores(sum, stickiness));
  }
  return scores;
}

/**
 * A dependent of a role inherits `pulls`, the scores of the instances by node index. Returns their
 * upper limit, so that an unmanaged resource beside one instance attracts nothing from another.
 */
export function pullLimit(
  { runningOn: [node] }: Resource,
  clone: Resource,
  pulls: ReadonlyMap<number, number>,
): number {
  const own = node?.isRecordedByQuorate === true ? pulls.get(node.index) : undefined;
  if (own === undefined || own === Math.max(...pulls.values())) return INFINITY;
  const tied = new Set([clone]);
  // The iteration also visits the resources that it adds
  for (const one of tied) for (const { dependent } of asPrimary(one)) tied.add(dependent);
  return [...tied].flatMap(leavesOf).every(mayChange) ? INFINITY : own;
}
