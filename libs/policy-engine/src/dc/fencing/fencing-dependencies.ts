/**
 * Removes unnecessary dependencies on fencing. As in Pacemaker, the scheduler orders every start
 * after every fencing, and by default runs fencings one at a time. A device that hangs for one node
 * would then block the recovery of all other lost nodes.
 *
 * A start need not wait for a node's fencing if the holder ledger shows that the resource cannot be
 * active on that node (ledger-absence.ts).
 */
import { clusterOption, parseBoolean } from "@quorate/cib";
import type { Action, Graph } from "@quorate/transition";
import type { Replica } from "@quorate/replica";
import type { LedgerAbsence } from "../../resource-state/ledger-absence.ts";

const STARTING: ReadonlySet<string> = new Set(["start", "promote"]);

export function withoutNeedlessFencing(
  graph: Graph,
  replica: Replica,
  absence: LedgerAbsence,
): Graph {
  if (!graph.actions.some(({ kind }) => kind === "fence")) return graph;
  // Run fencings one at a time only if `concurrent-fencing` is explicitly false. In Pacemaker 2.1,
  // false is the default
  const oneByOne = parseBoolean(clusterOption(replica.cib, "concurrent-fencing")) === false;
  const isNeedless = (action: Action, fence: Action): boolean => {
    if (fence.kind !== "fence" || fence.task === "on" || fence.node === null) return false;
    if (action.kind === "fence") return !oneByOne;
    if (!STARTING.has(action.task) || action.resource === null) return false;
    return absence.isAbsent(action.resource, fence.node);
  };
  const actions = graph.actions.map((action) => {
    const after = action.after.filter((id) => !isNeedless(action, graph.actions[id]!));
    return after.length === action.after.length ? action : { ...action, after };
  });
  return { ...graph, actions };
}
