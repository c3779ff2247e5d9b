/**
 * How many instances of a clone or a bundle are made. Those for which there is no room would only
 * cost time: a typing mistake (clone-max=99999999) must not keep the cluster from deciding.
 */
import type { Cluster } from "../model/cluster.ts";

/** So many are made in any case: people see them as stopped. */
export const SPARE = 100;
/** More than that are never made, unless the cluster has more nodes. */
const INSTANCES_MAX = 500;

export interface InstanceWish {
  readonly id: string;
  /** Option that says how many there are. */
  readonly option: string;
  readonly wanted: number;
  readonly perNode: number;
}

/** `wanted`, or what all nodes have room for; a warning tells when even that is too much. */
export function instanceCount(
  cluster: Cluster,
  { id, option, wanted, perNode }: InstanceWish,
): number {
  const nodes = cluster.nodeByIndex.length,
    most = Math.max(INSTANCES_MAX, nodes);
  const useful = Math.min(wanted, Math.max(SPARE, nodes * perNode));
  if (useful <= most) return useful;
  cluster.warnings.push(
    `${id}: ${option} is ${wanted}, but only ${most} instances are looked at; set ${option} to what is needed`,
  );
  return most;
}
