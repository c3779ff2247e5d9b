/**
 * A network that delays, drops, duplicates and reorders messages, and partitions in one or both
 * directions.
 */
import type { NodeName, Prng } from "@quorate/core";
import type { EventQueue } from "./event-queue.ts";
import { type Segment, linkName } from "./segments.ts";

/** The chance of each network fault, per thousand messages. */
export interface NetworkFaults {
  readonly drop: number;
  /** The chance that a second copy of a message arrives, up to `slowMs` later. */
  readonly duplicate: number;
  /** The chance that a message takes up to `slowMs` instead of a few milliseconds. */
  readonly slow: number;
  readonly slowMs: number;
}

export const CALM: NetworkFaults = { drop: 0, duplicate: 0, slow: 0, slowMs: 0 };

/**
 * The kind of network traffic. `command` is a request to an executor or gateway, or the reply to
 * such a request. Commands have separate fault settings, because a late command is more dangerous
 * than any other late message.
 */
export type Traffic = "message" | "command";

/**
 * A lasting fault of the link between one node and all others. `heal` does not end it.
 * - `deaf`, `mute`, `down`: no packet arrives at the node, leaves it, or does either.
 * - `no-tcp`, `no-udp`: a firewall drops one protocol.
 * - `small-mtu`: packets above `PACKET_BYTES_MAX` are dropped without notice.
 */
export type LinkFault = "deaf" | "mute" | "down" | "no-tcp" | "no-udp" | "small-mtu";

export const PACKET_BYTES_MAX = 1_400;
/** The headers of IP and TCP. */
const HEADER_BYTES = 52;

export class Network {
  readonly #queue: EventQueue;
  readonly #prng: Prng;
  /** The physical networks. Without any, all nodes share one link that only the faults here cut. */
  readonly segments: readonly Segment[];
  /** The names of the heartbeat links. The bus takes any of them that joins two nodes. */
  readonly linkNames: readonly string[];
  readonly #links: readonly Segment[];
  readonly faults: Record<Traffic, NetworkFaults> = { message: CALM, command: CALM };
  /** The network paths that are cut, each written as `from>to` for one direction. */
  readonly cut: Set<string> = new Set();
  /** True for two nodes between which a firewall drops TCP. */
  blocksTcp: (one: NodeName, other: NodeName) => boolean = () => false;
  /** Nodes whose switch port is down. */
  readonly #dark = new Set<NodeName>();
  #outageMs = 0;
  readonly #linkFaults = new Map<NodeName, LinkFault[]>();
  readonly #delaysMs = new Map<NodeName, number>();
  /** Receive buffers of paused machines. */
  readonly #buffers = new Map<NodeName, { readonly room: number; readonly held: (() => void)[] }>();

  constructor(queue: EventQueue, prng: Prng, segments: readonly Segment[] = []) {
    this.#queue = queue;
    this.#prng = prng;
    this.segments = segments;
    this.#links = segments.filter(({ plan }) => plan.isLink === true);
    this.linkNames =
      segments.length === 0 ? ["udp:lan"] : this.#links.map(({ plan }) => linkName(plan));
  }

