/**
 * Tracks a key rotation: which members sign their heartbeats with this node's current cluster key.
 * Once all of them do, the previous key can be dropped. A node that is down may still have only the
 * previous key, so that key stays valid until the node is back.
 */
import type { MonotonicMs, NodeName } from "@quorate/core";

export interface KeyRolloutReport {
  /** Members with no recent heartbeat under this node's current key, sorted. */
  readonly lacking: readonly NodeName[];
  /**
   * The members named as the sender of packets whose signature matches no accepted key, sorted.
   * Such a sender name is unauthenticated.
   */
  readonly foreign: readonly NodeName[];
}

/**
 * How long a received packet counts as evidence of which key its sender uses. The period is long
 * enough to tolerate lost heartbeats.
 */
const PRESENT_MS = 3_000;
/**
 * How long all members must have had the new key before the rotation is complete. The wait lets an
 * administrator undo the rotation, and lets every node see that all members have the key.
 */
const SETTLED_MS = 10_000;

export class KeyRollout {
  readonly #currentAtMs = new Map<NodeName, MonotonicMs>();
  readonly #foreignAtMs = new Map<NodeName, MonotonicMs>();
  #completeSinceMs: MonotonicMs | null = null;

  /** Call when the key file has changed. */
  reset(): void {
    this.#currentAtMs.clear();
    this.#foreignAtMs.clear();
    this.#completeSinceMs = null;
  }

  /** Records a packet from the member that verified with the current key. */
  noteCurrentKey(node: NodeName, nowMs: MonotonicMs): void {
    this.#currentAtMs.set(node, nowMs);
  }

  /** Keeps the recent evidence valid. Call in idle mode, where most members send rarely. */
  renew(nowMs: MonotonicMs): void {
    for (const [node, atMs] of this.#currentAtMs)
      if (nowMs - atMs <= PRESENT_MS) this.#currentAtMs.set(node, nowMs);
  }

  /** Records a packet that claims to be from the member but verified with no valid key. */
  noteUnknownKey(node: NodeName, nowMs: MonotonicMs): void {
    this.#foreignAtMs.set(node, nowMs);
  }

  /**
   * Reports which members lack the current key. `heard` holds the reachable members, which are
   * never listed as using an unknown key: during a rotation a member sends each heartbeat once per
   * key, and this node may know only one of those keys.
   */
  report(
    members: readonly NodeName[],
    heard: ReadonlySet<NodeName>,
    nowMs: MonotonicMs,
  ): KeyRolloutReport {
    const isRecent = (atMs: MonotonicMs | undefined): boolean =>
      atMs !== undefined && nowMs - atMs <= PRESENT_MS;
    const sorted = members.toSorted();
    return {
      lacking: sorted.filter((node) => !isRecent(this.#currentAtMs.get(node))),
      foreign: sorted.filter((node) => !heard.has(node) && isRecent(this.#foreignAtMs.get(node))),
    };
  }

  /** True once every member has had the current key for `SETTLED_MS`. Must be called regularly. */
  isComplete({ lacking }: KeyRolloutReport, nowMs: MonotonicMs): boolean {
    if (lacking.length > 0) this.#completeSinceMs = null;
    else this.#completeSinceMs ??= nowMs;
    return this.#completeSinceMs !== null && nowMs - this.#completeSinceMs >= SETTLED_MS;
  }
}
