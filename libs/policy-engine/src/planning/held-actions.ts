/** Removes the actions that the scheduler plans only because it takes a pinned copy for unmanaged. */
import type { XmlElement } from "@quorate/cib";
import type { NodeName } from "@quorate/core";
import { type Refusal, gainOf, usesOf } from "@quorate/interlock";
import { configuredId } from "@quorate/replica";
import type { Decision } from "@quorate/scheduler";
import { type Graph, withoutActions } from "@quorate/transition";
import { isOperation } from "../io/action-to-operation.ts";

/** A node that left with a managed resource still running would be fenced. */
export function withoutHeldShutdowns(
  { graph, state }: Decision,
  refusals: readonly Refusal[],
): Graph {
  const isManaged = ({ resource, node }: Refusal): boolean =>
    !state.resources.some(
      (one) =>
        !one.managed && one.runningOn.includes(node) && one.configId === configuredId(resource),
    );
  const nodes = new Set<NodeName | null>(refusals.filter(isManaged).map(({ node }) => node));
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

/** A failed copy that cannot be recovered serves no new user: its disk may not be mounted. */
export function withoutUsersOfFailed(
  { graph, state }: Decision,
  refusals: readonly Refusal[],
  configuration: XmlElement,
): Graph {
  const failed = state.resources.filter((one) => one.failed);
  const held = refusals.flatMap(({ resource, node }) => {
    const id = configuredId(resource);
    if (!failed.some((one) => one.configId === id && one.runningOn.includes(node))) return [];
    const uses = usesOf(configuration, id);
    return graph.actions.filter(isOperation).filter((action) => {
      const [gain, user] = [gainOf(action), configuredId(action.resource)];
      return (
        gain?.node === node &&
        uses.some(
          ({ users, userRole }) =>
            users.includes(user) && ["started", gain.role].includes(userRole),
        )
      );
    });
  });
  return withoutActions(graph, new Set(held.map(({ id }) => id)));
}
