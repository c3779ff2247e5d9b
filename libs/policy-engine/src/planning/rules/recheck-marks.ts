/** Marks the probes that follow maintenance. Source: docs/internals/interlock.md. */
import { RECHECK_ATTRIBUTE } from "@quorate/cib";
import { CONFIRMS_META, RECHECK_META, isProbe } from "@quorate/executor";
import { configuredId, resourceHistory } from "@quorate/replica";
import { unplannedStops } from "@quorate/scheduler";
import type { Graph } from "@quorate/transition";
import { TIMEOUT_DEFAULT_MS, isOperation } from "../../io/action-to-operation.ts";
import type { Draft, Mark, Ruling } from "./rule.ts";

/** A mark tells the executor how long the stop of a former holder may take. */
export function markRechecks(graph: Graph, { cib, unrestricted }: Draft): Ruling {
  const rechecks = graph.actions
    .filter(isOperation)
    .filter(isProbe)
    .filter(
      ({ node, resource }) =>
        resourceHistory(cib, node, resource)?.attributes[RECHECK_ATTRIBUTE] !== undefined,
    );
  if (rechecks.length === 0) return {};
  const stopOf = unplannedStops(unrestricted);
  const unsettled = new Set([
    ...unrestricted.actions.map(({ resource }) => configuredId(resource)),
    ...unrestricted.state.resources
      .filter(
        ({ failed, role, runningOn }) =>
          failed || runningOn.length > 1 || role === "Promoted" || role === "Unpromoted",
      )
      .map(({ configId }) => configId),
  ]);
  const marks = rechecks.map(({ id, resource, node, targetRc }): Mark => {
    const stop = stopOf(resource, node);
    const timeoutMs = stop?.isManaged === true ? stop.action.timeoutMs || TIMEOUT_DEFAULT_MS : 0;
    // Otherwise each copy that runs would cost a new decision
    const confirms = targetRc === 0 && !unsettled.has(configuredId(resource));
    return {
      action: id,
      meta: { [RECHECK_META]: String(timeoutMs), ...(confirms && { [CONFIRMS_META]: "true" }) },
    };
  });
  return { marks };
}
