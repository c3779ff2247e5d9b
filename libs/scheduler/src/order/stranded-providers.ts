/**
 * Decides what follows for the dependents of a resource that a stopped node has left running. The
 * resource probably serves, so they keep running. But nobody monitors it, so none of them starts.
 */
import { requestAction } from "../actions/find-or-create-action.ts";
import { ORDER } from "../model/action.ts";
import type { Cluster } from "../model/cluster.ts";
import { leavesOf, topOf } from "../model/resource.ts";
import type { Resource } from "../model/working-types.ts";

const TASKS = ["start", "promote"] as const;
type Task = (typeof TASKS)[number];

/** Call after all actions have been planned, and before they are ordered. */
export function settleStrandedProviders(cluster: Cluster): void {
  const stranded = cluster.nodes.flatMap((node) => node.stranded).filter(({ failed }) => !failed);
  for (const task of stranded.length === 0 ? [] : TASKS) {
    const providers = new Set<Resource | null>();
    for (const leaf of stranded) {
      if (leaf.assigned === null || (task === "promote" && leaf.role !== "Promoted")) continue;
      // The action is never sent. If it were unrunnable, it would stop the dependents
      const implied = { resource: leaf, task, node: leaf.assigned, optional: true };
      requestAction(cluster, implied).runnable = true;
      if (hasSubstitute(leaf, task)) continue;
      for (let at: Resource | null = leaf; at !== null; at = at.parent) providers.add(at);
    }
    blockDependents(cluster, providers, task);
  }
}

/** True if another instance of the clone will have the role on an online node. */
function hasSubstitute(leaf: Resource, task: Task): boolean {
  return leavesOf(topOf(leaf)).some(
    ({ configId, assigned, nextRole }) =>
      configId === leaf.configId &&
      assigned?.online === true &&
      (task === "start" || nextRole === "Promoted"),
  );
}

function blockDependents(
  cluster: Cluster,
  providers: ReadonlySet<Resource | null>,
  task: Task,
): void {
  for (const { firstResource, firstTask, nextResource, nextTask, flags } of cluster.stored) {
    if (firstTask !== task || !providers.has(firstResource) || nextResource === null) continue;
    const isMandatory = (flags & (ORDER.runnableLeft | ORDER.asymmetrical)) !== 0;
    if (!isMandatory || topOf(nextResource) === topOf(firstResource!)) continue;
    if (nextTask !== "start" && nextTask !== "promote") continue;
    for (const action of leavesOf(nextResource).flatMap(({ actions }) => actions))
      if (action.task === nextTask && !action.optional) action.runnable = false;
  }
}
