/**
 * Who has the cluster key of this node, as their beats show. Once everybody has it, the former key
 * is not needed any more: whoever has the new one takes beats under it. A node that is away may
 * still have the former one only, so that stays valid until the node is heard.
 */
import type { MonotonicMs, NodeName } from "@quorate/core";

export interface KeySpreadReport {
  /** Members that were not heard with this node's key, sorted. */
  readonly lacking: readonly NodeName[];
  /**
   * Members whose name stands on packets that no valid key opens, sorted. Anybody can write a name.
   */
  readonly foreign: readonly NodeName[];
}

/** Some beats may be lost. */
const PRESENT_MS = 3_000;
/** An administrator may take the change back, and the nodes must agree that it is over. */
const SETTLED_MS = 10_000;

export class KeySpread {
  readonly #currentAtMs = new Map<NodeName, MonotonicMs>();
  readonly #foreignAtMs = new Map<NodeName, MonotonicMs>();
  #completeSinceMs: MonotonicMs | null = null;

  /** Another key is in the file. */
  reset(): void {
    this.#currentAtMs.clear();
    this.#foreignAtMs.clear();
    this.#completeSinceMs = null;
  }

  /** A packet of the member was opened with this node's own key. */
  hear(node: NodeName, nowMs: MonotonicMs): void {
    this.#currentAtMs.set(node, nowMs);
  }

  /** A packet in the name of the member was opened by none. */
  missKey(node: NodeName, nowMs: MonotonicMs): void {
    this.#foreignAtMs.set(node, nowMs);
  }

  /** `heard`: members whose beats count; what they cannot open themselves is for others. */
  report(
    members: readonly NodeName[],
    heard: ReadonlySet<NodeName>,
    nowMs: MonotonicMs,
  ): KeySpreadReport {
    const isRecent = (atMs: MonotonicMs | undefined): boolean =>
      atMs !== undefined && nowMs - atMs <= PRESENT_MS;
    const sorted = members.toSorted();
    return {
      lacking: sorted.filter((node) => !isRecent(this.#currentAtMs.get(node))),
      foreign: sorted.filter((node) => !heard.has(node) && isRecent(this.#foreignAtMs.get(node))),
    };
  }

  /** Every member has had the key for a while. To be asked at every tick. */
  isComplete({ lacking }: KeySpreadReport, nowMs: MonotonicMs): boolean {
    if (lacking.length > 0) this.#completeSinceMs = null;
    else this.#completeSinceMs ??= nowMs;
    return this.#completeSinceMs !== null && nowMs - this.#completeSinceMs >= SETTLED_MS;
  }
}
