/** Predicts where the resources run once the cluster has done all its work. Pure. */
import type { Cib } from "@quorate/cib";
import type { NodeName, ResourceId } from "@quorate/core";
import { type Decision, type Placements, nodesOf, placementsOf } from "@quorate/scheduler";
import { settle } from "../planning/settle.ts";

export interface Layout {
  readonly cib: Cib;
  readonly decision: Decision;
  readonly placements: Placements;
}

/** The agent of the servers that should each have a node to themselves. */
export const SERVER_AGENT = "PVFS2";

export function settledLayout(start: Cib, nowMs: number): Layout {
  const { cib, last: decision } = settle(start, nowMs);
  return { cib, decision, placements: placementsOf(decision) };
}

export function isSettled({ state, actions, fencing }: Decision): boolean {
  return (
    fencing.length === 0 &&
    actions.every(({ blocked }) => blocked) &&
    state.resources.every(({ pendingTask }) => pendingTask === null)
  );
}

/** Returns the top-level resources that contain a server, for each node that is in service. */
export function serversByNode({
  decision: { state },
  placements,
}: Layout): ReadonlyMap<NodeName, readonly ResourceId[]> {
  const daemons = state.resources.filter(({ agent }) => agent.type === SERVER_AGENT);
  const servers = [...placements].filter(([, { primitives }]) =>
    daemons.some(({ configId }) => primitives.has(configId)),
  );
  return new Map(
    state.nodes
      .filter((node) => node.online && !node.standby && !node.maintenance)
      .map(({ name }) => [
        name,
        servers.flatMap(([id, placement]) => (nodesOf(placement).has(name) ? id : [])),
      ]),
  );
}
