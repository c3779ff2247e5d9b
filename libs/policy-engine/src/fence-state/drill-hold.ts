/**
 * The hold that a fence drill puts on ordinary fencing. A held fencing also holds the recovery that
 * waits for it. Source: docs/adr/0041-drills.md.
 */
import type { MonotonicMs, NodeName } from "@quorate/core";
import type { FenceDrill } from "@quorate/replica";

/**
 * True if a DC may not fence the node. Only the drill's verdict ends this hold, so a quarantine is
 * always committed before the next fencing is planned.
 */
export function holdsFencing(drill: FenceDrill | null, node: NodeName): boolean {
  return drill?.phase === "switching" || (drill?.phase === "rebooting" && drill.target === node);
}

/**
 * Measures a drill from the moment when this process learnt that outlets may be off, so wall clocks
 * play no part, and a new DC continues the count.
 */
export class DrillTimer {
  #start: { readonly id: string; readonly atMs: MonotonicMs } | null = null;

  elapsedMs({ id, phase }: FenceDrill, nowMs: MonotonicMs): number {
    if (phase === "checking") return 0;
    if (this.#start?.id !== id) this.#start = { id, atMs: nowMs };
    return nowMs - this.#start.atMs;
  }

  /** Returns the time left of the hold on the node's fencing, or 0. */
  leftMs(drill: FenceDrill | null, node: NodeName, nowMs: MonotonicMs): number {
    if (drill === null || !holdsFencing(drill, node)) return 0;
    const limitMs = drill.holdMs + (drill.target === node ? drill.returnMs : 0);
    return Math.max(limitMs - this.elapsedMs(drill, nowMs), 0);
  }
}
