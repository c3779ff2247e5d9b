/**
 * Detects a node that keeps running after it was confirmed off, which means that its fence device
 * controls another machine (decision "Recovery"). Heartbeats sent just before the power-off may be
 * reported late, so a node counts as running only if the fenced boot keeps sending heartbeats for
 * `STILL_RUNNING_MS`. A node that was only isolated is expected to keep running.
 */
import type { MonotonicMs, NodeName } from "@quorate/core";
import type { MembershipReport } from "@quorate/membership";
import { type Replica, hasFenceIntent } from "@quorate/replica";
import { isIsolated } from "../../fence-state/isolated-nodes.ts";

const STILL_RUNNING_MS = 3_000;

export class FencedNodeMonitor {
  /** When each node's first heartbeat after its fencing arrived. */
  readonly #firstHeartbeatMs = new Map<NodeName, MonotonicMs>();
  readonly #contradicted = new Set<NodeName>();

  /** Nodes that the log records as fenced but that are still running. */
  get contradicted(): ReadonlySet<NodeName> {
    return this.#contradicted;
  }

  /** `nowMs` is the time at which the report arrived. */
  onReport(report: MembershipReport, replica: Replica, nowMs: MonotonicMs): void {
    for (const { node, bootId, state, links } of report.peers) {
      const heartbeatAtMs =
        nowMs - Math.min(...links.map(({ silentMs }) => silentMs ?? Number.POSITIVE_INFINITY));
      const isRunning =
        replica.nodes.get(node)?.condition === "fenced" &&
        bootId !== null &&
        hasFenceIntent(replica, { node, bootId }) &&
        state === "alive" &&
        Number.isFinite(heartbeatAtMs) &&
        !isIsolated(replica, node);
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
