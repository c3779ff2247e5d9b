/** Tells the recoveries in a graph from its moves and restarts of healthy copies. */
import type { XmlElement } from "@quorate/cib";
import type { ResourceId } from "@quorate/core";
import { type Replica, configuredId, lastKnownCib, resourceHistory } from "@quorate/replica";
import type { Graph } from "@quorate/transition";

/** Running and promoted, each also as "degraded". */
const ACTIVE_CODES: ReadonlySet<string | undefined> = new Set(["0", "8", "190", "191"]);

/** Returns the primitives that have a failed copy to stop, or that gain a copy or a primary. */
export function recoveredResources(graph: Graph, replica: Replica): readonly ResourceId[] {
  return [...failedResources(graph, replica), ...gainingResources(graph)];
}

export function failedResources({ actions }: Graph, replica: Replica): readonly ResourceId[] {
  const cib = lastKnownCib(replica);
  return actions
    .filter(({ kind, task }) => kind === "rsc" && (task === "stop" || task === "demote"))
    .filter(({ node, resource }) => hasFailed(resourceHistory(cib, node!, resource!)))
    .map(({ resource }) => configuredId(resource!));
}

/** The stops on a fenced node are pseudo actions, so a failover counts as a gain. */
export function gainingResources({ actions }: Graph): readonly ResourceId[] {
  const operations = actions.filter(({ kind }) => kind === "rsc");
  const gaining = (raise: string, lower: string): readonly ResourceId[] => {
    const gains = new Map<ResourceId, number>();
    for (const { task, resource } of operations) {
      if (task !== raise && task !== lower) continue;
      const id = configuredId(resource!);
      gains.set(id, (gains.get(id) ?? 0) + (task === raise ? 1 : -1));
    }
    return [...gains].flatMap(([id, gain]) => (gain > 0 ? [id] : []));
  };
  return [...gaining("start", "stop"), ...gaining("promote", "demote")];
}

/** True if an active copy has a failed result that no later start or probe has superseded. */
function hasFailed(history: XmlElement | null): boolean {
  const newestFirst = (history?.children ?? [])
    .map(({ attributes }) => attributes)
    .toSorted((a, b) => Number(b["call-id"]) - Number(a["call-id"]));
  for (const { "rc-code": rc, "transition-key": key, operation, interval } of newestFirst) {
    if (!ACTIVE_CODES.has(rc)) return true;
    if (operation === "start" || (operation === "monitor" && interval === "0")) return false;
    const hasLostPromotion = rc === "0" && key?.split(":")[2] === "8";
    if (hasLostPromotion) return true;
  }
  return false;
}
