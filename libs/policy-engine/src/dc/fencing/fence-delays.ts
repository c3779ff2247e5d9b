/**
 * Implements `priority-fencing-delay`: a lost node that ran the highest-priority resources is
 * fenced only after a delay. The scheduler marks the affected actions.
 *
 * The DC waits before it commits the fence intent, so a node that returns in time continues as
 * before. Fencing timeouts and device delays start after the wait. The delay runs once per node
 * loss, and is not restarted by a new scheduler run or a new DC. Manually requested fencing is not
 * delayed.
 */
import type { MonotonicMs, NodeName, Time, WallMs } from "@quorate/core";
import type { Action } from "@quorate/transition";
import type { DcEffect } from "../../io/effects.ts";
import type { Replica } from "@quorate/replica";

interface Wait {
  /** When the node was lost. A different time means a new loss, with a new delay. */
  readonly lostAtMs: WallMs;
  readonly dueAtMs: MonotonicMs;
}

interface DelayContext {
  readonly replica: Pick<Replica, "nodes">;
  readonly time: Time;
  readonly emit: (effect: DcEffect) => void;
}

export class FenceDelays {
  readonly #waits = new Map<NodeName, Wait>();

  /** Returns the remaining delay of a fence action in ms, or 0 if it may start. */
  before({ kind, node, meta }: Action, { replica, time, emit }: DelayContext): number {
    const delayMs = 1_000 * Number(meta["priority_fencing_delay"] ?? "0");
    if (kind !== "fence" || node === null || !(delayMs > 0)) return 0;
    const record = replica.nodes.get(node);
    // No delay once a fence intent exists, or if the fencing was requested manually
    if (record?.condition !== "lost" || record.order !== undefined) return 0;
    const lostAtMs = record.sinceMs;
    let wait = this.#waits.get(node);
    if (wait?.lostAtMs !== lostAtMs) {
      const leftMs = Math.max(0, Math.min(delayMs, lostAtMs + delayMs - time.wallMs));
      wait = { lostAtMs, dueAtMs: time.nowMs + leftMs };
      this.#waits.set(node, wait);
      const message = "delaying fencing because of priority-fencing-delay";
      emit({ kind: "log", level: "warn", message, fields: { node, waitMs: leftMs } });
    }
    return Math.max(0, wait.dueAtMs - time.nowMs);
  }

  /** Call when this node stops being the DC. */
  forget(): void {
    this.#waits.clear();
  }
}
