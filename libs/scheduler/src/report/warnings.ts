/** Collects the warnings about a decision that an administrator should see. */
import type { Cluster } from "../model/cluster.ts";
import { canFence } from "../model/cluster.ts";

/**
 * The warning that is added to every decision while fencing is disabled, even though disabling
 * fencing is a deliberate setting.
 */
export const FENCING_DISABLED_WARNING: string =
  "Fencing is disabled (stonith-enabled=false): " +
  "resources of a lost node are started elsewhere without proof that it is down";
export const NO_FENCE_DEVICE_WARNING =
  "Fencing is enabled but no fence device is configured: nothing is started or moved";

export function unfenceableWarning(node: string): string {
  return `${node} is unclean and cannot be fenced`;
}

export function collectWarnings(cluster: Cluster): string[] {
  const warnings = [...cluster.warnings];
  const { fencingEnabled } = cluster.options;
  if (!fencingEnabled) warnings.push(FENCING_DISABLED_WARNING);
  if (fencingEnabled && !cluster.haveFenceDevice) warnings.push(NO_FENCE_DEVICE_WARNING);
  if (!cluster.haveQuorum && cluster.options.noQuorumPolicy !== "ignore")
    warnings.push(
      `The cluster has no quorum; no-quorum-policy is ${cluster.options.noQuorumPolicy}`,
    );
  if (cluster.preferenceBudget.exceeded)
    warnings.push(
      "Too many colocation constraints depend on each other: some node preferences were ignored",
    );
  for (const node of cluster.nodes) {
    if (node.unclean && fencingEnabled && !canFence(cluster, node))
      warnings.push(unfenceableWarning(node.name));
  }
  return warnings;
}
