/** Trims a decision to what the DC needs, before it is copied out of the scheduler's thread. */
import type { Assignment } from "@quorate/scheduler";
import type { DecisionInBrief } from "../../io/effects.ts";
import { firstAlternative } from "./last-node-marks.ts";

/** The resources with actions share this many candidate nodes, but each keeps its best two. */
const CANDIDATES_MAX = 4_096;
const CANDIDATES_EACH_MIN = 2;

export function decisionInBrief(decision: DecisionInBrief): DecisionInBrief {
  const {
    graph,
    assignments,
    actions,
    warnings,
    refusals = [],
    held = [],
    postponed = [],
    heldProbes = [],
    cycling = [],
    looks = [],
  } = decision;
  const acted = new Set(actions.map(({ resource }) => resource));
  const each = Math.max(CANDIDATES_EACH_MIN, Math.floor(CANDIDATES_MAX / acted.size));
  const trimmed = (assignment: Assignment): Assignment => {
    const alternative = firstAlternative(assignment);
    const candidates = assignment.candidates.filter(
      (candidate, at) => at < each || candidate === alternative,
    );
    return { ...assignment, candidates };
  };
  const unmanaged = (decision.state?.resources ?? [])
    .filter(({ managed }) => !managed)
    .map(({ configId, managed }) => ({ configId, managed }));
  return {
    graph,
    assignments: assignments.filter(({ resource }) => acted.has(resource)).map(trimmed),
    actions,
    warnings,
    refusals,
    held,
    postponed,
    ...(heldProbes.length > 0 && { heldProbes }),
    ...(cycling.length > 0 && { cycling }),
    ...(looks.length > 0 && { looks }),
    ...(unmanaged.length > 0 && { state: { resources: unmanaged } }),
  };
}
