/** Warns if a change would keep resources down after the loss of a node. Pure. */
import type { Cib } from "@quorate/cib";
import { type NodeReadiness, namesText } from "../explain/readiness-report.ts";
import { evaluateReadiness } from "../explain/readiness.ts";

/** Votes and timers do not depend on the change, so any values will do. */
const UNCHANGED = {
  settings: { deadTimeMs: 0, beatIntervalMs: 0, electionMs: 0 },
  votes: { voters: [], present: [], mayContinueAlone: true, twoNodeGaps: [] },
} as const;

/** `after` is the CIB once the cluster has acted on the change. */
export function readinessWarnings(before: Cib, after: Cib, nowMs: number): readonly string[] {
  const failing = failovers(after, nowMs).filter(({ obstacles }) => obstacles.length > 0);
  if (failing.length === 0) return [];
  const earlier = failovers(before, nowMs);
  // A single node had no failover to lose
  if (earlier.length < 2) return [];
  const known = new Set(
    earlier.flatMap(({ obstacles }) => obstacles.flatMap(({ resources }) => resources)),
  );
  return failing.flatMap((node) => warningOf(node, known) ?? []);
}

/** Leaves out the resources that are down already, which the preview itself shows. */
function failovers(cib: Cib, nowMs: number): readonly NodeReadiness[] {
  return evaluateReadiness({ ...UNCHANGED, cib, nowMs, skipsDomains: true }).nodes.map((node) => {
    return { ...node, obstacles: node.obstacles.filter(({ kind }) => kind !== "down") };
  });
}

function warningOf({ node, obstacles }: NodeReadiness, known: ReadonlySet<string>): string | null {
  const added = obstacles.filter(({ resources }) => resources.some((id) => !known.has(id)));
  if (added.length === 0) return null;
  const resources = new Set(added.flatMap((one) => one.resources.filter((id) => !known.has(id))));
  return `after this change, ${namesText([...resources])} would stay down if ${node} failed: ${added[0]!.cause}`;
}
