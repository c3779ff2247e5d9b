/**
 * Orders resources that must never share a node, so that one resource stops on a node before the
 * other resource starts there (see libs/scheduler/rules/3-actions.md U21).
 */
import { ORDER } from "../model/action.ts";
import type { Cluster } from "../model/cluster.ts";
import type { Colocation, Resource } from "../model/working-types.ts";
import { INFINITY } from "../model/score.ts";
import { storeOrdering } from "../order/stored-orderings.ts";
import type { Role } from "../types.ts";

export function orderAntiColocated(
  cluster: Cluster,
  { score, dependent, primary, dependentRole, primaryRole }: Colocation,
): void {
  if (score > -INFINITY) return;
  const pair = (from: Resource, fromRole: Role, to: Resource, toRole: Role): void => {
    for (const lose of losing(fromRole)) {
      for (const gain of gaining(toRole)) {
        storeOrdering(cluster, [from, lose], [to, gain], ORDER.antiColocation);
      }
    }
  };
  pair(dependent, dependentRole, primary, primaryRole);
  pair(primary, primaryRole, dependent, dependentRole);
}

function losing(role: Role): readonly string[] {
  if (role === "Promoted") return ["demote"];
  return role === "Unpromoted" ? ["stop", "promote"] : ["stop"];
}

function gaining(role: Role): readonly string[] {
  if (role === "Promoted") return ["promote"];
  return role === "Unpromoted" ? ["start", "demote"] : ["start"];
}
