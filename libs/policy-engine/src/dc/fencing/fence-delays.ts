/**
 * `priority-fencing-delay`: a lost node that ran what matters most is fenced only after this time.
 * The scheduler says of which node that holds. The DC waits before the sentence, so a node that is
 * heard again by then goes on as before; the time budget of the fencing begins after the wait, and
 * so do the delays of its device. A loss is waited for once, however often the decision is made
 * anew; a new DC goes on with the wait. What somebody asked for is done at once.
 */
import type { MonotonicMs, NodeName, Time, WallMs } from "@quorate/core";
import type { Action } from "@quorate/transition";
import type { DcEffect } from "../../io/effects.ts";
import type { Replica } from "@quorate/replica";

interface Wait {
  /** Names the loss. */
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

  /** How long a fencing has still to wait; 0: it may begin. */
  before({ kind, node, meta }: Action, { replica, time, emit }: DelayContext): number {
    const delayMs = 1_000 * Number(meta["priority_fencing_delay"] ?? "0");
    if (kind !== "fence" || node === null || !(delayMs > 0)) return 0;
    const record = replica.nodes.get(node);
    // Sentenced before: the wait is over
    if (record?.condition !== "lost" || record.order !== undefined) return 0;
    const lostAtMs = record.sinceMs;
    let wait = this.#waits.get(node);
    if (wait?.lostAtMs !== lostAtMs) {
      const leftMs = Math.max(0, Math.min(delayMs, lostAtMs + delayMs - time.wallMs));
      wait = { lostAtMs, dueAtMs: time.nowMs + leftMs };
      this.#waits.set(node, wait);
      const message = "the fencing of a node waits for priority-fencing-delay";
      emit({ kind: "log", level: "warn", message, fields: { node, waitMs: leftMs } });
    }
    return Math.max(0, wait.dueAtMs - time.nowMs);
  }

  /** This node leads no more. */
  forget(): void {
    this.#waits.clear();
  }
}
