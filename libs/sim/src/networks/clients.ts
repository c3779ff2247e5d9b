/**
 * The clients of the floating addresses, one on each network. Their ARP caches never expire: an
 * entry changes only through an announcement that the switch forwards.
 */
import type { NodeName } from "@quorate/core";
import type { World } from "../world.ts";
import type { Segment } from "../world/segments.ts";
import type { FloatingAddress } from "./network-site.ts";

export class ArpClients {
  readonly #world: World;
  readonly #cache = new Map<string, NodeName>();

  constructor(world: World) {
    this.#world = world;
  }

  /** Has no effect unless the node has the address. */
  announce(node: NodeName, address: FloatingAddress): void {
    if (!this.canReach(node, address) || this.#cache.get(address.ip) === node) return;
    this.#world.note(`the client learns that ${address.ip} is on ${node}`);
    this.#cache.set(address.ip, node);
  }

  /** The node to which the client sends. Without an entry, it asks the network. */
  targetOf(address: FloatingAddress): NodeName | undefined {
    const cached = this.#cache.get(address.ip);
    return cached ?? this.#world.names.find((node) => this.canReach(node, address));
  }

  /** True if the node has the address, and the client's packets could arrive there. */
  canReach(node: NodeName, { id, network }: FloatingAddress): boolean {
    const hasAddress = this.#world.nodes.get(node)!.active.has(id);
    return hasAddress && segmentOf(this.#world, network).reachesClient(node);
  }
}

export function segmentOf({ network }: World, name: string): Segment {
  return network.segments.find(({ plan }) => plan.name === name)!;
}
