/**
 * Lets a caller demand or forbid the actions of single copies. The DC uses that to keep a resource
 * from stopping under its user. Pacemaker has no such input, and without it nothing here applies.
 */
import type { NodeName, ResourceId } from "@quorate/core";
import type { Cluster } from "../model/cluster.ts";
import { groupedBy } from "../model/group-by.ts";
import { displayId } from "../model/resource.ts";
import { INFINITY } from "../model/score.ts";
import type { Node, Resource } from "../model/working-types.ts";
import { addNodeScore } from "../read/resources.ts";
import { requestAction } from "./find-or-create-action.ts";

export interface Amendment {
  /**
   * After a `stop` or `demote`, the copy regains its role if it can. With `pin` it stays as it is,
   * like an unmanaged resource.
   */
  readonly kind: "stop" | "demote" | "pin";
  /** The id that the copy's actions have. */
  readonly resource: ResourceId;
  readonly node: NodeName;
  readonly reason: string;
}

/** Call after the histories have been read. */
export function applyAmendments(cluster: Cluster, amendments: readonly Amendment[]): void {
  if (amendments.length === 0) return;
  const byId = groupedBy(cluster.allResources, displayId);
  for (const amendment of amendments)
    for (const resource of byId.get(amendment.resource) ?? []) {
      const nodes = [...resource.runningOn, ...resource.danglingSources];
      const node = nodes.find(({ name }) => name === amendment.node);
      if (node !== undefined) amend(cluster, resource, node, amendment);
    }
}

function amend(cluster: Cluster, resource: Resource, node: Node, amendment: Amendment): void {
  const { kind, reason } = amendment;
  if (resource.amended !== "stop") resource.amended = kind;
  if (kind === "pin") {
    resource.managed = false;
    const term = { source: "unmanaged", id: "", score: INFINITY, text: reason };
    for (const { index } of resource.runningOn) addNodeScore(cluster, resource, index, term);
    return;
  }
  resource.mayMigrate = false;
  requestAction(cluster, { resource, task: kind, node, optional: false }).reason ??= reason;
}
