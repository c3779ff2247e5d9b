/** Generates short pauses and network outages from a seed. Pure. */
import { Prng } from "@quorate/core";

const KINDS = ["pause", "pause", "node outage", "switch outage"] as const;
const TARGETS = ["dc", "active", "any"] as const;
const DURATION_MS_MIN = 500;
const DURATION_MS_MAX = 8_000;
/**
 * The minimum gap between interruptions. The gap leaves time for a few heartbeats, so that the
 * cluster sees two separate interruptions.
 */
const GAP_MS_MIN = 500;
const GAP_MS_MAX = 2_000;

export interface Interruption {
  readonly kind: (typeof KINDS)[number];
  /**
   * The role of the node to interrupt, resolved when the interruption begins. `any` selects the
   * node at `anyIndex`.
   */
  readonly target: (typeof TARGETS)[number];
  readonly anyIndex: number;
  readonly durationMs: number;
  /** The time until the next interruption. Null means waiting until the cluster has recovered. */
  readonly gapMs: number | null;
}

/**
 * Returns a random plan in which about one in three interruptions is followed closely by the next.
 * For a given seed, a shorter plan is a prefix of a longer plan.
 */
export function planInterruptions(options: {
  readonly seed: number;
  readonly count: number;
  readonly nodeCount: number;
}): readonly Interruption[] {
  const prng = new Prng(options.seed);
  const between = (min: number, max: number): number => min + prng.below(max - min + 1);
  return Array.from({ length: options.count }, () => ({
    kind: KINDS[prng.below(KINDS.length)]!,
    target: TARGETS[prng.below(TARGETS.length)]!,
    anyIndex: prng.below(options.nodeCount),
    durationMs: between(DURATION_MS_MIN, DURATION_MS_MAX),
    gapMs: prng.below(3) === 0 ? between(GAP_MS_MIN, GAP_MS_MAX) : null,
  }));
}
