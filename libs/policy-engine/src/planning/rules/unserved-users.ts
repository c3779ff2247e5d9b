/**
 * A failed resource or clone instance that is unmanaged or blocked is never recovered. It still
 * satisfies an order, so the scheduler would start or promote its users.
 */
import type { XmlElement } from "@quorate/cib";
import type { NodeName, ResourceId } from "@quorate/core";
import { type Refusal, type Role, earlierMembers, gainOf, usesOf } from "@quorate/interlock";
import { configuredId } from "@quorate/replica";
import type { Decision } from "@quorate/scheduler";
import { type Graph, withoutActions } from "@quorate/transition";
import { isOperation } from "../../io/action-to-operation.ts";
import type { Draft, Restriction } from "./rule.ts";

/**
 * Bans each start or promotion of a user beside such a copy. If no other copy serves, a user
 * without that role is banned everywhere. One that has the role may still move: the ban would only
 * end it.
 */
export function bansBesideFailed({ decision, configuration }: Draft): readonly Restriction[] {
  const { state, graph } = decision;
  const active = state.resources.filter(({ runningOn }) => runningOn.length > 0);
  const failed = active.filter((one) => one.failed && !one.managed);
  if (failed.length === 0) return [];
  const gains = graph.actions.filter(isOperation).flatMap((action) => gainOf(action) ?? []);
  const copiesIn = (id: ResourceId, role: Role): typeof active =>
    active.filter((one) => one.configId === id && (role === "started" || one.role === "Promoted"));
  const isServed = (id: ResourceId, role: Role): boolean =>
    copiesIn(id, role).some((one) => !one.failed) ||
    gains.some((one) => configuredId(one.resource) === id && one.role === role);
  return failed.flatMap(({ configId, role, runningOn }) => {
    const uses = usesOf(configuration, configId)
      .filter((use) => use.alternatives.length === 0)
      .filter((use) => use.role === "started" || role === "Promoted");
    const reason = `${configId} has failed on ${runningOn.join(", ")}, and is not recovered`;
    return gains.flatMap((gain) => {
      const user = configuredId(gain.resource);
      const needs = uses.filter(
        (use) => use.users.includes(user) && ["started", gain.role].includes(use.userRole),
      );
      if (needs.length === 0) return [];
      const mayMove = needs.every(
        (use) => isServed(configId, use.role) || copiesIn(user, use.userRole).length > 0,
      );
      const nodes = mayMove
        ? runningOn.filter((node) => node === gain.node)
        : state.nodes.map(({ name }) => name);
      const kind = gain.role === "started" ? "ban" : "ban-promotion";
      return nodes.map((node): Restriction => ({
        kind,
        resource: gain.resource,
        node,
        reason,
        isProvisional: true,
      }));
    });
  });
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
