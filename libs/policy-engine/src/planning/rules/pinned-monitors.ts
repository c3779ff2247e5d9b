/** Keeps the monitors of a pinned copy on the definition under which it runs. */
import { AS_RUNNING_META } from "@quorate/executor";
import { unplannedStops } from "@quorate/scheduler";
import type { Graph } from "@quorate/transition";
import { isOperation } from "../../io/action-to-operation.ts";
import type { Draft, Mark, Ruling } from "./rule.ts";

/** A pin defers the restart for new parameters. A monitor with those would miss the healthy copy. */
export function markPinnedMonitors({ actions }: Graph, draft: Draft): Ruling {
  if (draft.restrictions.length === 0) return {};
  const monitors = actions
    .filter(isOperation)
    .filter((one) => one.task === "monitor" && one.intervalMs > 0 && draft.isPinned(one));
  if (monitors.length === 0) return {};
  const stopOf = unplannedStops(draft.unrestricted);
  const marks = monitors.map(({ id, resource, node, parameters }): Mark => {
    const common = stopOf(resource, node)?.action.parameters ?? parameters;
    const own = Object.keys(parameters).filter((name) => parameters[name] !== common[name]);
    return { action: id, meta: { [AS_RUNNING_META]: own.join(" ") } };
  });
  return { marks };
}
