/**
 * Limits the number of clone instances or bundle replicas that are created. Instances that fit on
 * no node only cost time, and a typo (clone-max=99999999) must not stall the scheduler.
 */
import type { Cluster } from "../model/cluster.ts";

/**
 * A clone or bundle gets up to this many instances even if no node can run them. The surplus
 * instances are shown as stopped.
 */
export const INSTANCES_ALWAYS_CREATED = 100;
/**
 * The maximum number of instances of one clone or bundle. In a cluster with more nodes than this
 * number, the node count is the maximum instead.
 */
const INSTANCES_MAX = 500;

export interface InstanceRequest {
  readonly id: string;
  /**
   * The name of the option that sets the number of instances, such as clone-max. Used in the
   * warning message.
   */
  readonly option: string;
  readonly wanted: number;
  readonly perNode: number;
}

/**
 * Returns the number of instances to create: `wanted`, limited to what fits on the nodes. Adds a
 * warning if the number must also be cut to the overall maximum.
 */
export function instanceCount(
  cluster: Cluster,
  { id, option, wanted, perNode }: InstanceRequest,
): number {
  const nodes = cluster.nodeByIndex.length,
    most = Math.max(INSTANCES_MAX, nodes);
  const useful = Math.min(wanted, Math.max(INSTANCES_ALWAYS_CREATED, nodes * perNode));
  if (useful <= most) return useful;
  cluster.warnings.push(
    `${id}: ${option} is ${wanted}, but at most ${most} instances are supported; lower ${option}`,
  );
  return most;
}
