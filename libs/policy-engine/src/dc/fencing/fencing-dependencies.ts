/**
 * Fencings that an action need not wait for. As in Pacemaker, the scheduler lets every start wait
 * for every fencing, and by default one fencing for the next: a fence device that hangs for one
 * node would hold up the recovery of all others.
 *
 * A start may go on without a fencing when its resource cannot be active on that node. That is
 * certain when the log showed the resource active on another one at the moment the node was lost:
 * no DC ever starts a resource before the log has its stop, and nobody commands a node that is out
 * of the view. What can migrate is left out, since it lives in two places while it does.
 */
import { clusterOption, parseBoolean } from "@quorate/cib";
import type { Action, Graph } from "@quorate/transition";
import { type Replica, configuredId } from "@quorate/replica";

const STARTING: ReadonlySet<string> = new Set(["start", "promote"]);

export function withoutNeedlessFencing(graph: Graph, replica: Replica): Graph {
  if (!graph.actions.some(({ kind }) => kind === "fence")) return graph;
  // Not by default, as in Pacemaker 2.1: only where somebody wrote it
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
