/**
 * One TCP connection of the bus: from a service to a nats-server, or between two servers. While it
 * is stalled, its messages wait. If the stall outlasts the pings, it closes and they are lost.
 */
import type { NodeName } from "@quorate/core";
import type { Process } from "../daemons/process.ts";
import type { Network, Traffic } from "./network.ts";

export interface ConnectionEnd {
  readonly node: NodeName;
  readonly process: Process;
}

export interface BusMessage {
  /** Computed only where a link limits the size. */
  readonly bytes: () => number;
  readonly traffic: Traffic;
}

const BACKLOG_MAX = 2_000;

/** True if a connection between these processes can be opened, and makes progress. */
export function canConnect(network: Network, a: ConnectionEnd, b: ConnectionEnd): boolean {
  return isResponsive(a.process) && isResponsive(b.process) && network.carriesTcp(a.node, b.node);
}

export class BusConnection {
  readonly a: ConnectionEnd;
  readonly b: ConnectionEnd;
  readonly #network: Network;
  readonly #stallMsMax: number;
  #isOpen = true;
  #stalledMs = 0;
  /** True once a packet was too large. TCP repeats it for ever, and delivers nothing behind it. */
  #isJammed = false;
  #backlog: (() => void)[] = [];

  constructor(
    network: Network,
    { a, b, stallMsMax }: { a: ConnectionEnd; b: ConnectionEnd; stallMsMax: number },
  ) {
    this.#network = network;
    this.a = a;
    this.b = b;
    this.#stallMsMax = stallMsMax;
  }

  get isOpen(): boolean {
    return this.#isOpen;
  }

  /** Sends from the end on the node `from`. Calls `onArrival` at the other end. */
  send(from: NodeName, message: BusMessage, onArrival: () => void): void {
    if (!this.#isOpen) return;
    const to = from === this.a.node ? this.b.node : this.a.node;
    if (this.#network.isTooLarge(from, to, message.bytes)) this.#isJammed = true;
    if (this.#isStalled) {
      if (this.#backlog.length < BACKLOG_MAX)
        this.#backlog.push(() => this.send(from, message, onArrival));
    } else if (from === to) onArrival();
    else this.#network.send(from, to, onArrival, message.traffic);
  }

  /** Call periodically, with the time since the last call. */
  advance(elapsedMs: number, isPowered: (node: NodeName) => boolean): void {
    if (!this.#isOpen) return;
    if (!this.#isStalled) {
      this.#stalledMs = 0;
      if (this.#backlog.length > 0) for (const resend of this.#backlog.splice(0)) resend();
      return;
    }
    const { a, b } = this;
    // The kernel resets the connections of a process that has exited
    const hasExited = ({ node, process }: ConnectionEnd): boolean =>
      !process.isAlive && isPowered(node);
    const isReset = (hasExited(a) || hasExited(b)) && this.#network.carriesTcp(a.node, b.node);
    const isWatched = !a.process.isSuspended || !b.process.isSuspended;
    if (isWatched) this.#stalledMs += elapsedMs;
    if (isReset || this.#stalledMs >= this.#stallMsMax) this.close();
  }

  close(): void {
    this.#isOpen = false;
    this.#backlog = [];
  }

  get #isStalled(): boolean {
    return this.#isJammed || !canConnect(this.#network, this.a, this.b);
  }
}

function isResponsive({ isAlive, isSuspended }: Process): boolean {
  return isAlive && !isSuspended;
}
