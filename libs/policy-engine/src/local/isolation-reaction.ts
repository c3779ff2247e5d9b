/**
 * Has this node's executor stop all resources once the log shows that a fencing has isolated this
 * boot. The other nodes neither wait for that nor rely on it. Source: docs/adr/0011-fencing.md.
 */
import type { MonotonicMs } from "@quorate/core";
import type { Replica, ViewMember } from "@quorate/replica";
import type { EngineEffect } from "../io/engine-io.ts";
import { isIsolated } from "../fence-state/isolated-nodes.ts";

/** The request repeats, because the executor may be down, or still starting a resource. */
const REPEAT_MS = 1_000;

export class IsolationReaction {
  #askedAtMs: MonotonicMs | null = null;

  /** Call at every tick, with this machine's current boot. */
  tick(
    replica: Replica,
    { node, bootId }: ViewMember,
    nowMs: MonotonicMs,
  ): readonly EngineEffect[] {
    if (replica.nodes.get(node)?.bootId !== bootId || !isIsolated(replica, node)) return [];
    const askedAtMs = this.#askedAtMs;
    if (askedAtMs !== null && nowMs - askedAtMs < REPEAT_MS) return [];
    this.#askedAtMs = nowMs;
    const request = { kind: "stopIsolated", bootId } as const;
    if (askedAtMs !== null) return [request];
    const message = "a fencing has isolated this node: stopping its resources. Reboot it to rejoin";
    return [{ kind: "log", level: "error", message, fields: {} }, request];
  }
}
