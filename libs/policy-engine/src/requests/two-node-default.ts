/** Decides whether a join turns two-node mode on. */
import { type CibOperation, addPropertyOperation, clusterOption } from "@quorate/cib";
import type { ClusterNetwork, NodeName } from "@quorate/core";
import type { Replica } from "@quorate/replica";

export interface SecondNodeJoin {
  /** The joining node. */
  readonly node: NodeName;
  /** The member list before the join. */
  readonly members: readonly NodeName[];
  /** Lists the members, and all machines that are joining. */
  readonly network: Pick<ClusterNetwork, "nodes">;
}

/**
 * Returns the change that sets `two-node`, if the join makes a new cluster of two. Returns null for
 * any other join, and if the CIB has a value.
 */
export function twoNodeDefault(
  { cib }: Pick<Replica, "cib">,
  { node, members, network }: SecondNodeJoin,
): CibOperation | null {
  const isSecond = members.length === 1 && !members.includes(node);
  const isPair = network.nodes.length === 2 && network.nodes.every(({ witness }) => !witness);
  if (!isSecond || !isPair) return null;
  if (clusterOption(cib, "two-node") !== null) return null;
  return addPropertyOperation(cib.root, { name: "two-node", value: "true" });
}
