/** Reports each resource's assigned node and the scores behind the choice. */
import { sortNodes } from "../assign/colocation-scores.ts";
import { excludedBecause } from "../assign/explain-choice.ts";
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

function reportAssignment(resource: Resource, candidates: readonly Candidate[]): Assignment {
  return {
    resource: resource.id,
    from: resource.runningOn.map((node) => node.name),
    to: resource.assigned?.name ?? null,
    role: resource.nextRole,
    candidates,
    reason: resource.choice ?? "it was not considered for assignment",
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
    },
  };
}

/** Returns the candidate nodes: the chosen node first, then the others in ranking order. */
function candidatesOf(cluster: Cluster, resource: Resource): Candidate[] {
  const ranking = resource.ranking ?? sortNodes(cluster, resource.scores, resource.assigned);
  const chosen = resource.assigned === null ? -1 : ranking.indexOf(resource.assigned);
  const sorted = chosen > 0 ? [ranking[chosen]!, ...ranking.toSpliced(chosen, 1)] : ranking;
  const terms = termsByNode(resource);
  return sorted.map((node) => ({
    node: node.name,
    score: resource.scores.get(node.index),
    terms: terms[node.index] ?? [],
    excluded: excludedBecause(resource, node),
  }));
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
