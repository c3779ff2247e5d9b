/**
 * Plans the starts that the DC has sent and still waits for. During assignment, such a resource
 * counts as active. If it stays on its node, it is then planned as if it were stopped, so that the
 * graph orders after its start whatever a fresh graph would. Pacemaker needs no such rule, because
 * it does not decide while its own operations run.
 */
import type { Cluster } from "../model/cluster.ts";
import { mayChange } from "../model/resource.ts";
import type { Resource } from "../model/working-types.ts";

export function replanAwaitedStarts(cluster: Cluster): void {
  for (const resource of cluster.allResources.filter(staysWhileStarting)) {
    resource.startPending = false;
    resource.role = "Stopped";
    resource.runningOn = [];
    for (let above = resource.parent; above !== null; above = above.parent) {
      const { children } = above;
      above.runningOn = above.runningOn.filter((node) =>
        children.some(({ runningOn }) => runningOn.includes(node)),
      );
    }
  }
}

function staysWhileStarting(resource: Resource): boolean {
  const { isStartAwaited, failed, runningOn, assigned, actions } = resource;
  if (!isStartAwaited || !mayChange(resource) || failed || resource.nextRole === "Stopped")
    return false;
  const mustStop = actions.some(({ task, optional }) => task === "stop" && !optional);
  return !mustStop && runningOn.length === 1 && runningOn[0] === assigned;
}
