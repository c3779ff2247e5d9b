/**
 * Searches, in a limited number of trials, for the longest node pause that a cluster tolerates
 * without fencing the node.
 */
import type { Pause } from "./samples.ts";

/** The lengths of the first two pauses to try, as multiples of the configured tolerance. */
export const JUST_BELOW = 0.95;
export const JUST_ABOVE = 1.15;
/**
 * The search needs one pause that the node survives and one that gets the node fenced. Until it has
 * both, it halves or doubles the pause, at most this many times.
 */
const WIDENINGS_MAX = 5;

export interface PauseLimit {
  /** The longest pause that the node survived, among the pauses shorter than `fencedMs`. */
  readonly survivedMs: number | null;
  /** The shortest pause that the node did not survive. */
  readonly fencedMs: number | null;
}

export function pauseLimit(pauses: readonly Pause[]): PauseLimit {
  const fencedMs = Math.min(...pauses.filter((one) => !one.survived).map((one) => one.pauseMs));
  const survivedMs = Math.max(...pauses.map((one) => one.pauseMs).filter((ms) => ms < fencedMs));
  return {
    survivedMs: Number.isFinite(survivedMs) ? survivedMs : null,
    fencedMs: Number.isFinite(fencedMs) ? fencedMs : null,
  };
}

/**
 * Finds one pause length that the node survives and one that it does not, starting around
 * `toleranceMs`. Then bisects the interval between the two lengths `steps` times.
 */
export async function searchPauseLimit(
  { toleranceMs, steps }: { readonly toleranceMs: number; readonly steps: number },
  survives: (pauseMs: number) => Promise<boolean>,
): Promise<PauseLimit> {
  const pauses: Pause[] = [];
  const probe = async (ms: number): Promise<PauseLimit> => {
    const pauseMs = Math.round(ms);
    pauses.push({ pauseMs, survived: await survives(pauseMs) });
    return pauseLimit(pauses);
  };
  let limit = await probe(toleranceMs * JUST_BELOW);
  if (limit.fencedMs === null) limit = await probe(toleranceMs * JUST_ABOVE);
  for (let widening = 0; widening < WIDENINGS_MAX; widening++) {
    if (limit.survivedMs === null) limit = await probe(limit.fencedMs! / 2);
    else if (limit.fencedMs === null) limit = await probe(limit.survivedMs * 2);
  }
  for (let step = 0; step < steps; step++) {
    if (limit.survivedMs === null || limit.fencedMs === null) break;
    limit = await probe((limit.survivedMs + limit.fencedMs) / 2);
  }
  return limit;
}
