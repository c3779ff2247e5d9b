/** Warns if a change would keep resources down after the loss of a node. Pure. */
import type { Cib } from "@quorate/cib";
import { type NodeReadiness, namesText } from "../explain/readiness-report.ts";
import { evaluateReadiness } from "../explain/readiness.ts";

/** Votes, timers and installed agents do not depend on the change, so any values will do. */
const UNCHANGED = {
  settings: { deadTimeMs: 0, beatIntervalMs: 0, electionMs: 0 },
  votes: { voters: [], present: [], mayTakeOver: true, twoNodeGaps: [] },
  lacks: [],
  unchecked: [],
} as const;

/** `after` is the CIB once the cluster has acted on the change. */
export function readinessWarnings(before: Cib, after: Cib, nowMs: number): readonly string[] {
  const { nodes } = evaluateReadiness({ ...UNCHANGED, cib: after, nowMs });
  const failing = nodes.filter(({ verdict }) => verdict === "no");
  if (failing.length === 0) return [];
  const earlier = evaluateReadiness({ ...UNCHANGED, cib: before, nowMs }).nodes;
  // A single node had no failover to lose
  if (earlier.length < 2) return [];
  const known = new Set(earlier.flatMap(({ staysDown }) => staysDown));
  return failing.flatMap((node) => warningOf(node, known) ?? []);
}

function warningOf({ node, obstacles }: NodeReadiness, known: ReadonlySet<string>): string | null {
  const added = obstacles.filter(({ resources }) => resources.some((id) => !known.has(id)));
  if (added.length === 0) return null;
  const resources = new Set(added.flatMap((one) => one.resources.filter((id) => !known.has(id))));
  return `after this change, ${namesText([...resources])} would stay down if ${node} failed: ${added[0]!.cause}`;
}
