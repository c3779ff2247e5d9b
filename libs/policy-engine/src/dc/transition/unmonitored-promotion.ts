/**
 * Detects that a transition has promoted an instance without starting a monitor. A promotion ends
 * the recurring operations, but after `on-fail=demote` the scheduler takes them for still active.
 * Its next run starts them.
 */
import type { Graph } from "@quorate/transition";

/** Returns the reason for a new decision, or null if none is needed. */
export function unmonitoredPromotion({ actions }: Graph): string | null {
  const operations = actions.filter(({ kind }) => kind === "rsc");
  const promotion = operations.find(
    ({ task, resource, node }) =>
      task === "promote" &&
      !operations.some(
        (one) =>
          one.resource === resource &&
          one.node === node &&
          one.intervalMs > 0 &&
          one.task !== "cancel",
      ),
  );
  return promotion === undefined ? null : `${promotion.resource} was promoted on ${promotion.node}`;
}
