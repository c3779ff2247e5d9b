/** Predicts which primaries of replicated data a change of the configuration replaces. Pure. */
import type { Cib } from "@quorate/cib";
import { type Switchover, replicatedPrimitives, switchoversIn } from "@quorate/health";
import { afterDrbdResync } from "@quorate/scheduler";
import { planTransition } from "../planning/plan-transition.ts";

/** Leaves out the switchovers that the cluster would perform anyway. */
export function changeSwitchovers(before: Cib, after: Cib, nowMs: number): readonly Switchover[] {
  if (replicatedPrimitives(after).size === 0) return [];
  const planned = switchoversOf(after, nowMs);
  const due = planned.length === 0 ? [] : switchoversOf(before, nowMs);
  return planned.filter(
    ({ primitive, to }) => !due.some((one) => one.primitive === primitive && one.to === to),
  );
}

/** DRBD's ban only defers a switchover to its stale copy, which would then happen unchecked. */
function switchoversOf(cib: Cib, nowMs: number): readonly Switchover[] {
  const immediate = switchoversIn(planTransition(cib, nowMs, "none"));
  const later = immediate.length === 0 ? afterDrbdResync(cib) : cib;
  return later === cib ? immediate : switchoversIn(planTransition(later, nowMs, "none"));
}
