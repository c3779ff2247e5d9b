/** Tells an executor that no other node could take over after a failed start. Source: ADR 0036. */
import { parseScore } from "@quorate/cib";
import { LAST_NODE_META } from "@quorate/executor";
import type { Assignment, Candidate } from "@quorate/scheduler";
import type { Graph } from "@quorate/transition";

const BANNED = parseScore("-INFINITY");
const FIXED: ReadonlySet<string> = new Set(["location", "failcount"]);

export function withLastNodeMarks(graph: Graph, assignments: readonly Assignment[]): Graph {
  const confined = new Set(assignments.filter(hasNoOtherNode).map(({ resource }) => resource));
  const actions = graph.actions.map((action) =>
    action.task === "start" && confined.has(action.resource ?? "")
      ? { ...action, meta: { ...action.meta, [LAST_NODE_META]: "true" } }
      : action,
  );
  return { ...graph, actions };
}

function hasNoOtherNode(assignment: Assignment): boolean {
  return assignment.candidates.length > 0 && firstAlternative(assignment) === undefined;
}

/** Returns the best other node that could take over after a failed start. */
export function firstAlternative({ candidates, to }: Assignment): Candidate | undefined {
  return candidates.find((one) => one.node !== to && !staysExcluded(one));
}

/** A colocation's ban may end with the failure, because the other resource moves too. */
function staysExcluded({ exclusion, terms }: Candidate): boolean {
  // A node's own state, as in "ash is offline", has no score term
  if (exclusion?.state !== undefined) return true;
  return terms.some(({ source, score }) => score <= BANNED && FIXED.has(source));
}
