/** Reports why a cluster of two nodes cannot fail over. */
import type { PreflightInput } from "./preflight-input.ts";
import type { PreflightRow } from "./report-row.ts";
import { preventsFailover } from "./two-node-gaps.ts";

/**
 * A gap is an error only in two-node mode. Otherwise it is a note, which leaves the exit code at 0:
 * the administrator has not asked for failover, and earlier releases reported no problem.
 */
export function checkTwoNodes({ twoNodeGaps = [] }: PreflightInput): readonly PreflightRow[] {
  const isModeOn = twoNodeGaps.every(({ kind }) => kind !== "mode-off");
  return twoNodeGaps.map((gap) => {
    const isTotal = preventsFailover(gap);
    return {
      check: "failover",
      node: null,
      level: isModeOn && isTotal ? "error" : "ok",
      text: `there is no failover${isTotal ? "" : " after a power loss"}: ${gap.text}`,
      remedy: gap.remedy.replace(/^./, (first) => first.toLowerCase()),
    };
  });
}
