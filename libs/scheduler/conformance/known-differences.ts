/**
 * Conformance cases in which the scheduler still differs from Pacemaker, each with a short cause
 * (docs/conformance.md has the details). An unlisted case must pass, and a listed case that starts
 * to pass must be removed. The scheduler itself never reads this list.
 */
export const KNOWN_DIFFERENCES: ReadonlyMap<string, string> = new Map();
