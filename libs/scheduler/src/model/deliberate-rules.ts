/**
 * Names the rules by which the scheduler deliberately decides otherwise than Pacemaker 3.0.0 (see
 * docs/reference/pacemaker-differences.md). They always apply in the product: only the comparison
 * with Pacemaker suspends them, to prove that they are the whole cause of a difference.
 */

export const DELIBERATE_RULES = [
  "blocked-instance",
  "cloned-group",
  "inherited-colocations",
  "interleaved-apart",
  "interleaved-node-max",
  "interleaved-unpaired",
  "migration-spares",
  "remote-without-quorum",
  "unexpected-only",
] as const;

export type DeliberateRule = (typeof DELIBERATE_RULES)[number];

/** Only `withoutRules` writes this, and it is empty again when that call returns. */
let suspended: readonly DeliberateRule[] = [];

export function applies(rule: DeliberateRule): boolean {
  return !suspended.includes(rule);
}

/** Runs the synchronous function `decide` without these rules. The package must not export it. */
export function withoutRules<T>(rules: readonly DeliberateRule[], decide: () => T): T {
  const previous = suspended;
  suspended = rules;
  try {
    return decide();
  } finally {
    suspended = previous;
  }
}
