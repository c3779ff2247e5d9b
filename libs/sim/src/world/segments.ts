/** One physical network: a switch with a port for each node, its router, and the nodes' cards. */
import type { NodeName } from "@quorate/core";
import type { EventQueue } from "./event-queue.ts";

export interface SegmentPlan {
  readonly name: string;
  /** The network is `10.<number>.0.0/24`. Number 0 has the nodes' main addresses. */
  readonly number: number;
  /** True if it carries heartbeats and the bus. */
  readonly isLink?: boolean;
  readonly hasRouter?: boolean;
  /** True for a cable between two nodes, whose ends lose the carrier together. */
  readonly isDirect?: boolean;
  /** True if no probe is ever answered, as in some clouds. */
  readonly isMute?: boolean;
  /**
   * A network manager removes all addresses from a card that has had no carrier for `flushMs`. It
   * restores the node's own address `restoreMs` after the carrier.
   */
  readonly manager?: { readonly flushMs: number; readonly restoreMs: number };
}

/**
 * - `no-carrier`: a pulled cable, or a switch without power.
 * - `dead`: the port keeps its carrier, and forwards nothing.
 * - `island`: the port's switch has lost its uplink. It reaches only other such ports.
 */
export type PortFault = "no-carrier" | "dead" | "island";

interface Port {
  readonly faults: PortFault[];
  hasCarrier: boolean;
  hasAddress: boolean;
  /** Counts the changes of the carrier, so that the manager can drop an outdated step. */
  changes: number;
}

export class Segment {
  readonly plan: SegmentPlan;
  /** Called when the manager has removed the addresses of the node's card. */
  onFlush: (node: NodeName) => void = () => {};
  readonly #queue: EventQueue;
  readonly #ports: ReadonlyMap<NodeName, Port>;
  #routerFaults = 0;

  constructor(queue: EventQueue, plan: SegmentPlan, nodes: readonly NodeName[]) {
    this.#queue = queue;
    this.plan = plan;
    this.#ports = new Map(
      nodes.map((node) => [node, { faults: [], hasCarrier: true, hasAddress: true, changes: 0 }]),
    );
  }

  get cidr(): string {
    return `${hostAddress(this.plan, 0)}/24`;
  }

  get isWhole(): boolean {
    return this.#ports.values().every(({ faults, hasAddress }) => hasAddress && !faults.length);
  }

  get isRouterUp(): boolean {
    return this.plan.hasRouter === true && this.#routerFaults === 0;
  }

  contains(ip: string): boolean {
    return ip.startsWith(`10.${this.plan.number}.0.`);
  }

  hasCarrier(node: NodeName): boolean {
    return this.#ports.get(node)!.hasCarrier;
  }

  /** True if the node's own address, and with it the route to the network, is on its card. */
  hasAddress(node: NodeName): boolean {
    return this.#ports.get(node)!.hasAddress;
  }

  /** True if the node, while it has power, exchanges packets with the client and the router. */
  reachesClient(node: NodeName): boolean {
    return this.#sideOf(node) === "main";
  }

  joins(one: NodeName, other: NodeName): boolean {
    const side = this.#sideOf(one);
    return side !== null && side === this.#sideOf(other);
  }

  breakPort(node: NodeName, fault: PortFault, lastsMs: number): void {
    const isShared = this.plan.isDirect === true && fault === "no-carrier";
    for (const name of isShared ? this.#ports.keys() : [node]) {
      const { faults } = this.#ports.get(name)!;
      faults.push(fault);
      this.#followCarrier(name);
      this.#queue.after(lastsMs, () => {
        faults.splice(faults.indexOf(fault), 1);
        this.#followCarrier(name);
      });
    }
  }

  breakRouter(lastsMs: number): void {
    this.#routerFaults += 1;
    this.#queue.after(lastsMs, () => void (this.#routerFaults -= 1));
  }

  /** At its next boot, a managed card gets no address unless it has a carrier. */
  onPowerLoss(node: NodeName): void {
    const port = this.#ports.get(node)!;
    if (this.plan.manager !== undefined && !port.hasCarrier) port.hasAddress = false;
  }

  #sideOf(node: NodeName): "main" | "island" | null {
    const { faults, hasAddress } = this.#ports.get(node)!;
    if (!hasAddress) return null;
    if (faults.length === 0) return "main";
    return faults.every((fault) => fault === "island") ? "island" : null;
  }

  #followCarrier(node: NodeName): void {
    const port = this.#ports.get(node)!;
    const hasCarrier = !port.faults.includes("no-carrier");
    if (hasCarrier === port.hasCarrier) return;
    port.hasCarrier = hasCarrier;
    port.changes += 1;
    const { changes } = port;
    const { manager } = this.plan;
    if (manager === undefined) return;
    this.#queue.after(hasCarrier ? manager.restoreMs : manager.flushMs, () => {
      if (port.changes !== changes || port.hasAddress === hasCarrier) return;
      port.hasAddress = hasCarrier;
      if (!hasCarrier) this.onFlush(node);
    });
  }
}

export function hostAddress({ number }: Pick<SegmentPlan, "number">, host: number): string {
  return `10.${number}.0.${host}`;
}

/** The own address of `n3` ends in 3. */
export function ownAddress(plan: Pick<SegmentPlan, "number">, node: NodeName): string {
  return hostAddress(plan, Number(node.slice(1)));
}

/** The name of the heartbeat link on this network. */
export function linkName({ name }: SegmentPlan): string {
  return `udp:${name}`;
}
