/** Checks that a node without a carrier to its clients does not win the two-node fence race. */
import type { NodeName } from "@quorate/core";
import type { SegmentPlan } from "../../world/segments.ts";
import { PAIRED_MS, isInMajority } from "./cluster-state.ts";
import { NOTICE_MS } from "./comparison.ts";
import type { History, NodeState, Test } from "./history.ts";

/** Call when `victim` is switched off. `segments` are those with floating addresses. */
export function unfairFencing(
  history: History,
  victim: NodeName,
  segments: readonly SegmentPlan[],
): string | null {
  const [winner, ...others] = Object.keys(history.now).filter((node) => node !== victim);
  const paired = history.periods((moment) => isInMajority(moment, victim)).at(-1);
  if (winner === undefined || others.length > 0 || paired === undefined) return null;
  if (paired.toMs - paired.fromMs < PAIRED_MS || paired.toMs === history.nowMs) return null;
  // A restarted policy-engine can cancel out the delay: docs/adr/0029-two-nodes.md
  const before = history.at(paired.toMs - PAIRED_MS);
  const isUndisturbed: Test = (moment) =>
    [winner, victim].every((node) => moment[node]!.processes === before[node]!.processes);
  if (history.heldForMs(isUndisturbed) < history.nowMs - paired.toMs + PAIRED_MS) return null;
  const isUnequal: Test = (moment) =>
    segments.every(({ name }) => moment[victim]!.ports[name]!.hasCarrier) &&
    lacksCarrier(moment[winner]!, segments);
  const isClear = history
    .periods(isUnequal)
    .some(({ fromMs, toMs }) => fromMs <= paired.toMs && toMs >= paired.toMs + NOTICE_MS);
  return isClear ? `${winner} has no carrier, and fences ${victim}, which has` : null;
}

/**
 * A network without a router may be a direct cable, so such networks count only all together, and
 * only if there is no other. One on which nobody has ever answered decides nothing.
 */
function lacksCarrier({ ports }: NodeState, segments: readonly SegmentPlan[]): boolean {
  const known = segments.filter(({ isMute }) => isMute !== true);
  const routed = known.filter(({ hasRouter }) => hasRouter === true);
  const isLost = ({ name }: SegmentPlan): boolean => !ports[name]!.hasCarrier;
  return routed.length > 0 ? routed.some(isLost) : known.length > 0 && known.every(isLost);
}
