/** Finds the services that were lost with their node, and that the cluster may not start. */
import { type Cib, clusterValue, effectiveMeta, readMeta } from "@quorate/cib";
import type { NodeName, ResourceId } from "@quorate/core";
import type { Finding } from "../condition.ts";
import { finding } from "../finding.ts";

const NAMES_MAX = 4;

/** `lost` has the node of each primitive. One finding names all resources of a node. */
export function lostResourceFindings(
  cib: Cib,
  lost: ReadonlyMap<ResourceId, NodeName>,
): readonly Finding[] {
  const down = [...lost.keys()].filter((id) => isWantedButUnmanaged(cib, id)).toSorted();
  return [...Map.groupBy(down, (id) => lost.get(id)!)].map(([node, all]) => {
    const more = all.length - NAMES_MAX;
    const ids = all.slice(0, NAMES_MAX).join(", ") + (more > 0 ? ` and ${more} more` : "");
    return finding("resource-lost", { node, ids, id: all[0]! });
  });
}

function isWantedButUnmanaged(cib: Cib, id: ResourceId): boolean {
  const meta = (name: string): string | undefined => effectiveMeta(cib, id, name) ?? undefined;
  if (readMeta("target-role", meta("target-role")) === "Stopped") return false;
  return (
    clusterValue(cib, "maintenance-mode") ||
    readMeta("maintenance", meta("maintenance")) ||
    !readMeta("is-managed", meta("is-managed"))
  );
}