  /**
   * Delivers a message after a delay, subject to random loss and duplication. The message is
   * dropped if the path is cut at the time of sending or of arrival.
   */
  send(from: NodeName, to: NodeName, deliver: () => void, traffic: Traffic = "message"): void {
    if (from === to) return this.#queue.after(0.1, deliver);
    const { drop, duplicate, slow, slowMs } = this.faults[traffic];
    const quickMs = (): number => 0.2 + this.#prng.below(20) / 10;
    this.#copy(from, to, {
      deliver,
      drop,
      delayMs: this.#chance(slow) ? 1 + this.#prng.below(slowMs) : quickMs(),
    });
    if (this.#chance(duplicate))
      this.#copy(from, to, { deliver, drop, delayMs: quickMs() + this.#prng.below(slowMs) });
  }

  get isCalm(): boolean {
    return this.faults.message === CALM && this.faults.command === CALM;
  }

  /** True if every node reaches every other node. */
  get isWhole(): boolean {
    if (!this.#links.every(({ isWhole }) => isWhole)) return false;
    return this.cut.size === 0 && this.#dark.size === 0 && this.#linkFaults.size === 0;
  }

  /** Gives the node's link a fault, until the returned function is called. */
  breakLink(node: NodeName, fault: LinkFault): () => void {
    this.#linkFaults.set(node, [...(this.#linkFaults.get(node) ?? []), fault]);
    return () => {
      const faults = this.#linkFaults.get(node)!;
      faults.splice(faults.indexOf(fault), 1);
      if (faults.length === 0) this.#linkFaults.delete(node);
    };
  }

  /** Makes every packet to or from the node take that much longer, as to a distant site. */
  delay(node: NodeName, delayMs: number): void {
    this.#delaysMs.set(node, delayMs);
  }

  /** A TCP connection needs both directions. */
  carriesTcp(one: NodeName, other: NodeName): boolean {
    if (one === other) return true;
    if (this.blocksTcp(one, other)) return false;
    return !this.isCut(one, other) && !this.isCut(other, one) && !this.#meets(one, other, "no-tcp");
  }

  /** Like `send`, for a UDP packet. */
  sendDatagram(from: NodeName, to: NodeName, bytes: () => number, deliver: () => void): void {
    if (!this.#meets(from, to, "no-udp") && !this.isTooLarge(from, to, bytes))
      this.send(from, to, deliver);
  }

  /** True if the named heartbeat link has no physical path between the two nodes. */
  isLinkCut(link: string, from: NodeName, to: NodeName): boolean {
    return this.#links.some((one) => linkName(one.plan) === link && !one.joins(from, to));
  }

  isTooLarge(from: NodeName, to: NodeName, bytes: () => number): boolean {
    return this.#meets(from, to, "small-mtu") && bytes() + HEADER_BYTES > PACKET_BYTES_MAX;
  }

  /** True if the link of either node has the fault. */
  #meets(from: NodeName, to: NodeName, fault: LinkFault): boolean {
    if (this.#linkFaults.size === 0 || from === to) return false;
    return this.#has(from, fault) || this.#has(to, fault);
  }

  #has(node: NodeName, fault: LinkFault): boolean {
    return this.#linkFaults.get(node)?.includes(fault) === true;
  }

  /**
   * How long the current total outage keeps all switch ports down, or 0 once the last port is back.
   */
  get outageMs(): number {
    return this.#dark.size === 0 ? 0 : this.#outageMs;
  }

  /**
   * Takes all switch ports down. Each port comes back after `lastsMs` plus that port's delay in
   * `ports`.
   */
  beginOutage(lastsMs: number, ports: ReadonlyMap<NodeName, number>): void {
    this.#outageMs = lastsMs;
    for (const [node, delayMs] of ports) {
      this.#dark.add(node);
      this.#queue.after(lastsMs + delayMs, () => this.#dark.delete(node));
    }
  }

  /**
   * Starts buffering the messages that arrive for a paused node. Keeps up to `room` messages, and
   * drops the rest.
   */
  hold(node: NodeName, room: number): void {
    this.#buffers.set(node, { room, held: [] });
  }

  /** Stops buffering messages for the node. Returns the buffered deliveries in order of arrival. */
  release(node: NodeName): readonly (() => void)[] {
    const held = this.#buffers.get(node)?.held ?? [];
    this.#buffers.delete(node);
    return held;
  }

  isCut(from: NodeName, to: NodeName): boolean {
    const dark = this.#dark;
    if (dark.size > 0 && from !== to && (dark.has(from) || dark.has(to))) return true;
    const links = this.#links;
    if (links.length > 0 && from !== to && !links.some((one) => one.joins(from, to))) return true;
    const isOneWay = (): boolean => this.#has(from, "mute") || this.#has(to, "deaf");
    if (this.#linkFaults.size > 0 && from !== to && (isOneWay() || this.#meets(from, to, "down")))
      return true;
    return this.cut.size > 0 && this.cut.has(`${from}>${to}`);
  }

  /**
   * Partitions the network: cuts all paths between the nodes in `side` and the other nodes, in both
   * directions.
   */
  part(side: ReadonlySet<NodeName>, all: readonly NodeName[]): void {
    for (const a of all)
      for (const b of all) if (side.has(a) !== side.has(b)) this.cut.add(`${a}>${b}`);
  }

  heal(): void {
    this.cut.clear();
    this.#dark.clear();
    this.faults.message = CALM;
    this.faults.command = CALM;
  }

  #copy(
    from: NodeName,
    to: NodeName,
    { deliver, drop, delayMs }: { deliver: () => void; drop: number; delayMs: number },
  ): void {
    if (this.isCut(from, to) || this.#chance(drop)) return;
    const distanceMs = (this.#delaysMs.get(from) ?? 0) + (this.#delaysMs.get(to) ?? 0);
    this.#queue.after(delayMs + distanceMs, () => {
      if (this.isCut(from, to)) return;
      const buffer = this.#buffers.get(to);
      if (buffer === undefined) deliver();
      else if (buffer.held.length < buffer.room) buffer.held.push(deliver);
    });
  }

  #chance(perMille: number): boolean {
    return perMille > 0 && this.#prng.below(1_000) < perMille;
  }
}
