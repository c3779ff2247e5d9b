/** Predicts held stops. Most commands do not need the scheduler, so they load this on demand. */
import type { Cib } from "@quorate/cib";
import { type Finding, strandedFindings } from "@quorate/health";
import { leaveHolds, planTransition, plannedHolds } from "@quorate/policy-engine";

/** With `leaving`, returns the holds that would keep that node from leaving. */
export function predictHolds(cib: Cib, atMs: number, leaving?: string): readonly Finding[] {
  if (leaving !== undefined) return leaveHolds(cib, atMs, leaving);
  return plannedHolds(planTransition(cib, atMs, "none"));
}

/** Returns the resources that stopped nodes have left running, and that are not in maintenance. */
export function predictStranded(cib: Cib, atMs: number): readonly Finding[] {
  return strandedFindings(planTransition(cib, atMs, "none"));
}
