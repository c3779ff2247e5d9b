/**
 * `start-delay` of an operation: for agents that report a start before the service answers. The DC
 * waits before it orders a single operation. A recurring one is ordered at once and waits here, so
 * that no transition stays open for it. Source: Pacemaker Explained, "Operation Properties".
 */
import type { WallMs } from "@quorate/core";
import type { Operation } from "./types.ts";

/**
 * The graph carries whole milliseconds; a DC of version 0.1.0 the text of the CIB, which is no
 * delay here.
 */
export function startDelayMs({ meta }: Pick<Operation, "meta">): number {
  const text = meta["start_delay"] ?? "";
  return /^\d{1,15}$/.test(text) ? Number(text) : 0;
}

/** Whether the first run of an operation comes only some time after it was ordered. */
export function isPutOff(operation: Pick<Operation, "meta" | "intervalMs">): boolean {
  return operation.intervalMs > 0 && startDelayMs(operation) > 0;
}

/**
 * How long the first run of a recurring operation has still to wait. The delay counts from the last
 * start of the resource (or what else changed its state): the same operation is ordered again by
 * each decision until it has run, and after a restart of the executor. With `interval-origin` it is
 * the time until the next due moment instead. Null for `changedAtMs`: not known.
 */
export function remainingDelayMs(
  operation: Pick<Operation, "meta">,
  { changedAtMs, wallMs }: { readonly changedAtMs: WallMs | null; readonly wallMs: WallMs },
): number {
  const delayMs = startDelayMs(operation);
  if (changedAtMs === null || operation.meta["interval_origin"] !== undefined) return delayMs;
  return Math.min(delayMs, Math.max(0, changedAtMs + delayMs - wallMs));
}
