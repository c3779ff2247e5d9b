/**
 * The NATS bus. By default, a message simply crosses the network. After `modelServers`, it passes
 * the nats-servers and their connections, which behave like libs/runtime/src/bus/bus.ts and
 * services/policy-engine/src/bus/fallback-routes.ts:
 * - A service uses its own node's server, and otherwise the first one that answers.
 * - A message crosses at most one route, because servers do not relay.
 * - A request with `onClosed` fails as soon as its sender's connection has closed.
 * - A policy-engine also connects to the server of a node that it reaches only by UDP. It takes
 *   the first copy of a message (copy-filter.ts).
 */
import type { NodeName } from "@quorate/core";
import type { MembershipReport } from "@quorate/membership";
import type { Process } from "../daemons/process.ts";
import {
  BusConnection,
  type BusMessage,
  type ConnectionEnd,
  canConnect,
} from "./bus-connection.ts";
import type { EventQueue } from "./event-queue.ts";
import type { Network } from "./network.ts";

const BUS_CLIENTS = ["membership", "policy-engine", "executor", "gateway"] as const;
export type BusClient = (typeof BUS_CLIENTS)[number];

export interface BusAddress {
  readonly node: NodeName;
  readonly client: BusClient;
}

export interface BusHost {
  readonly name: NodeName;
  readonly powered: boolean;
  readonly natsServer: Process | null;
  readonly services: { processOf(client: BusClient): Process | null };
}

export type Reply = (message: BusMessage, onArrival: () => void) => void;

interface Client extends ConnectionEnd {
  readonly startedAtMs: number;
  /** The end `b` of each connection is the server. */
  connection: BusConnection | null;
  homeCheckAtMs: number;
  readonly fallbacks: Map<NodeName, { connection: BusConnection | null; neededAtMs: number }>;
}

interface PendingRequest {
  readonly sender: BusConnection;
  readonly onClosed: () => void;
}

interface Route {
  connection: BusConnection | null;
  retryAtMs: number;
}

const POLL_MS = 100;
/** A ping interval and the time allowed for the answer. */
const CLIENT_STALL_MS = 2_000;
/** `ping_interval` and `ping_max` of the servers. */
const ROUTE_STALL_MS = 3_000;
const ROUTE_RETRY_MS = 1_000;
const HOME_FIRST_MS = 1_500;
const HOME_CHECK_MS = 2_000;
const RETIRE_MS = 5_000;
const FALLBACK_KEPT_MS = 10_000;

export class Bus {
  readonly #queue: EventQueue;
  readonly #network: Network;
  readonly #hosts: () => ReadonlyMap<NodeName, BusHost>;
  readonly #clients = new WeakMap<Process, Client>();
  /** The same route is stored for both directions. */
  readonly #routes = new Map<NodeName, Map<NodeName, Route>>();
  readonly #pending = new Set<PendingRequest>();
  /** The connections that only pending requests still use, with the time when each is closed. */
  readonly #retired = new WeakMap<BusConnection, number>();
  #hasServers = false;

  constructor(queue: EventQueue, network: Network, hosts: () => ReadonlyMap<NodeName, BusHost>) {
    this.#queue = queue;
    this.#network = network;
    this.#hosts = hosts;
  }

