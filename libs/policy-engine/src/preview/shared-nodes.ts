/** Finds the nodes with several servers, of which a rebalancing would leave fewer. Pure. */
import type { Cib } from "@quorate/cib";
import { type Finding, finding } from "@quorate/health";
import { namesText } from "../explain/readiness-report.ts";
import { planRebalance } from "./rebalance-plan.ts";
import { serversByNode, settledLayout } from "./settled-layout.ts";

export function sharedNodeFindings(cib: Cib, nowMs: number): readonly Finding[] {
  const layout = settledLayout(cib, nowMs);
  const before = [...serversByNode(layout)];
  const shared = before.filter(([, servers]) => servers.length > 1);
  const free = before.filter(([, servers]) => servers.length === 0);
  if (shared.length === 0 || free.length === 0) return [];
  const after = serversByNode(planRebalance(layout.cib, nowMs).after);
  if ([...after.values()].filter((servers) => servers.length === 0).length >= free.length)
    return [];
  return shared
    .filter(([node, servers]) => (after.get(node)?.length ?? 0) < servers.length)
    .map(([node, servers]) => finding("shared-node", { node, resources: namesText(servers) }));
}
