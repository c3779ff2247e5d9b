/**
 * Remembers the plugs that an unfinished fencing has switched off. If another power supply of the
 * level fails, the next attempt finds such a plug off, and would wait in vain for its "on".
 * The log does not keep this: a later boot must not inherit the trust, because the "on" before the
 * `off` may have been that of an unused outlet. Source: docs/adr/0045-slow-devices.md, rule 2.
 */
import type { BootId, NodeName } from "@quorate/core";
import type { FenceDevice, FenceReply, FenceRequest } from "@quorate/fencing-gateway";
import type { Replica } from "@quorate/replica";
import { powerPlugs } from "../fence-state/power-plugs.ts";

interface Fencing {
  readonly bootId: BootId | null;
  readonly plugs: Set<string>;
  /** The latest request for an `off`. */
  request: FenceRequest;
}

export class ConfirmedOffs {
  readonly #replica: Replica;
  readonly #fencings = new Map<NodeName, Fencing>();

  constructor(replica: Replica) {
    this.#replica = replica;
  }

  onRequest(request: FenceRequest): void {
    const { action, target, targetBootId: bootId } = request;
    if (target === null) return;
    if (action === "on" || action === "reboot") this.#fencings.delete(target);
    if (action !== "off") return;
    const known = this.#fencings.get(target);
    if (known?.bootId === bootId) known.request = request;
    else this.#fencings.set(target, { bootId, plugs: new Set(), request });
  }

  onReply({ fenceId, outcome, device }: FenceReply): void {
    if (outcome !== "succeeded") return;
    for (const [node, { request, plugs }] of this.#fencings) {
      if (request.fenceId !== fenceId) continue;
      const switched = request.devices.filter(({ id }) => id === device);
      for (const { plug } of powerPlugs(this.#replica, node, switched)) plugs.add(plug);
    }
  }

  /** Call when the replica has changed. Forgets each boot that no longer awaits its fencing. */
  prune(): void {
    for (const [node, { bootId }] of this.#fencings) {
      const record = this.#replica.nodes.get(node);
      const isAwaited = record?.condition === "lost" || record?.condition === "fencing";
      if (!isAwaited || record.bootId !== bootId) this.#fencings.delete(node);
    }
  }

  has(node: NodeName, device: FenceDevice): boolean {
    const known = this.#fencings.get(node)?.plugs;
    if (known === undefined) return false;
    const plugs = powerPlugs(this.#replica, node, [device]);
    return plugs.length > 0 && plugs.every(({ plug }) => known.has(plug));
  }
}
