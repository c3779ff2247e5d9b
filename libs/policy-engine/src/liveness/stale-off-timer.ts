/**
 * Tells gateways for how much longer a device's "off" may date from before the target's boot. The
 * power came on before the boot, so the time counts from when this process learnt of the boot. Every
 * node counts, so a new DC continues the count, and wall clocks play no part.
 * Source: docs/adr/0045-slow-devices.md, rule 2.
 */
import { type MonotonicMs, type NodeName, PLUG_READINGS_LEVEL } from "@quorate/core";
import type { FenceDevice, FenceReply, FenceRequest } from "@quorate/fencing-gateway";
import type { Replica } from "@quorate/replica";
import { devicesAwaitingOn } from "../fence-state/disproved-levels.ts";
import { lagMsOf } from "../fence-state/power-ons.ts";
import { powerPlugs } from "../fence-state/power-plugs.ts";
import { ConfirmedOffs } from "./confirmed-offs.ts";

export class StaleOffTimer {
  readonly #replica: Replica;
  /** For each node: what may last have switched it on, and when this process learnt of that. */
  readonly #starts = new Map<NodeName, { readonly cause: string; readonly atMs: MonotonicMs }>();
  readonly #offs: ConfirmedOffs;
  #applied = -1;

  constructor(replica: Replica) {
    this.#replica = replica;
    this.#offs = new ConfirmedOffs(replica);
  }

  tick(nowMs: MonotonicMs): void {
    const { applied, nodes, fences, drills } = this.#replica;
    if (applied === this.#applied) return;
    this.#applied = applied;
    this.#offs.prune();
    for (const [node, { bootId }] of nodes) {
      // A fencing that the boot has overtaken restores the power when it ends, and so does a drill
      const fence = fences.findLast((one) => one.target === node && one.bootId !== bootId);
      const drill = drills.fencings.findLast(({ target }) => target === node);
      const cause = [bootId, fence?.endedAtMs, drill?.outcome === "failed" && drill.id].join(" ");
      if (this.#starts.get(node)?.cause !== cause) this.#starts.set(node, { cause, atMs: nowMs });
    }
  }

  /** Returns how much of the device's lag is left. A boot that was never admitted runs nothing. */
  lagLeftMs(node: NodeName, device: FenceDevice, nowMs: MonotonicMs): number {
    if ((this.#replica.nodes.get(node)?.bootId ?? null) === null) return 0;
    this.tick(nowMs);
    const elapsedMs = nowMs - (this.#starts.get(node)?.atMs ?? nowMs);
    return Math.max(0, Math.ceil(lagMsOf(this.#replica, device) - elapsedMs));
  }

  onReply(reply: FenceReply): void {
    this.#offs.onReply(reply);
  }

  /** Call for every request. Returns it with `staleOffMs` for the devices that need it. */
  addTo(request: FenceRequest, nowMs: MonotonicMs): FenceRequest {
    const { target, devices, timeoutMs } = request;
    if (target === null) return request;
    this.tick(nowMs);
    this.#offs.onRequest(request);
    const replica = this.#replica;
    const bootId = replica.nodes.get(target)?.bootId ?? null;
    const needsProof = bootId !== null && replica.featureLevel >= PLUG_READINGS_LEVEL;
    const awaitingOn = devicesAwaitingOn(replica, target);
    const staleMs = (device: FenceDevice): number => {
      if (this.#offs.has(target, device)) return 0;
      const plugs = powerPlugs(replica, target, [device]);
      // An unused outlet shows "off" however long we wait
      const mayBeUnused = needsProof && plugs.some(({ reading }) => reading?.hasShownOn !== true);
      if (mayBeUnused || awaitingOn.includes(device.id)) return Math.ceil(timeoutMs);
      const isCurrent = plugs.every(
        ({ reading }) => reading !== undefined && reading.bootId === bootId && !reading.isEarly,
      );
      return isCurrent ? 0 : this.lagLeftMs(target, device, nowMs);
    };
    const left = devices.map((one) => [one.id, staleMs(one)] as const).filter(([, ms]) => ms > 0);
    return left.length === 0 ? request : { ...request, staleOffMs: Object.fromEntries(left) };
  }
}
