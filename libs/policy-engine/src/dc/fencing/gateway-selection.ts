/**
 * Chooses the node whose fencing-gateway drives a device. Not every node can reach every device, so
 * each request is routed separately: to a node where the device is started, else to a node where
 * the device may run, else to any member that is not banned from it.
 */
import type { BootId, NodeName } from "@quorate/core";
import { type FenceDevice, gatewaysFor, nodesAllowedFor } from "@quorate/fencing-gateway";
import { type FenceRecord, type Replica, isStartedOn } from "@quorate/replica";

export interface GatewayQuery {
  readonly replica: Replica;
  readonly target: NodeName;
  /** Alternative fence devices. The request succeeds if any one of the devices succeeds. */
  readonly devices: readonly FenceDevice[];
  /** The DC's own node, which is preferred because it needs no network hop. */
  readonly node: NodeName;
  readonly members: readonly NodeName[];
  /**
   * Gateways that are already executing a fence request. These gateways are avoided, because the
   * earlier request may hang.
   */
  readonly busy: readonly NodeName[];
}

/**
 * The maximum number of failed attempts to remember: enough to try every gateway of the largest
 * cluster several times.
 */
const FAILURES_MAX = 256;

export class GatewaySelection {
  /**
   * The gateway of each failed attempt, by target and devices. A failed gateway is retried only
   * after all other gateways were tried, even if the devices move in the meantime.
   */
  readonly #failures = new Map<NodeName, Map<string, readonly NodeName[]>>();
  /**
   * The fencings that a previous DC started, by target. Their gateways may still be executing the
   * requests.
   */
  readonly #inherited = new Map<NodeName, { bootId: BootId | null; gateway: NodeName }>();

  /** Returns the gateway to use, or null if no member but the target may run the devices. */
  choose(query: GatewayQuery): NodeName | null {
    const { replica, target, devices, node, members, busy } = query;
    const able = gatewaysFor(devices, members).filter((member) => member !== target);
    const ready = able.filter((one) => devices.some(({ id }) => isStartedOn(replica, id, one)));
    const nearest = [...(ready.includes(node) ? [node] : []), ...ready];
    const free = nearest.filter((member) => !busy.includes(member));
    const inherited = this.#inherited.get(target);
    const isSame = inherited?.bootId === (replica.nodes.get(target)?.bootId ?? null);
    const first = able.filter((member) => isSame && member === inherited?.gateway);
    const allowed = devices.flatMap(({ id }) => nodesAllowedFor(replica.cib.root, id, able));
    const ranked = [...new Set([...first, ...free, ...nearest, ...allowed, ...able])];
    const failures = this.#failures.get(target)?.get(nameOf(devices)) ?? [];
    const tried = triedInThisRound(failures, able);
    return ranked.find((gateway) => !tried.has(gateway)) ?? null;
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

  /**
   * Records the gateway of a fencing that a previous DC started. A new fencing of the same boot
   * prefers that gateway, so that two gateways never drive one outlet.
   */
  inherit({ target, bootId, gateway }: Pick<FenceRecord, "target" | "bootId" | "gateway">): void {
    this.#inherited.set(target, { bootId, gateway });
  }

  forget(): void {
    this.#failures.clear();
    this.#inherited.clear();
  }
}

/**
 * A round ends when every gateway has failed in it. Earlier rounds do not count, or a node that has
 * just joined would get all attempts until it had failed as often as the others.
 */
function triedInThisRound(
  failures: readonly NodeName[],
  gateways: readonly NodeName[],
): ReadonlySet<NodeName> {
  const tried = new Set<NodeName>();
  for (const gateway of failures) {
    tried.add(gateway);
    if (gateways.every((one) => tried.has(one))) tried.clear();
  }
  return tried;
}

function nameOf(devices: readonly FenceDevice[]): string {
  return devices.map(({ id }) => id).join(" ");
}
