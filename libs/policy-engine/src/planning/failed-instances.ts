/**
 * A failed resource or clone instance that is unmanaged or blocked is never recovered. It still
 * satisfies an order, so the scheduler would start its users.
 */
import type { XmlElement } from "@quorate/cib";
import { gainOf, usesOf } from "@quorate/interlock";
import { configuredId } from "@quorate/replica";
import type { Amendment, Decision } from "@quorate/scheduler";
import { isOperation } from "../io/action-to-operation.ts";

/**
 * Bans each user that would start beside such a copy. If no other copy serves, a stopped user is
 * banned everywhere. One that runs may still move, because the ban would only stop it.
 */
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
  const running = new Set(active.map(({ configId }) => configId));
  return failed.flatMap(({ configId, role, runningOn }) => {
    const users = usesOf(configuration, configId)
      .filter((use) => use.userRole === "started" && use.alternatives.length === 0)
      .filter((use) => use.role === "started" || role === "Promoted")
      .flatMap((use) => use.users);
    const reason = `${configId} has failed on ${runningOn.join(", ")}, and is not recovered`;
    return starts
      .filter(({ resource }) => users.includes(configuredId(resource)))
      .flatMap((start) => {
        const nodes =
          serving.has(configId) || running.has(configuredId(start.resource))
            ? runningOn.filter((node) => node === start.node)
            : state.nodes.map(({ name }) => name);
        return nodes.map((node): Amendment => ({
          kind: "ban",
          resource: start.resource,
          node,
          reason,
        }));
      });
  });
}
