/**
 * Tracks nodes that send heartbeats but are not in our member list. The only purpose is to avoid
 * bootstrapping a second cluster when those nodes already form a cluster.
 */
import type { MonotonicMs, NodeName } from "@quorate/core";

/**
 * How long an unknown sender is remembered after its last heartbeat. The period spans many
 * heartbeats (ten a second) and several membership reports (at least one a second).
 */
const PRESENT_MS = 3_000;
const UNKNOWN_PEERS_MAX = 64;

export class UnknownPeers {
  readonly #heardAtMs = new Map<NodeName, MonotonicMs>();

  /** Records a heartbeat. Returns true if the node was newly added. */
  noteSender(node: NodeName, nowMs: MonotonicMs): boolean {
    this.#forgetGone(nowMs);
    const isNew = !this.#heardAtMs.has(node);
    if (isNew && this.#heardAtMs.size >= UNKNOWN_PEERS_MAX) return false;
    this.#heardAtMs.set(node, nowMs);
    return isNew;
  }

  /** Returns the recently seen nodes, sorted. */
  present(nowMs: MonotonicMs): readonly NodeName[] {
    this.#forgetGone(nowMs);
    return [...this.#heardAtMs.keys()].sort();
  }

  #forgetGone(nowMs: MonotonicMs): void {
    for (const [node, heardAtMs] of this.#heardAtMs) {
      if (nowMs - heardAtMs > PRESENT_MS) this.#heardAtMs.delete(node);
    }
  }
}
