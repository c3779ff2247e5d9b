/** Reports each node's total and remaining capacity, and the utilization of each resource. */
import type { Capacity } from "../model/capacity.ts";
import type { Cluster } from "../model/cluster.ts";
import { inNameOrder } from "../model/sort-by-name.ts";
import { leavesOfAll } from "../model/resource.ts";
import type { Amounts, UtilizationReport } from "../types.ts";

/**
 * Records the node capacities, and must be called before assignment. Returns a function that builds
 * the report after assignment.
 */
export function watchUtilization(cluster: Cluster): () => UtilizationReport {
  const offers = cluster.nodes.map((node) => ({ node, amounts: amountsOf(node.free) }));
  return () => {
    const leaves = leavesOfAll(cluster.resources);
    if (
      offers.every(({ node }) => node.free.size === 0) &&
      leaves.every(({ utilization }) => utilization.size === 0)
    )
      return { nodes: [], resources: [] };
    return {
      nodes: offers.map(({ node, amounts }) => ({
        node: node.name,
        offers: amounts,
        left: amountsOf(node.free),
      })),
      resources: leaves.flatMap(({ id, assigned, utilization }) =>
        assigned === null
          ? []
          : [{ resource: id, node: assigned.name, takes: amountsOf(utilization) }],
      ),
    };
  };
}

function amountsOf(capacity: Capacity): Amounts {
  return Object.fromEntries(inNameOrder(capacity));
}
