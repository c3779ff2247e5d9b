/**
 * Removes unnecessary dependencies on fencing. As in Pacemaker, the scheduler orders every start
 * after every fencing, and by default runs fencings one at a time. A device that hangs for one node
 * would then block the recovery of all others.
 *
 * A start need not wait for a node's fencing if its resource cannot be active on that node. That is
 * certain if the log showed the resource active elsewhere when the node was lost: no DC starts a
 * resource before its stop is committed, and no DC commands a node outside the view. Resources that
 * can migrate are excluded, because they run on two nodes during a migration.
 */
import { clusterOption, parseBoolean } from "@quorate/cib";
import type { Action, Graph } from "@quorate/transition";
import { type Replica, configuredId } from "@quorate/replica";

const STARTING: ReadonlySet<string> = new Set(["start", "promote"]);

export function withoutNeedlessFencing(graph: Graph, replica: Replica): Graph {
  if (!graph.actions.some(({ kind }) => kind === "fence")) return graph;
  // Serialise fencings only if the option is explicitly false, unlike the default of Pacemaker 2.1
  const oneByOne = parseBoolean(clusterOption(replica.cib, "concurrent-fencing")) === false;
  const isNeedless = (action: Action, fence: Action): boolean => {
    if (fence.kind !== "fence" || fence.task === "on" || fence.node === null) return false;
    if (action.kind === "fence") return !oneByOne;
    if (!STARTING.has(action.task) || action.resource === null) return false;
    const absent = replica.nodes.get(fence.node)?.absent ?? [];
    return absent.includes(configuredId(action.resource));
  };
  const actions = graph.actions.map((action) => {
    const after = action.after.filter((id) => !isNeedless(action, graph.actions[id]!));
    return after.length === action.after.length ? action : { ...action, after };
  });
  return { ...graph, actions };
}
