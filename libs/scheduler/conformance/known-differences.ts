/**
 * Conformance cases in which the scheduler still differs from Pacemaker, each with a short cause
 * (docs/conformance.md has the details). The list works as a ratchet: an unlisted case must pass,
 * and a case that passes must be removed. The scheduler itself never reads it.
 */
export const KNOWN_DIFFERENCES: ReadonlyMap<string, string> = new Map();
