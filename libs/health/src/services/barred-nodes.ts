/**
 * Finds the nodes that a rule on a measured attribute, such as a ping rule, takes from services.
 */
import {
  type Cluster,
  INFINITY,
  type Node,
  type Resource,
  isAvailable,
  isFenceDevice,
  leavesOf,
  mayChange,
  wholeOf,
} from "@quorate/scheduler";
import { isPromotionRuledOut, isRuledOut } from "./intended-stops.ts";
import { isRoleAttribute, locationNamed, measuredAttributes } from "./location-rules.ts";
import type { Shortfall } from "./shortfall.ts";

const NAMED_MAX = 5;

/** Yields one shortfall for each constraint and node, because a rule may cover every service. */
export function* barredNodes(
  cluster: Cluster,
  isReported: (top: Resource, node: Node) => boolean,
): Iterable<Shortfall> {
  const bans = cluster.locations.filter(({ scores }) =>
    scores.some(({ score }) => score <= -INFINITY),
  );
  for (const [id, locations] of Map.groupBy(bans, (one) => one.id)) {
    const constraint = locationNamed(cluster, id);
    const names = (constraint === undefined ? [] : measuredAttributes(cluster, constraint)).filter(
      (name) => !isRoleAttribute(cluster, name) && !name.startsWith("#health"),
    );
    if (names.length === 0) continue;
    for (const node of cluster.nodes.filter(isAvailable)) {
      // The measuring agent often does not run on remote and guest nodes
      if (node.kind !== "member" && !names.some((name) => node.attributes.has(name))) continue;
      const tops = locations
        .filter((one) => takesAway(cluster, one, node))
        .map(({ resource }) => wholeOf(resource));
      const ids = [...new Set(tops)].flatMap((top) => (isReported(top, node) ? [] : top.id));
      if (ids.length === 0) continue;
      const more = ids.length > NAMED_MAX ? ` and ${ids.length - NAMED_MAX} more` : "";
      yield {
        name: "redundancy/barred",
        resource: ids[0]!,
        node: node.name,
        id: ids.slice(0, NAMED_MAX).join(", ") + more,
        cause: `the constraint ${id} bars it because of its attribute ${names.join(" or ")}`,
      };
    }
  }
}

/** True if the constraint bans a node that a running service could otherwise use. */
function takesAway(cluster: Cluster, location: Cluster["locations"][number], node: Node): boolean {
  const { resource, role, scores } = location;
  if (!scores.some((one) => one.node === node && one.score <= -INFINITY)) return false;
  const leaf = leavesOf(resource)
    .filter(mayChange)
    .findLast(
      ({ assigned, nextRole }) =>
        assigned !== null && !assigned.inBundle && (role === "Unknown" || nextRole === role),
    );
  if (leaf === undefined || isFenceDevice(leaf) || isRuledOut(cluster, leaf, node)) return false;
  return role !== "Promoted" || !isPromotionRuledOut(cluster, leaf, node);
}
