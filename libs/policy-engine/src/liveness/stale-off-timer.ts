/**
 * Tells gateways for how much longer a device's "off" may date from before the cluster's own `on`.
 * That `on` came before the boot that it started, so the time counts from when this process learnt
 * of the boot. Every node counts, so a new DC continues the count, and wall clocks play no part.
 * Source: docs/adr/0045-slow-devices.md.
 */
import type { MonotonicMs, NodeName } from "@quorate/core";
import type { FenceRequest } from "@quorate/fencing-gateway";
import type { Replica } from "@quorate/replica";
import { failedDrill, lagMsOf, laggingDevices } from "../fence-state/power-ons.ts";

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
      const cause = [bootId, fence?.endedAtMs, failedDrill(this.#replica, node)?.id].join(" ");
      if (this.#starts.get(node)?.cause !== cause) this.#starts.set(node, { cause, atMs: nowMs });
    }
  }

  /** Returns the request with `staleOffMs` for the devices that need it. */
  addTo(request: FenceRequest, nowMs: MonotonicMs): FenceRequest {
    const { target, devices } = request;
    if (target === null) return request;
    this.tick(nowMs);
    const elapsedMs = nowMs - (this.#starts.get(target)?.atMs ?? nowMs);
    const left = laggingDevices(this.#replica, target, devices)
      .map((device) => [device.id, Math.ceil(lagMsOf(this.#replica, device) - elapsedMs)] as const)
      .filter(([, leftMs]) => leftMs > 0);
    return left.length === 0 ? request : { ...request, staleOffMs: Object.fromEntries(left) };
  }
}
