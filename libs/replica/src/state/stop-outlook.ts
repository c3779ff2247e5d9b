/** Predicts whether the cluster can stop a holder of a deleted primitive. */
import {
  type Cib,
  attribute,
  child,
  children,
  clusterValue,
  configurationOf,
  effectiveMeta,
  isTrue,
  ownMeta,
  parseBoolean,
  readNvpairs,
} from "@quorate/cib";
import type { NodeName } from "@quorate/core";
import type { Holder } from "./holder-ledger.ts";
import type { DeletedPrimitive } from "./pending-deletion.ts";
import type { Replica } from "./replica.ts";
import { resourceHistory, transientAttribute } from "./status-section.ts";
import { elementOf } from "./tree-patch.ts";
import { lastOperationOf, mayBeActive } from "./unverified-history.ts";

/**
 * - `stopping`: the cluster can stop it now.
 * - `stuck`: it needs a fencing or an administrator first.
 * - `abandoned`: it is deliberately left running, or counts as stopped without a fencing.
 * - `hidden`: it is deliberately left running, on a node that cannot be probed.
 */
type Outlook = "stopping" | "stuck" | "abandoned" | "hidden";

export function outlookOf(
  { cib, nodes }: Pick<Replica, "cib" | "nodes">,
  primitive: DeletedPrimitive,
  { resource, node, grant }: Holder,
): Outlook {
  const condition = nodes.get(node)?.condition;
  if (condition === "left") return "hidden";
  if (condition !== "member") {
    if (!needsFencing(cib, primitive)) return "abandoned";
    return isLeftRunning(cib, node) ? "hidden" : "stuck";
  }
  if (isLeftRunning(cib, node)) return "abandoned";
  if (grant !== undefined) return "stopping";
  const history = resourceHistory(cib, node, resource);
  if (history === null) return "stuck";
  const last = lastOperationOf(history);
  if (last?.attributes["operation"] === "stop") return "stuck";
  // The scheduler also stops a resource that has crashed since its last operation
  const wasActive = last !== undefined && mayBeActive({ ...history, children: [last] });
  return wasActive || mayBeActive(history) ? "stopping" : "stuck";
}

function isLeftRunning(cib: Cib, node: NodeName): boolean {
  const nodeSets = (child(configurationOf(cib.root), "nodes")?.children ?? [])
    .filter((one) => attribute(one, "uname") === node)
    .flatMap((one) => children(one, "instance_attributes"));
  return (
    !clusterValue(cib, "stop-orphan-resources") ||
    clusterValue(cib, "maintenance-mode") ||
    // No resource has the empty id, so these are the values of `rsc_defaults`
    isTrue(effectiveMeta(cib, "", "maintenance")) ||
    parseBoolean(effectiveMeta(cib, "", "is-managed")) === false ||
    isTrue(transientAttribute(cib, node, "maintenance")) ||
    nodeSets.some((set) => isTrue(readNvpairs(set).get("maintenance") ?? null))
  );
}

function needsFencing(cib: Cib, { definition }: DeletedPrimitive): boolean {
  const requires = ownMeta(elementOf(definition), "requires")?.toLowerCase();
  return clusterValue(cib, "stonith-enabled") && requires !== "quorum" && requires !== "nothing";
}
