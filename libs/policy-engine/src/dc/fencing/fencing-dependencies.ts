/**
 * Removes unnecessary dependencies on fencing. As in Pacemaker, the scheduler orders every start
 * after every fencing, and by default runs fencings one at a time. A device that hangs for one node
 * would then block the recovery of all other lost nodes.
 *
 * A start need not wait for a node's fencing if the resource cannot be active on that node. A
 * resource is certainly inactive there if the log showed it active elsewhere when the node was
 * lost: no DC starts a resource before its stop is committed, and no DC commands a node outside the
 * view. That excludes resources that can migrate, because they run on two nodes meanwhile. A
 * resource is also inactive on a lost node if it was confined to other nodes (absence-proof.ts).
 */
import { clusterOption, parseBoolean } from "@quorate/cib";
import type { Action, Graph } from "@quorate/transition";
import { type Replica, configuredId } from "@quorate/replica";
import { AbsenceProof } from "../../state-queries/absence-proof.ts";

const STARTING: ReadonlySet<string> = new Set(["start", "promote"]);

export function withoutNeedlessFencing(graph: Graph, replica: Replica): Graph {
  if (!graph.actions.some(({ kind }) => kind === "fence")) return graph;
  // Run fencings one at a time only if `concurrent-fencing` is explicitly false. In Pacemaker 2.1,
  // false is the default
  const oneByOne = parseBoolean(clusterOption(replica.cib, "concurrent-fencing")) === false;
  const absence = new AbsenceProof(replica);
  const isNeedless = (action: Action, fence: Action): boolean => {
    if (fence.kind !== "fence" || fence.task === "on" || fence.node === null) return false;
    if (action.kind === "fence") return !oneByOne;
    if (!STARTING.has(action.task) || action.resource === null) return false;
    const absent = replica.nodes.get(fence.node)?.absent;
    if (absent === undefined) return false;
    return (
      absent.includes(configuredId(action.resource)) || absence.covers(action.resource, fence.node)
    );
  };
  const actions = graph.actions.map((action) => {
    const after = action.after.filter((id) => !isNeedless(action, graph.actions[id]!));
    return after.length === action.after.length ? action : { ...action, after };
  });
  return { ...graph, actions };
}
