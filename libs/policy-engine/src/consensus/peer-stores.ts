/**
 * Which store speaks for a node in its present life. A new life proves that nothing of the last one
 * runs any more only if it is the same machine: somebody may have set up another one with its name,
 * while the old one is silent and goes on. The store that the cluster knows is what tells them
 * apart.
 */
import type { BootId, MonotonicMs, NodeName } from "@quorate/core";
import { isFencingEnabled } from "@quorate/fencing-gateway";
import type { MembershipReport } from "@quorate/membership";
import type { Replica } from "@quorate/replica";

/** `copy`: of the known one, or the known one as it was once. */
export type SenderStore = "copy" | "known" | "other";

/** Whoever waits to be taken in says so five times a second. */
const PRESENT_MS = 3_000;
/** The policy-engine of a node may be heard before its first beat. */
const EARLY_MS = 5_000;

export class PeerStores {
  readonly #boots = new Map<NodeName, { readonly bootId: BootId; readonly sinceMs: MonotonicMs }>();
  readonly #seenAtMs: Readonly<Record<SenderStore, Map<NodeName, MonotonicMs>>> = {
    copy: new Map(),
    known: new Map(),
    other: new Map(),
  };

  onReport({ peers }: Pick<MembershipReport, "peers">, nowMs: MonotonicMs): void {
    for (const { node, bootId } of peers) {
      const isNew = bootId !== null && this.#boots.get(node)?.bootId !== bootId;
      if (isNew) this.#boots.set(node, { bootId, sinceMs: nowMs });
    }
  }

  note(node: NodeName, senderStore: SenderStore, nowMs: MonotonicMs): void {
    this.#seenAtMs[senderStore].set(node, nowMs);
  }

  /**
   * Null: none has spoken yet in this life. A copy says what it is once, and then speaks as the
   * original.
   */
  of(node: NodeName, nowMs: MonotonicMs): "known" | "other" | null {
    const sinceMs = this.#boots.get(node)?.sinceMs ?? nowMs;
    const last = (senderStore: SenderStore): MonotonicMs =>
      this.#seenAtMs[senderStore].get(node) ?? Number.NEGATIVE_INFINITY;
    if (nowMs - last("other") < PRESENT_MS || last("copy") >= sinceMs - EARLY_MS) return "other";
    return last("known") >= sinceMs ? "known" : null;
  }
}

/**
 * The node was lost, nobody confirmed that it is off, and `heard` is another life than the lost
 * one.
 */
export function mayStillRun(
  { nodes, cib }: Pick<Replica, "cib" | "nodes">,
  { node, bootId: heard }: { readonly node: NodeName; readonly bootId: BootId | null },
): boolean {
  const { condition = "pending", bootId = null } = nodes.get(node) ?? {};
  const isOpen = condition === "lost" || condition === "fencing";
  // Without fencing its resources have started elsewhere anyway
  return isOpen && bootId !== null && bootId !== heard && isFencingEnabled(cib.root);
}

/** For the status, and for whoever wants to take the new machine in. */
export function anotherMachineText(node: NodeName): string {
  return (
    `${node} may be another machine now: it has another store than the cluster knows, and the machine ` +
    `before it is not known to be off, and may still run resources. They start nowhere else until it is. ` +
    `Switch it off (quorate fence ${node} --off). Or, when you have seen that it is off, stop the ` +
    `services on the new one, and run on another node: quorate fence confirm ${node}`
  );
}
