/** Finds the resources whose probes are due because the transition has deleted their history. */
import { type Replica, configuredId, resourceIndex } from "@quorate/replica";
import type { Action, Graph } from "@quorate/transition";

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
