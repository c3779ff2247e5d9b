/** Reports each resource's assigned node and the scores behind the choice. */
import { sortNodes } from "../assign/colocation-scores.ts";
import { excludedBecause } from "../assign/explain-choice.ts";
import { excludedText } from "../assign/reason-text.ts";
import type { Cluster } from "../model/cluster.ts";
import type { Resource } from "../model/working-types.ts";
import { leavesOfAll, promotionOf } from "../model/resource.ts";
import type { Assignment, Candidate, ScoreTerm } from "../types.ts";

/**
 * Reports the assignments. Candidate nodes are listed only for the resource ids in `ranked`, or for
 * all resources if `ranked` is null.
 */
export function reportAssignments(
  cluster: Cluster,
  ranked: ReadonlySet<string> | null,
): Assignment[] {
  const leaves = leavesOfAll(cluster.resources).filter(
    (leaf) => !leaf.orphan || leaf.runningOn.length > 0,
  );
  return leaves.map((leaf) =>
    reportAssignment(
      leaf,
      ranked === null || ranked.has(leaf.id) ? candidatesOf(cluster, leaf) : [],
    ),
  );
}

/** Drops the fields that only the scheduler's own explanations read. */
export function publishedAssignment(full: Assignment): Assignment {
  const { promotion, listsExclusions: _lists, ...assignment } = full;
  const candidates = assignment.candidates.map(({ exclusion: _parts, ...candidate }) => candidate);
  if (promotion === undefined) return { ...assignment, candidates };
  const { score, terms, reason } = promotion;
  return { ...assignment, candidates, promotion: { score, terms, reason } };
}

function reportAssignment(resource: Resource, candidates: readonly Candidate[]): Assignment {
  return {
    resource: resource.id,
    from: resource.runningOn.map((node) => node.name),
    to: resource.assigned?.name ?? null,
    role: resource.nextRole,
    candidates,
    reason: resource.choice ?? "it was not considered for assignment",
    listsExclusions: resource.choice !== null && resource.choice === resource.exclusionList,
    ...reportPromotion(resource),
  };
}

function reportPromotion(resource: Resource): Pick<Assignment, "promotion"> {
  const promotion = promotionOf(resource);
  if (promotion === null || promotion.choice === null) return {};
  return {
    promotion: {
      score: promotion.index,
      terms: promotion.terms.filter(({ score }) => score !== 0),
      reason: promotion.choice,
      ...(promotion.obstacle && { obstacle: promotion.obstacle }),
    },
  };
}

/** Returns the candidate nodes: the chosen node first, then the others in ranking order. */
function candidatesOf(cluster: Cluster, resource: Resource): Candidate[] {
  const ranking = resource.ranking ?? sortNodes(cluster, resource.scores, resource.assigned);
  const chosen = resource.assigned === null ? -1 : ranking.indexOf(resource.assigned);
  const sorted = chosen > 0 ? [ranking[chosen]!, ...ranking.toSpliced(chosen, 1)] : ranking;
  const terms = termsByNode(resource);
  return sorted.map((node) => {
    const [score, own] = [resource.scores.get(node.index), terms[node.index] ?? []];
    const exclusion = excludedBecause(resource, node);
    if (exclusion === null) return { node: node.name, score, terms: own, excluded: null };
    const excluded = excludedText(node.name, exclusion);
    return { node: node.name, score, terms: own, excluded, exclusion };
  });
}

/** Groups the resource's non-zero score terms by `Node.index`. */
function termsByNode(resource: Resource): readonly ScoreTerm[][] {
  const terms: ScoreTerm[][] = [];
  for (const { node, term } of resource.terms) {
    if (term.score === 0) continue;
    const known = terms[node];
    if (known === undefined) terms[node] = [term];
    else known.push(term);
  }
  return terms;
}