  /** Switches to the detailed model, for the rest of the run. */
  modelServers(): void {
    if (this.#hasServers) return;
    this.#hasServers = true;
    const poll = (): void => {
      this.#poll();
      this.#queue.after(POLL_MS, poll);
    };
    poll();
  }

  publish(from: BusAddress, to: BusAddress, message: BusMessage, onArrival: () => void): void {
    if (!this.#hasServers)
      return this.#network.send(from.node, to.node, onArrival, message.traffic);
    const sender = this.#clientAt(from)?.connection ?? null;
    if (sender === null) return;
    let hasArrived = false;
    const onCopy = (): void => {
      if (hasArrived) return;
      hasArrived = true;
      onArrival();
    };
    for (const receiver of this.#subscriptions(sender, to))
      this.#carry(sender, receiver, message, onCopy);
  }

  /** Returns false if the sender learns at once that nobody will receive the request. */
  request(
    from: BusAddress,
    to: BusAddress,
    message: BusMessage,
    onArrival: (reply: Reply) => void,
    onClosed?: () => void,
  ): boolean {
    if (!this.#hasServers) {
      const reply: Reply = ({ traffic }, onReply) =>
        this.#network.send(to.node, from.node, onReply, traffic);
      this.#network.send(from.node, to.node, () => onArrival(reply), message.traffic);
      return true;
    }
    const client = this.#clientAt(from);
    const fallback = client?.fallbacks.get(to.node)?.connection;
    const sender = fallback?.isOpen === true ? fallback : (client?.connection ?? null);
    const [receiver] = sender === null ? [] : this.#subscriptions(sender, to);
    if (sender === null || receiver === undefined) return false;
    const pending = onClosed && { sender, onClosed };
    if (pending) this.#pending.add(pending);
    const reply: Reply = (answer, onReply) =>
      this.#carry(receiver, sender, answer, () => {
        if (pending) this.#pending.delete(pending);
        onReply();
      });
    this.#carry(sender, receiver, message, () => onArrival(reply));
    return true;
  }

  /** Opens and closes the fallback routes of the policy-engine that has received this report. */
  onReport(node: NodeName, { peers }: MembershipReport): void {
    const client = this.#hasServers ? this.#clientAt({ node, client: "policy-engine" }) : null;
    if (client === null) return;
    const { nowMs } = this.#queue;
    for (const { node: peer, state, links } of peers) {
      if (state !== "alive" || !links.some(({ link, up }) => link === "nats" && !up)) continue;
      const connection = client.fallbacks.get(peer)?.connection ?? null;
      client.fallbacks.set(peer, { connection, neededAtMs: nowMs });
    }
    for (const [peer, { connection, neededAtMs }] of client.fallbacks) {
      if (nowMs - neededAtMs < FALLBACK_KEPT_MS) continue;
      client.fallbacks.delete(peer);
      if (connection !== null) this.#retired.set(connection, Infinity);
    }
  }

  /** The connections of the addressee that the sender's server can deliver to. */
  #subscriptions(sender: BusConnection, to: BusAddress): readonly BusConnection[] {
    const client = this.#clientAt(to);
    if (client === null || !sender.isOpen) return [];
    const all = [client.connection];
    for (const { connection } of client.fallbacks.values()) all.push(connection);
    return all.filter(
      (one): one is BusConnection => one?.isOpen === true && this.#isRouted(sender, one),
    );
  }

