/**
 * Detects that a transition has removed a failure or a deleted resource from the operation history.
 * The transition was planned with the bans of that failure, or with the constraints that still name
 * that resource, so the scheduler must run again.
 */
import type { Cib } from "@quorate/cib";
import {
  type Replica,
  configuredId,
  lastFailureOf,
  resourceHistory,
  resourceIndex,
} from "@quorate/replica";
import type { Action, Graph } from "@quorate/transition";

/**
 * Returns the reason for a new decision, or null if none is needed. `planned` is the CIB from which
 * the graph was made.
 */
export function clearedHistory(
  graph: Graph,
  { planned, current }: { readonly planned: Cib; readonly current: Cib },
): string | null {
  for (const { task, node, resource } of graph.actions) {
    if (node === null || resource === null) continue;
    const hasHistory = (cib: Cib): boolean => resourceHistory(cib, node, resource) !== null;
    if (["delete", "lrm_delete"].includes(task) && hasHistory(planned) && !hasHistory(current))
      return `the history of ${resource} on ${node} was deleted`;
    if (task !== "clear_failcount") continue;
    const hasFailure = (cib: Cib): boolean => {
      const history = resourceHistory(cib, node, resource);
      return history !== null && lastFailureOf(history) !== null;
    };
    if (hasFailure(planned) && !hasFailure(current))
      return `a failure of ${resource} on ${node} was cleared`;
  }
  return null;
}

/** Returns the configured resources of which the graph deletes a history. */
export function correctedResources({ actions }: Graph, replica: Replica): readonly string[] {
  return actions
    .flatMap(({ task, resource }) => (task === "lrm_delete" ? resource! : []))
    .filter((id) => resourceIndex(replica).topOf.has(configuredId(id)));
}

/**
 * Returns a corrected resource for which the transition has nothing left. Its probes come with the
 * next decision, which must not wait for other resources.
 */
export function awaitingProbes(
  corrected: readonly string[],
  run: { readonly unfinished: readonly Action[] },
): string | null {
  if (corrected.length === 0) return null;
  const busy = new Set(run.unfinished.map(({ resource }) => resource));
  return corrected.find((id) => !busy.has(id)) ?? null;
}
