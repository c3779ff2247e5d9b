/**
 * A primary keeps its role when an unmanaged resource, after which its promotion is ordered, goes
 * down. With an asymmetrical order, that also holds for a managed one. But the scheduler would
 * still restart or move the primary, and could then promote no instance.
 */
import { type Dependency, dependenciesOf, ordersOf, primitivesNamed } from "@quorate/cib";
import type { ResourceId } from "@quorate/core";
import { configuredId } from "@quorate/replica";
import { gainsIn, isOperation } from "../../io/action-to-operation.ts";
import type { Draft, Restriction } from "./rule.ts";

/** Pins a healthy primary. Without one, a ban gives the missing promotion its reason. */
export function pinsWithoutProvider(draft: Draft): readonly Restriction[] {
  const { configuration } = draft;
  return dependenciesOf(ordersOf(configuration))
    .filter(
      ({ users, ordersStarts, order }) =>
        users.role === "promoted" && ordersStarts && !order.isAnyOf,
    )
    .flatMap((dependency) => {
      const providers = primitivesNamed(configuration, dependency.providers.names);
      const absent = providers.find(({ id }) => isLeftDown(id, dependency, draft));
      if (absent === undefined) return [];
      const constraint = dependency.order.constraint.attributes["id"];
      const reason = `order ${constraint} needs ${absent.id}, which is down and stays so`;
      return primitivesNamed(configuration, dependency.users.names).flatMap(({ id }) =>
        restrictionsOf(id, { provider: absent.id, reason }, draft),
      );
    });
}

function isLeftDown(
  id: ResourceId,
  { providers, ordersStops }: Dependency,
  { decision }: Draft,
): boolean {
  const copies = decision.state.resources.filter(({ configId }) => configId === id);
  const staysDown =
    !ordersStops && !gainsIn(decision.graph).some(({ resource }) => configuredId(resource) === id);
  return copies.every(
    ({ managed, runningOn, role }) =>
      (!managed || staysDown) &&
      (runningOn.length === 0 || (providers.role === "promoted" && role !== "Promoted")),
  );
}

function restrictionsOf(
  user: ResourceId,
  { provider, reason }: { readonly provider: ResourceId; readonly reason: string },
  { decision: { state, graph, assignments } }: Draft,
): readonly Restriction[] {
  const isOwn = ({ resource }: { readonly resource: ResourceId }): boolean =>
    configuredId(resource) === user;
  const isWanted = assignments.some((one) => isOwn(one) && one.role === "Promoted");
  if (!isWanted || gainsIn(graph).some((one) => isOwn(one) && one.role === "promoted")) return [];
  const instances = state.resources.filter(({ configId }) => configId === user);
  const primaries = instances.filter(({ role, failed }) => role === "Promoted" && !failed);
  const [first] = instances;
  if (first === undefined) return [];
  if (primaries.length === 0)
    return state.nodes.map(({ name: node }) => {
      const resource = first.anonymous ? user : first.id;
      return { kind: "ban-promotion", resource, node, reason, isProvisional: true };
    });
  return graph.actions
    .filter(isOperation)
    .filter((one) => isOwn(one) && one.task === "demote")
    .filter(({ node }) => primaries.some(({ runningOn }) => runningOn.includes(node)))
    .map(({ task, resource, node }) => {
      const holders = [{ resource: provider, node, role: "started", basis: "active" } as const];
      const refusal = { rule: "provider", task, resource, node, holders, detail: reason } as const;
      return { kind: "pin", resource, node, reason, refusal };
    });
}
