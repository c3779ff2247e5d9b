/**
 * Which node's fencing-gateway commands a device. Not every node has a way to every device, so each
 * request of a fencing has its own: a node where the device is started, else one where it may run,
 * else any.
 */
import type { BootId, NodeName } from "@quorate/core";
import { type FenceDevice, nodesAllowedFor } from "@quorate/fencing-gateway";
import { type FenceRecord, type Replica, isStartedOn } from "@quorate/replica";

export interface GatewayQuery {
  readonly replica: Replica;
  readonly target: NodeName;
  /** Any one of them will do. */
  readonly devices: readonly FenceDevice[];
  /** This node: nothing need travel to it. */
  readonly node: NodeName;
  readonly members: readonly NodeName[];
  /** Gateways at work: a device gets one command after the other, and the one before may hang. */
  readonly busy: readonly NodeName[];
}

/** Enough for several rounds in the largest cluster. */
const FAILURES_MAX = 256;

export class GatewaySelection {
  /**
   * By target and devices: through which nodes it came to nothing, once for each time. All others
   * have their turn before one of them is asked again; where devices are started may change
   * meanwhile.
   */
  readonly #failures = new Map<NodeName, Map<string, readonly NodeName[]>>();
  /** Fencings that a former DC began. Its gateways may still work on them. */
  readonly #inherited = new Map<NodeName, { bootId: BootId | null; gateway: NodeName }>();

  /** Null: no node is left but the target. */
  choose({ replica, target, devices, node, members, busy }: GatewayQuery): NodeName | null {
    const able = members.filter((member) => member !== target);
    const ready = able.filter((one) => devices.some(({ id }) => isStartedOn(replica, id, one)));
    const nearest = [...(ready.includes(node) ? [node] : []), ...ready];
    const free = nearest.filter((member) => !busy.includes(member));
    const inherited = this.#inherited.get(target);
    const isSame = inherited?.bootId === (replica.nodes.get(target)?.bootId ?? null);
    const first = able.filter((member) => isSame && member === inherited?.gateway);
    const allowed = devices.flatMap(({ id }) => nodesAllowedFor(replica.cib.root, id, able));
    const ranked = [...new Set([...first, ...free, ...nearest, ...allowed, ...able])];
    const failures = this.#failures.get(target)?.get(nameOf(devices)) ?? [];
    const count = (gateway: NodeName): number => failures.filter((one) => one === gateway).length;
    return ranked.toSorted((one, other) => count(one) - count(other))[0] ?? null;
  }

  failed(target: NodeName, devices: readonly FenceDevice[], gateway: NodeName): void {
    const failures = this.#failures.get(target) ?? new Map<string, readonly NodeName[]>();
    const before = failures.get(nameOf(devices)) ?? [];
    failures.set(nameOf(devices), [...before, gateway].slice(-FAILURES_MAX));
    this.#failures.set(target, failures);
  }

  succeeded(target: NodeName): void {
    this.#failures.delete(target);
    this.#inherited.delete(target);
  }

  /** The gateway that has it takes it on, so that no outlet is commanded by two at once. */
  inherit({ target, bootId, gateway }: Pick<FenceRecord, "target" | "bootId" | "gateway">): void {
    this.#inherited.set(target, { bootId, gateway });
  }

  forget(): void {
    this.#failures.clear();
    this.#inherited.clear();
  }
}

function nameOf(devices: readonly FenceDevice[]): string {
  return devices.map(({ id }) => id).join(" ");
}
