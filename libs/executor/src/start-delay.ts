/**
 * Handles an operation's `start-delay`, which is meant for agents that report success before the
 * service responds. The DC itself delays non-recurring operations. The DC sends recurring
 * operations at once and the executor delays them, so that the transition need not wait. Source:
 * Pacemaker Explained, "Operation Properties".
 */
import type { WallMs } from "@quorate/core";
import type { Operation } from "./types.ts";

/** Returns the operation's start delay, which the DC sends in whole milliseconds. */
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
 * The delay counts from the resource's last state change (`changedAtMs`, null if unknown) rather
 * than from the command's arrival, because the DC resends the operation in every transition until
 * the first run, and after an executor restart. With `interval-origin`, the DC has already computed
 * the time until the next run, so the delay is returned unchanged.
 */
export function remainingDelayMs(
  operation: Pick<Operation, "meta">,
  { changedAtMs, wallMs }: { readonly changedAtMs: WallMs | null; readonly wallMs: WallMs },
): number {
  const delayMs = startDelayMs(operation);
  if (changedAtMs === null || operation.meta["interval_origin"] !== undefined) return delayMs;
  return Math.min(delayMs, Math.max(0, changedAtMs + delayMs - wallMs));
}
