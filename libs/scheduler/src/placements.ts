/** Says where the resources run once a decision has been carried out. Pure. */
import type { NodeName, ResourceId } from "@quorate/core";
import type { Decision, ResourceTree, Role } from "./types.ts";
import { plainId } from "./why/related-resources.ts";

/** Where a top-level resource runs once a decision is carried out. Fence devices are left out. */
export interface Placement {
  /** The nodes of each primitive that runs, by configured id. */
  readonly primitives: ReadonlyMap<ResourceId, readonly NodeName[]>;
  readonly promotedOn: readonly NodeName[];
}

export type Placements = ReadonlyMap<ResourceId, Placement>;

const STARTING: ReadonlySet<string> = new Set(["Start", "Move", "Recover", "Restart", "Migrate"]);

export function placementsOf(
  decision: Decision,
  lost: readonly NodeName[] | null = null,
): Placements {
  const { state, assignments, actions } = decision;
  const blocked = actions.filter((action) => action.blocked);
  const unstarted = new Set(
    blocked.filter(({ task }) => STARTING.has(task)).map(({ resource }) => resource),
  );
  const unpromoted = new Set(
    blocked.filter(({ task }) => task === "Promote").map(({ resource }) => resource),
  );
  const ignored = state.resources.filter(
    ({ agent, orphan }) => orphan || agent.class === "stonith",
  );
  // A resource keeps its assignment if the loss stops it through an order
  const stopped = actions.flatMap(({ task, resource }) =>
    lost !== null && task === "Stop" ? resource : [],
  );
  const skipped = new Set([...unstarted, ...stopped, ...ignored.map(({ id }) => id)]);
  const assigned = new Map(assignments.map((one) => [one.resource, one]));
  const staying = stayingCopies(decision);
  const placementOf = (tree: ResourceTree): Placement => {
    const primitives = new Map<ResourceId, NodeName[]>();
    const promotedOn = new Set<NodeName>();
    for (const id of leavesOf(tree)) {
      const { to = null, role = "Stopped" } = staying.get(id) ?? assigned.get(id) ?? {};
      const isSkipped = skipped.has(id) && !staying.has(id);
      if (to === null || lost?.includes(to) || role === "Stopped" || isSkipped) continue;
      primitives.set(plainId(id), [...(primitives.get(plainId(id)) ?? []), to]);
      if (role === "Promoted" && !unpromoted.has(id)) promotedOn.add(to);
    }
    return { primitives, promotedOn: [...promotedOn] };
  };
  return new Map(state.tree.map((tree) => [tree.id, placementOf(tree)]));
}

/** Returns the healthy services whose change is blocked before its first step. */
function stayingCopies({
  state,
  actions,
  graph,
}: Decision): ReadonlyMap<ResourceId, { readonly to: NodeName; readonly role: Role }> {
  const blocked = new Set(actions.flatMap((one) => (one.blocked ? one.resource : [])));
  if (blocked.size === 0) return new Map();
  const ends = graph.actions.filter(({ task }) => task === "stop" || task === "demote");
  const ending = new Set(ends.map(({ resource, node }) => `${plainId(resource ?? "")} ${node}`));
  const healthy = new Set(
    state.nodes.flatMap((one) => (one.online && !one.unclean ? one.name : [])),
  );
  return new Map(
    state.resources
      .filter(
        ({ id, failed, orphan, agent }) =>
          blocked.has(id) && !failed && !orphan && agent.class !== "stonith",
      )
      .flatMap(({ id, role, runningOn: [to = ""] }) =>
        healthy.has(to) && !ending.has(`${plainId(id)} ${to}`) ? [[id, { to, role }]] : [],
      ),
  );
}

export function nodesOf({ primitives }: Placement): ReadonlySet<NodeName> {
  return new Set([...primitives.values()].flat());
}

function leavesOf(tree: ResourceTree): readonly ResourceId[] {
  return tree.kind === "primitive" ? [tree.id] : tree.children.flatMap(leavesOf);
}
