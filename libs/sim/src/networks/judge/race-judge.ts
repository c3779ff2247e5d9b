/** Of two nodes that lose each other, one without a carrier to its clients must not win. */
import type { NodeName } from "@quorate/core";
import { PAIRED_MS, isInMajority } from "./cluster-state.ts";
import { NOTICE_MS } from "./comparison.ts";
import type { History, Test } from "./history.ts";

/** Call when `victim` is switched off. `networks` are those with floating addresses. */
export function unfairFencing(
  history: History,
  victim: NodeName,
  networks: readonly string[],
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
    networks.every((name) => moment[victim]!.ports[name]!.hasCarrier) &&
    networks.some((name) => !moment[winner]!.ports[name]!.hasCarrier);
  const isClear = history
    .periods(isUnequal)
    .some(({ fromMs, toMs }) => fromMs <= paired.toMs && toMs >= paired.toMs + NOTICE_MS);
  return isClear ? `${winner} has no carrier, and fences ${victim}, which has` : null;
}
