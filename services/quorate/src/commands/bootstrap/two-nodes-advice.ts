/** Says whether the two nodes that a join or a removal has produced can fail over. */
import { twoNodeGapText } from "@quorate/health";
import type { TwoNodesStatus } from "@quorate/wire";

const MODE = "Two-node mode is on: if one node fails, the other fences it and continues alone.";

/** After a join, gaps are no alarm yet: every larger cluster passes through two nodes. */
export function twoNodesAdvice({ phase, gaps }: TwoNodesStatus): readonly string[] {
  const next = "Next, join a third node. To fail over with only two, fix this first:";
  return [
    ...(phase === "off" ? [] : [MODE]),
    ...(gaps.length === 0 ? [] : [next]),
    ...gaps.map(({ text, remedy }) => `- ${text}. ${remedy}`),
  ];
}

export function twoNodesLeftAdvice({ phase, gaps }: TwoNodesStatus): readonly string[] {
  const undo = "To turn it off, and do without failover: quorate property set two-node=false";
  return [
    "Two nodes are left.",
    ...(phase === "off" ? [] : [MODE, undo]),
    ...gaps.map(twoNodeGapText),
  ];
}