  #isRouted({ b: one }: BusConnection, { b: other }: BusConnection): boolean {
    return one.node === other.node || this.#route(one.node, other.node).connection?.isOpen === true;
  }

  #carry(
    sender: BusConnection,
    receiver: BusConnection,
    message: BusMessage,
    onArrival: () => void,
  ): void {
    const first = sender.b.node;
    const last = receiver.b.node;
    // A connection within one machine has no delay, but the receiver is another process
    const isLocal = sender.a.node === first && first === last && last === receiver.a.node;
    const arrive = isLocal ? (): void => this.#queue.after(0.1, onArrival) : onArrival;
    const deliver = (): void => receiver.send(last, message, arrive);
    sender.send(sender.a.node, message, () => {
      if (first === last) deliver();
      else this.#route(first, last).connection?.send(first, message, deliver);
    });
  }

  #poll(): void {
    const hosts = this.#hosts();
    const isPowered = (node: NodeName): boolean => hosts.get(node)!.powered;
    for (const one of hosts.keys())
      for (const other of hosts.keys()) if (one < other) this.#keepRoute(one, other, isPowered);
    for (const node of hosts.keys()) {
      for (const name of BUS_CLIENTS) {
        const client = this.#clientAt({ node, client: name });
        if (client !== null) this.#keepConnected(client, isPowered);
      }
    }
    this.#failPending(isPowered);
  }

  #failPending(isPowered: (node: NodeName) => boolean): void {
    for (const sender of new Set(Array.from(this.#pending, (one) => one.sender))) {
      const closesAtMs = this.#retired.get(sender);
      if (closesAtMs === undefined) continue;
      sender.advance(POLL_MS, isPowered);
      if (this.#queue.nowMs >= closesAtMs) sender.close();
    }
    for (const pending of this.#pending) {
      if (pending.sender.isOpen) continue;
      this.#pending.delete(pending);
      pending.onClosed();
    }
  }

  #keepRoute(one: NodeName, other: NodeName, isPowered: (node: NodeName) => boolean): void {
    const route = this.#route(one, other);
    const { nowMs } = this.#queue;
    route.connection?.advance(POLL_MS, isPowered);
    if (route.connection?.isOpen === true) route.retryAtMs = nowMs + ROUTE_RETRY_MS;
    if (nowMs < route.retryAtMs) return;
    route.retryAtMs = nowMs + ROUTE_RETRY_MS;
    const server = this.#serverOn(one);
    route.connection = server === null ? null : this.#connect(server, other, ROUTE_STALL_MS);
  }

  #keepConnected(client: Client, isPowered: (node: NodeName) => boolean): void {
    for (const [peer, fallback] of client.fallbacks) {
      fallback.connection?.advance(POLL_MS, isPowered);
      if (fallback.connection?.isOpen !== true) fallback.connection = this.#connect(client, peer);
    }
    const { nowMs } = this.#queue;
    const { connection, node } = client;
    connection?.advance(POLL_MS, isPowered);
    if (connection?.isOpen !== true) {
      client.connection = this.#connect(client, node);
      if (nowMs - client.startedAtMs < HOME_FIRST_MS) return;
      for (const other of this.#hosts().keys()) client.connection ??= this.#connect(client, other);
    } else if (connection.b.node !== node && nowMs >= client.homeCheckAtMs) {
      client.homeCheckAtMs = nowMs + HOME_CHECK_MS;
      const home = this.#connect(client, node);
      if (home === null || !this.#isRouted(home, connection)) return;
      this.#retired.set(connection, nowMs + RETIRE_MS);
      client.connection = home;
    }
  }

  #connect(a: ConnectionEnd, node: NodeName, stallMsMax = CLIENT_STALL_MS): BusConnection | null {
    const b = this.#serverOn(node);
    if (b === null || !canConnect(this.#network, a, b)) return null;
    return new BusConnection(this.#network, { a, b, stallMsMax });
  }

  #serverOn(node: NodeName): ConnectionEnd | null {
    const process = this.#hosts().get(node)?.natsServer ?? null;
    return process === null ? null : { node, process };
  }

  #clientAt({ node, client: name }: BusAddress): Client | null {
    const process = this.#hosts().get(node)?.services.processOf(name) ?? null;
    if (process === null) return null;
    const known = this.#clients.get(process);
    if (known !== undefined) return known;
    const client: Client = {
      node,
      process,
      startedAtMs: this.#queue.nowMs,
      connection: this.#connect({ node, process }, node),
      homeCheckAtMs: 0,
      fallbacks: new Map(),
    };
    this.#clients.set(process, client);
    return client;
  }

  #route(one: NodeName, other: NodeName): Route {
    const known = this.#routes.get(one)?.get(other);
    if (known !== undefined) return known;
    const route: Route = { connection: null, retryAtMs: 0 };
    this.#routes.set(one, (this.#routes.get(one) ?? new Map<NodeName, Route>()).set(other, route));
    this.#routes.set(
      other,
      (this.#routes.get(other) ?? new Map<NodeName, Route>()).set(one, route),
    );
    return route;
  }
}
