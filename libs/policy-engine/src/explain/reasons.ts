/** Turns a scheduler decision into the reasons that `quorate why` shows later. */
import { scoreText } from "@quorate/cib";
import type { Assignment, Candidate } from "@quorate/scheduler";
import type { ResourceReason } from "@quorate/replica";
import type { DecisionInBrief } from "../io/effects.ts";

const CANDIDATES_MAX = 16;
/** The resources share this many characters, because their reasons form one log entry. */
const TEXT_LENGTH_MAX = 1_000_000;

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
    })
    .map((reason, _at, all) => shortened(reason, Math.floor(TEXT_LENGTH_MAX / all.length)));
}

/** Keeps the leading lines that fit, and at least the beginning of the first cause. */
function shortened(reason: ResourceReason, lengthMax: number): ResourceReason {
  const lines = [...reason.causes, ...reason.candidates];
  if (lines.reduce((sum, line) => sum + line.length, 0) <= lengthMax) return reason;
  let left = lengthMax;
  const fits = (line: string): boolean => (left -= line.length) >= 0;
  const causes = [...new Set(reason.causes)].filter(fits);
  const cut = reason.causes.slice(0, 1).map((cause) => `${cause.slice(0, lengthMax)}..`);
  const candidates = reason.candidates.filter(fits);
  return { ...reason, causes: causes.length > 0 ? causes : cut, candidates };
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
