/**
 * Tells gateways for how much longer a device's "off" may date from before the cluster's own `on`.
 * That `on` came before the boot that it started, so the time counts from when this process learnt
 * of the boot. Every node counts, so a new DC continues the count, and wall clocks play no part.
 * Source: docs/adr/0045-slow-devices.md.
 */
import type { MonotonicMs, NodeName } from "@quorate/core";
import type { FenceRequest } from "@quorate/fencing-gateway";
import type { FenceDrillResult, Replica } from "@quorate/replica";
import { lagMsOf, powerOnsBeforeBoot } from "../state-queries/power-ons.ts";

export class StaleOffTimer {
  readonly #replica: Replica;
  /** For each node: what may last have switched it on, and when this process learnt of that. */
  readonly #starts = new Map<NodeName, { readonly cause: string; readonly atMs: MonotonicMs }>();
  #applied = -1;

  constructor(replica: Replica) {
    this.#replica = replica;
  }

  tick(nowMs: MonotonicMs): void {
    const { applied, nodes, fences } = this.#replica;
    if (applied === this.#applied) return;
    this.#applied = applied;
    for (const [node, { bootId }] of nodes) {
      // A fencing that the boot has overtaken restores the power when it ends
      const fence = fences.findLast((one) => one.target === node && one.bootId !== bootId);
      const cause = [bootId, fence?.endedAtMs, this.#failedDrill(node)?.id].join(" ");
      if (this.#starts.get(node)?.cause !== cause) this.#starts.set(node, { cause, atMs: nowMs });
    }
  }

  /** Returns the request with `staleOffMs` for the devices that need it. */
  addTo(request: FenceRequest, nowMs: MonotonicMs): FenceRequest {
    const { target, devices } = request;
    if (target === null) return request;
    this.tick(nowMs);
    const elapsedMs = nowMs - (this.#starts.get(target)?.atMs ?? nowMs);
    const unconfirmed = new Set([
      ...powerOnsBeforeBoot(this.#replica, target).map(({ device }) => device.id),
      ...(this.#failedDrill(target)?.devices ?? []),
    ]);
    const left = devices
      .filter(({ id }) => unconfirmed.has(id))
      .map((device) => [device.id, Math.ceil(lagMsOf(this.#replica, device) - elapsedMs)] as const)
      .filter(([, leftMs]) => leftMs > 0);
    return left.length === 0 ? request : { ...request, staleOffMs: Object.fromEntries(left) };
  }

  /** Any other drill has seen its devices show "on", or has quarantined them. */
  #failedDrill(node: NodeName): FenceDrillResult | undefined {
    const last = this.#replica.drills.fencings.findLast(({ target }) => target === node);
    return last?.outcome === "failed" ? last : undefined;
  }
}
