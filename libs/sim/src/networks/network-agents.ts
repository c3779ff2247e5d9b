/**
 * The agents of a network site. They fail only because of a network. The address behaves like
 * deploy/ocf's IPaddr2:
 * - A start needs the network on the card, but no carrier. It announces the address five times,
 *   and first waits for a carrier.
 * - A monitor finds that a network manager has removed the address, and announces nothing.
 * - With `check_link_status`, both fail without a carrier.
 */
import type { NodeName } from "@quorate/core";
import type { Operation, RunOutcome } from "@quorate/executor";
import type { AgentWork } from "../daemons/agents.ts";
import type { Machine } from "../machine.ts";
import { RC, primitiveOf } from "../sites/judge/call.ts";
import type { World } from "../world.ts";
import { type ArpClients, segmentOf } from "./clients.ts";
import {
  AGENT_MS,
  type DatabaseAgent,
  type FloatingAddress,
  type NetworkSite,
  type Service,
  addressesOf,
  partsOf,
} from "./network-site.ts";

export interface ServiceCall {
  readonly service: Service;
  readonly node: NodeName;
  /** The id of the primitive. */
  readonly part: string;
  readonly task: string;
}

export interface AgentObserver {
  onBegin(call: ServiceCall): void;
  onEnd(call: ServiceCall): void;
  /** Called when a monitor or probe has ended without an error. */
  onMonitored(call: ServiceCall, isRunning: boolean): void;
  /** Called when an address has failed, or has been removed from its card. */
  onDamage(service: Service, node: NodeName, part: string): void;
}

const SCORES: Readonly<Record<DatabaseAgent, Record<"primary" | "current" | "stale", string>>> = {
  pgsqlms: { primary: "1001", current: "1000", stale: "-1" },
  pgsql: { primary: "1000", current: "100", stale: "-INFINITY" },
  drbd: { primary: "10000", current: "10000", stale: "10" },
  Stateful: { primary: "10", current: "5", stale: "-1" },
};
const ARP_COUNT = 5;
const ARP_INTERVAL_MS = 200;
const CARRIER_WAIT_MS = 5_000;

export class NetworkAgents {
  readonly #world: World;
  readonly #site: NetworkSite;
  readonly #addresses: readonly FloatingAddress[];
  readonly #clients: ArpClients;
  readonly #observer: AgentObserver;

  constructor(world: World, site: NetworkSite, clients: ArpClients, observer: AgentObserver) {
    this.#world = world;
    this.#site = site;
    this.#addresses = addressesOf(site);
    this.#clients = clients;
    this.#observer = observer;
    for (const segment of world.network.segments)
      segment.onFlush = (node) => this.#flush(segment.plan.name, world.nodes.get(node)!);
  }

  /** Returns null if the resource is not one of the site. */
  begin(node: Machine, operation: Operation): AgentWork | null {
    const { task, resource, targetRc } = operation;
    const part = primitiveOf(resource);
    const service = this.#site.services.find((one) => partsOf(one).includes(part));
    if (service === undefined) return null;
    const address = this.#addresses.find(({ id }) => id === part);
    const call = { service, node: node.name, part, task };
    const text = `${task} of ${part} on ${node.name}`;
    if (task !== "monitor") this.#world.note(`  > ${text}`);
    this.#observer.onBegin(call);
    const end = (): RunOutcome => {
      const rc =
        address === undefined ? this.#runServer(node, call) : this.#runAddress(node, task, address);
      if (rc !== targetRc) this.#world.note(`  < ${text}: ${rc}`);
      if (rc === RC.error) this.#observer.onDamage(service, node.name, part);
      else if (task !== "monitor") this.#observer.onEnd(call);
      else this.#observer.onMonitored(call, rc !== RC.notRunning);
      return { status: "done", rc, exitReason: "" };
    };
    const isSlow = address === undefined && task !== "monitor";
    const limitMs = isSlow ? (service.workMs ?? AGENT_MS) : AGENT_MS;
    return { durationMs: 1 + this.#world.prng.below(limitMs), end, onKill: () => {} };
  }

  #runAddress(node: Machine, task: string, address: FloatingAddress): number {
    const { id, network, service } = address;
    const segment = segmentOf(this.#world, network);
    const missesLink = service.checksLink === true && !segment.hasCarrier(node.name);
    if (task === "stop") {
      node.agents.lose(id);
      return RC.ok;
    }
    if (task === "monitor" && !node.active.has(id)) return RC.notRunning;
    if (missesLink || !segment.hasAddress(node.name)) return RC.error;
    if (task !== "start") return RC.ok;
    node.agents.active.add(id);
    this.#announce(node, address, { count: ARP_COUNT, waitMs: CARRIER_WAIT_MS });
    return RC.ok;
  }

  #announce(
    node: Machine,
    address: FloatingAddress,
    { count, waitMs }: { count: number; waitMs: number },
  ): void {
    if (count === 0 || waitMs <= 0 || !node.active.has(address.id)) return;
    const hasCarrier = segmentOf(this.#world, address.network).hasCarrier(node.name);
    const isWaiting = count === ARP_COUNT && !hasCarrier;
    const left = isWaiting
      ? { count, waitMs: waitMs - ARP_INTERVAL_MS }
      : { count: count - 1, waitMs };
    this.#clients.announce(node.name, address);
    node.clock.after(ARP_INTERVAL_MS, () => this.#announce(node, address, left));
  }

  #runServer(node: Machine, { service, part, task }: ServiceCall): number {
    const { agents } = node;
    if (task === "start") agents.active.add(part);
    if (task === "stop") agents.lose(part);
    if (task === "promote") agents.promoted.add(part);
    if (task === "demote") agents.promoted.delete(part);
    if (service.kind === "database") this.#writeScore(node, service, part);
    if (task !== "monitor") return RC.ok;
    if (!agents.active.has(part)) return RC.notRunning;
    return agents.promoted.has(part) ? RC.promoted : RC.ok;
  }

  #writeScore(node: Machine, { agent = "pgsqlms" }: Service, part: string): void {
    const scores = SCORES[agent];
    const ofReplica = this.#world.copies.faults.has(node.name) ? scores.stale : scores.current;
    const score = node.agents.promoted.has(part) ? scores.primary : ofReplica;
    const value = node.active.has(part) ? score : null;
    const setting = { node: node.name, name: `master-${part}`, value, dampenMs: 0 };
    node.reachableEngine?.tasks?.attributes.set(setting);
  }

  #flush(network: string, node: Machine): void {
    this.#world.note(`the network manager of ${node.name} flushes ${network}`);
    for (const address of this.#addresses) {
      if (address.network !== network || !node.active.has(address.id)) continue;
      node.agents.lose(address.id);
      this.#observer.onDamage(address.service, node.name, address.id);
    }
  }
}
