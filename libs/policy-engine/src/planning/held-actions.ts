/** Removes the actions that the scheduler plans only because it takes a pinned copy for unmanaged. */
import type { XmlElement } from "@quorate/cib";
import type { NodeName, ResourceId } from "@quorate/core";
import { type Refusal, earlierMembers, gainOf, usesOf } from "@quorate/interlock";
import { configuredId } from "@quorate/replica";
import type { Decision } from "@quorate/scheduler";
import { type Graph, withPredecessors, withoutActions } from "@quorate/transition";
import { type OperationAction, isLowering, isOperation } from "../io/action-to-operation.ts";

type Place = Pick<Refusal, "resource" | "node">;

/** A node that left with a managed resource still running would be fenced. */
export function withoutHeldShutdowns({ graph, state }: Decision, pinned: readonly Place[]): Graph {
  const isManaged = ({ resource, node }: Place): boolean =>
    !state.resources.some(
      (one) =>
        !one.managed && one.runningOn.includes(node) && one.configId === configuredId(resource),
    );
  const nodes = new Set<NodeName | null>(pinned.filter(isManaged).map(({ node }) => node));
  const held = graph.actions.filter(({ task, node }) => task === "do_shutdown" && nodes.has(node));
  if (held.length === 0) return graph;
  const ids = new Set(held.map(({ id }) => id));
  // The DC leaves after the other nodes, but must not wait for one that stays
  const actions = graph.actions.map((one) => ({
    ...one,
    after: one.after.filter((id) => !ids.has(id)),
  }));
  return withoutActions({ ...graph, actions }, ids);
}

/** A pinned copy serves no new user if it has failed, is unconfirmed, or its group is incomplete. */
export function withoutUsersOfFailed(
  { graph, state }: Decision,
  refusals: readonly Refusal[],
  configuration: XmlElement,
): Graph {
  const failed = state.resources.filter((one) => one.failed);
  const willRun = (id: ResourceId, node: NodeName): boolean =>
    state.resources.some((one) => one.configId === id && one.runningOn.includes(node)) ||
    graph.actions
      .filter(isOperation)
      .some((one) => configuredId(one.resource) === id && gainOf(one)?.node === node);
  const held = refusals.flatMap(({ rule, resource, node }) => {
    const id = configuredId(resource);
    const hasFailed = failed.some((one) => one.configId === id && one.runningOn.includes(node));
    const lacksMember = earlierMembers(configuration, id).some((one) => !willRun(one, node));
    if (!hasFailed && !lacksMember && rule !== "unconfirmed") return [];
    const uses = usesOf(configuration, id);
    const isOnlyCopy = state.nodes.every(({ name }) => name === node || !willRun(id, name));
    return graph.actions.filter(isOperation).filter((action) => {
      const [gain, user] = [gainOf(action), configuredId(action.resource)];
      return (
        gain !== null &&
        uses.some(
          ({ users, userRole, alternatives }) =>
            (gain.node === node || (isOnlyCopy && alternatives.length === 0)) &&
            users.includes(user) &&
            ["started", gain.role].includes(userRole),
        )
      );
    });
  });
  return withoutActions(graph, new Set(held.map(({ id }) => id)));
}

/**
 * Returns the stops of healthy resources whose role only the pins keep from returning in the
 * graph. A stop on which another resource's stop or a fencing depends is still needed.
 */
export function strandedStops(
  original: Graph,
  { graph, state }: Decision,
): readonly OperationAction[] {
  const gainsOf = ({ actions }: Graph): ReadonlySet<string> =>
    new Set(
      actions
        .filter(isOperation)
        .flatMap((one) => gainOf(one) ?? [])
        .map(({ resource, role }) => `${resource} ${role}`),
    );
  const [due, kept] = [gainsOf(original), gainsOf(graph)];
  const stranded = new Set(
    state.resources.flatMap(({ id, configId, anonymous, role, failed, runningOn }) => {
      const resource = anonymous ? configId : id;
      const gain = `${resource} ${role === "Promoted" ? "promoted" : "started"}`;
      const isHealthy = !failed && runningOn.length === 1;
      return isHealthy && due.has(gain) && !kept.has(gain) ? `${resource} ${runningOn[0]}` : [];
    }),
  );
  const isStranded = ({ resource, node }: Place): boolean => stranded.has(`${resource} ${node}`);
  const ending = graph.actions.filter(isOperation).filter(isLowering);
  const fencings = graph.actions.filter(({ kind }) => kind === "fence");
  const needed = withPredecessors(graph.actions, [
    ...fencings,
    ...ending.filter((one) => !isStranded(one)),
  ]);
  return ending.filter(({ id }) => !needed.has(id));
}
