/**
 * Finds out that a node which was confirmed off goes on living: its fence device switched something
 * else (decision D5). What was heard of it just before it went off must not count, however late a
 * report comes and however long the dead time is: it counts when beats of the sentenced life go on
 * arriving.
 */
import type { MonotonicMs, NodeName } from "@quorate/core";
import type { MembershipReport } from "@quorate/membership";
import { type Replica, hasFenceIntent } from "@quorate/replica";

const STILL_RUNNING_MS = 3_000;

export class FencedNodeMonitor {
  /** When the node was first heard since it is fenced. */
  readonly #firstHeartbeatMs = new Map<NodeName, MonotonicMs>();
  readonly #contradicted = new Set<NodeName>();

  /** Nodes that are fenced by the log, and live. */
  get contradicted(): ReadonlySet<NodeName> {
    return this.#contradicted;
  }

  /** `nowMs`: when the report came. */
  onReport(report: MembershipReport, replica: Replica, nowMs: MonotonicMs): void {
    for (const { node, bootId, state, links } of report.peers) {
      const heartbeatAtMs =
        nowMs - Math.min(...links.map(({ silentMs }) => silentMs ?? Number.POSITIVE_INFINITY));
      const isRunning =
        replica.nodes.get(node)?.condition === "fenced" &&
        bootId !== null &&
        hasFenceIntent(replica, { node, bootId }) &&
        state === "alive" &&
        Number.isFinite(heartbeatAtMs);
      if (!isRunning) {
        this.#firstHeartbeatMs.delete(node);
        this.#contradicted.delete(node);
        continue;
      }
      const firstMs = this.#firstHeartbeatMs.get(node) ?? heartbeatAtMs;
      this.#firstHeartbeatMs.set(node, firstMs);
      if (heartbeatAtMs - firstMs > STILL_RUNNING_MS) this.#contradicted.add(node);
    }
  }
}
