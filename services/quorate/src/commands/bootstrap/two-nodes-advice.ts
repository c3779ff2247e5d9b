/** Tells the administrator whether the two nodes that a join has produced can fail over. */
import { twoNodeGapText } from "@quorate/health";
import type { TwoNodesStatus } from "@quorate/wire";

export function twoNodesAdvice({ phase, gaps }: TwoNodesStatus): readonly string[] {
  const mode = "Two-node mode is on: if one node fails, the other fences it and continues alone.";
  return [...(phase === "off" ? [] : [mode]), ...gaps.map(twoNodeGapText)];
}
