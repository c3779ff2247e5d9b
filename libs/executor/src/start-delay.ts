/**
 * An operation's `start-delay`, for agents that report success before the service responds. The DC
 * delays one-off operations itself. Recurring operations are sent at once and delayed in the
 * executor, so that they do not keep a transition open. Source: Pacemaker Explained, "Operation
 * Properties".
 */
import type { WallMs } from "@quorate/core";
import type { Operation } from "./types.ts";

/**
 * Returns the delay, which the graph gives in whole milliseconds. A 0.1.0 DC sends the raw CIB text
 * (such as "30s"), which counts as no delay.
 */
export function startDelayMs({ meta }: Pick<Operation, "meta">): number {
  const text = meta["start_delay"] ?? "";
  return /^\d{1,15}$/.test(text) ? Number(text) : 0;
}

/** True for a recurring operation whose first run is delayed. */
export function hasDelayedFirstRun(operation: Pick<Operation, "meta" | "intervalMs">): boolean {
  return operation.intervalMs > 0 && startDelayMs(operation) > 0;
}

/**
 * Returns the remaining delay before a recurring operation first runs.
 *
 * The delay counts from the resource's last state change (`changedAtMs`, null if unknown), because
 * the DC resends the operation in every transition until it has run, and after an executor restart.
 * With `interval-origin`, the delay is already the time until the next due run, and is returned
 * unchanged.
 */
export function remainingDelayMs(
  operation: Pick<Operation, "meta">,
  { changedAtMs, wallMs }: { readonly changedAtMs: WallMs | null; readonly wallMs: WallMs },
): number {
  const delayMs = startDelayMs(operation);
  if (changedAtMs === null || operation.meta["interval_origin"] !== undefined) return delayMs;
  return Math.min(delayMs, Math.max(0, changedAtMs + delayMs - wallMs));
}
