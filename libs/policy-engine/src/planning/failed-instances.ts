/**
 * A failed resource or clone instance that is unmanaged or blocked is never recovered. It still
 * satisfies an order, so the scheduler would start its users.
 */
import type { XmlElement } from "@quorate/cib";
import type { NodeName } from "@quorate/core";
import { type PossibleCopy, gainOf, usesOf } from "@quorate/interlock";
import { configuredId } from "@quorate/replica";
import type { Amendment, Decision } from "@quorate/scheduler";
import { isOperation } from "../io/action-to-operation.ts";

/** Bans each user that would start beside such a copy, or anywhere if no other copy serves. */
export function bansFromFailedInstances(
  { state, graph }: Decision,
  configuration: XmlElement,
): readonly Amendment[] {
  const active = state.resources.filter(({ runningOn }) => runningOn.length > 0);
  const failed = active.filter((one) => one.failed && !one.managed);
  if (failed.length === 0) return [];
  const starts = graph.actions
    .filter(isOperation)
    .flatMap((action) => gainOf(action) ?? [])
    .filter(({ role }) => role === "started");
  const serving = new Set([
    ...active.filter((one) => !one.failed).map(({ configId }) => configId),
    ...starts.map(({ resource }) => configuredId(resource)),
  ]);
  // Banning all nodes at once saves a decision for each. A copy that runs stays where it is
  const possibleNodes = ({ resource, node }: PossibleCopy): readonly NodeName[] => {
    const current = active.flatMap((one) =>
      one.configId === configuredId(resource) ? one.runningOn : [],
    );
    return state.nodes
      .map(({ name }) => name)
      .filter((name) => name === node || !current.includes(name));
  };
  return failed.flatMap(({ configId, role, runningOn }) => {
    const users = usesOf(configuration, configId)
      .filter((use) => use.userRole === "started" && use.alternatives.length === 0)
      .filter((use) => use.role === "started" || role === "Promoted")
      .flatMap((use) => use.users);
    const reason = `${configId} has failed on ${runningOn.join(", ")}, and is not recovered`;
    return starts
      .filter(({ resource }) => users.includes(configuredId(resource)))
      .flatMap((start) => {
        const nodes = serving.has(configId)
          ? runningOn.filter((node) => node === start.node)
          : possibleNodes(start);
        return nodes.map((node): Amendment => ({
          kind: "ban",
          resource: start.resource,
          node,
          reason,
        }));
      });
  });
}
