/**
 * A fencing that distrusts an "off" repeats its command when "on" appears (ADR 0045, rule 2). It
 * cannot tell a lagging "on" from that of a machine that somebody has just switched on again.
 */
import type { BootId, NodeName } from "@quorate/core";
import type { FenceRequest } from "@quorate/fencing-gateway";

export class WaitsForOn {
  readonly #open = new Set<FenceRequest>();

  asked(request: FenceRequest): void {
    const cutsPower = request.action === "off" || request.action === "reboot";
    if (cutsPower && request.staleOffMs !== undefined) this.#open.add(request);
  }

  answered(request: FenceRequest): void {
    this.#open.delete(request);
  }

  /** True if such a fencing of an earlier boot of the node is in progress. */
  mayHit(node: NodeName, bootId: BootId): boolean {
    return [...this.#open].some((one) => one.target === node && one.targetBootId !== bootId);
  }
}
