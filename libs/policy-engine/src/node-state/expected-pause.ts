/**
 * Announced pauses (`quorate node expect-pause`). The announcement is a private transient node
 * attribute, so every Quorate version replicates it and a reboot of the node clears it.
 */
import {
  EXPECTED_PAUSE_ATTRIBUTE,
  type MonotonicMs,
  type NodeName,
  parseExpectedPause,
} from "@quorate/core";
import { type Replica, transientAttribute } from "@quorate/replica";

interface Window {
  readonly text: string;
  readonly endsAtMs: MonotonicMs;
}

/**
 * The pause announcements that this node knows of. Each node counts the duration from the moment
 * when it applied the announcement, so wall clocks play no part. The DC removes the attribute once
 * the duration has passed.
 */
export class ExpectedPauses {
  readonly #replica: Replica;
  readonly #windows = new Map<NodeName, Window>();

  constructor(replica: Replica) {
    this.#replica = replica;
  }

  /**
   * Rereads the pause announcements. Call after an announcement attribute was set, and after the
   * replica was restored from a snapshot.
   */
  refresh(nowMs: MonotonicMs): void {
    for (const node of this.#replica.nodes.keys()) {
      const text = this.#textOf(node);
      const durationMs = parseExpectedPause(text);
      if (text === null || durationMs === null) this.#windows.delete(node);
      else this.#extend(node, { text, endsAtMs: nowMs + durationMs });
    }
  }

  /**
   * Records a pause announcement. A new announcement never shortens the current pause, because the
   * paused node may be relying on the full duration.
   */
  #extend(node: NodeName, announced: Window): void {
    const current = this.#windows.get(node);
    if (current?.text === announced.text) return;
    const endsAtMs = Math.max(announced.endsAtMs, current?.endsAtMs ?? announced.endsAtMs);
    this.#windows.set(node, { ...announced, endsAtMs });
  }

  /** Whether any node has an announcement, expired or not. */
  get isAnnounced(): boolean {
    return [...this.#windows.keys()].some((node) => this.#windowOf(node) !== null);
  }

  /** The remaining time of the node's announced pause, or 0 if there is none. */
  leftMs(node: NodeName, nowMs: MonotonicMs): number {
    return Math.max((this.#windowOf(node)?.endsAtMs ?? nowMs) - nowMs, 0);
  }

  /** The announcements that have expired and are still in the replica. */
  expired(nowMs: MonotonicMs): readonly { readonly node: NodeName; readonly text: string }[] {
    return [...this.#windows.keys()].flatMap((node) => {
      const window = this.#windowOf(node);
      return window !== null && window.endsAtMs <= nowMs ? [{ node, text: window.text }] : [];
    });
  }

  /**
   * Returns the node's announced pause if the announcement attribute still exists. The check is
   * needed because a reboot or a fencing clears the attribute without an `attribute` command.
   */
  #windowOf(node: NodeName): Window | null {
    const window = this.#windows.get(node);
    if (window === undefined) return null;
    if (window.text === this.#textOf(node)) return window;
    this.#windows.delete(node);
    return null;
  }

  #textOf(node: NodeName): string | null {
    return transientAttribute(this.#replica.cib, node, EXPECTED_PAUSE_ATTRIBUTE);
  }
}
