/** Detects maintenance without running the scheduler. */
import {
  type Cib,
  attribute,
  clusterValue,
  configurationOf,
  descendants,
  isTrue,
} from "@quorate/cib";
import type { NodeName } from "@quorate/core";
import { transientAttribute } from "@quorate/replica";

/** False if no resource on the node is in maintenance. Only the scheduler can tell which one is. */
export function mayBeInMaintenance(cib: Cib, node: NodeName): boolean {
  if (clusterValue(cib, "maintenance-mode")) return true;
  if (isTrue(transientAttribute(cib, node, "maintenance"))) return true;
  for (const one of descendants(configurationOf(cib.root)))
    if (attribute(one, "name") === "maintenance" && isTrue(attribute(one, "value"))) return true;
  return false;
}
