/** Turns a scheduler decision into the reasons that `quorate why` shows later. */
import { scoreText } from "@quorate/cib";
import type { Assignment, Candidate } from "@quorate/scheduler";
import type { ResourceReason } from "@quorate/replica";
import type { DecisionInBrief } from "../io/effects.ts";

const CANDIDATES_MAX = 16;

/** Returns one reason for each resource that has an action. */
export function reasonsOf(decision: DecisionInBrief): readonly ResourceReason[] {
  const assignments = new Map(
    decision.assignments.map((assignment) => [assignment.resource, assignment]),
  );
  return decision.actions
    .filter(({ task }) => task.toLowerCase() !== "leave")
    .map(({ resource, task, from, to, causes }) => {
      const assignment = assignments.get(resource);
      const why =
        assignment === undefined || assignment.reason === ""
          ? causes
          : [assignment.reason, ...causes];
      return {
        resource,
        task,
        from,
        to,
        causes: why,
        candidates: assignment === undefined ? [] : candidateLines(assignment),
      };
    });
}

/** Returns one line per candidate node with its score, best first. */
export function candidateLines(assignment: Assignment): readonly string[] {
  return assignment.candidates.slice(0, CANDIDATES_MAX).map(candidateLine);
}

function candidateLine({ node, score, terms, excluded }: Candidate): string {
  const sum = terms
    .map(
      (term) =>
        `${scoreText(term.score)} ${term.text === "" ? `${term.source} ${term.id}`.trim() : term.text}`,
    )
    .join(", ");
  const head = `${node}: ${scoreText(score)}`;
  if (excluded !== null) return `${head}, cannot be used: ${excluded}`;
  return sum === "" ? head : `${head} (${sum})`;
}
