/**
 * Score arithmetic. Scores are integers, 1000000 is INFINITY, and -INFINITY overrides any other
 * score (see libs/scheduler/rules/2-assignment.md A1).
 */
export { addScores, INFINITY_SCORE as INFINITY } from "@quorate/cib";
import { INFINITY_SCORE as INFINITY } from "@quorate/cib";

/** Formats a score as in the configuration: a number, INFINITY or -INFINITY. */
export function scoreText(score: number): string {
  if (score >= INFINITY) return "INFINITY";
  return score <= -INFINITY ? "-INFINITY" : String(score);
}

/**
 * Converts a colocation's score to the weight (score / INFINITY) by which node scores are
 * multiplied. Uses single precision, as Pacemaker does (see libs/scheduler/rules/2-assignment.md
 * A8).
 */
export function scoreFactor(score: number): number {
  return Math.fround(score / INFINITY);
}
