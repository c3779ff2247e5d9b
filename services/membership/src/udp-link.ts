/**
 * A UDP heartbeat link on one network. The nodes' addresses on the link can change at run time.
 * Each node learns of such a change at a different moment, and a machine's interface may be
 * readdressed before or after the configuration changes. For some minutes after a change,
 * heartbeats are therefore also sent and received on the previous addresses.
 */
import { SocketAddress, isIPv6 } from "node:net";
import type { NodeName } from "@quorate/core";
import { type LinkConfig, type Logger, type UdpSocket, openUdp } from "@quorate/runtime";
import type { BeatLink, PacketHandler } from "./links.ts";

export interface UdpLinkContext {
  readonly node: NodeName;
  readonly log: Logger;
  readonly onPacket: PacketHandler;
}

/**
 * Retry interval for binding an address that the machine does not have yet. It must be well below
 * the dead time.
 */
const REBIND_MS = 100;
/** How long previous addresses stay in use, to give administrators time to readdress a machine. */
const PREVIOUS_ADDRESS_MS = 600_000;

export class UdpLink implements BeatLink {
  readonly name: string;
  readonly #context: UdpLinkContext;
  #present: LinkConfig;
  #nodeByAddress: ReadonlyMap<string, NodeName>;
  readonly #previous = new Map<LinkConfig, NodeJS.Timeout>();
  /** Sockets by bind address. */
  readonly #sockets = new Map<string, RebindingSocket>();

  private constructor(link: LinkConfig, context: UdpLinkContext) {
    this.name = link.name;
    this.#context = context;
    this.#present = link;
    this.#nodeByAddress = nodeByAddress(link);
  }

  /**
   * Opens the link. Resolves after the first attempt to bind the socket, even if that attempt
   * failed.
   */
  static async open(link: LinkConfig, context: UdpLinkContext): Promise<UdpLink> {
    const opened = new UdpLink(link, context);
    await opened.#openSocket(link);
    return opened;
  }

  get shared(): boolean {
    return this.#all().every(({ multicast }) => multicast !== undefined);
  }

  use(link: LinkConfig): void {
    const previous = this.#present;
    if (JSON.stringify(link) === JSON.stringify(previous)) return;
    this.#present = link;
    this.#nodeByAddress = nodeByAddress(link);
    this.#previous.set(
      previous,
      setTimeout(() => this.#forget(previous), PREVIOUS_ADDRESS_MS).unref(),
    );
    void this.#openSocket(link);
  }

  /** Does nothing for a peer that is not on this link. */
  send(packet: Uint8Array, to: NodeName): void {
    for (const { address, port } of this.#destinationsOf(to)) {
      for (const socket of this.#sockets.values()) socket.send(packet, address, port);
    }
  }

  flush(): Promise<void> {
    return Promise.resolve(); // datagrams are handed to the kernel when send returns
  }

  async close(): Promise<void> {
    for (const timer of this.#previous.values()) clearTimeout(timer);
    await Promise.all([...this.#sockets.values()].map((socket) => socket.close()));
    this.#sockets.clear();
  }

  #all(): readonly LinkConfig[] {
    return [this.#present, ...this.#previous.keys()];
  }

  #destinationsOf(node: NodeName): Iterable<{ readonly address: string; readonly port: number }> {
    const destinations = new Map<string, { address: string; port: number }>();
    for (const { multicast, addresses, port } of this.#all()) {
      const address = multicast ?? addresses[node];
      if (address !== undefined) destinations.set(`${address} ${port}`, { address, port });
    }
    return destinations.values();
  }

  #forget(previous: LinkConfig): void {
    this.#previous.delete(previous);
    const needed = new Set(this.#all().map((link) => this.#bindOf(link)));
    for (const [bind, socket] of this.#sockets) {
      if (needed.has(bind)) continue;
      this.#sockets.delete(bind);
      void socket.close();
    }
  }

  async #openSocket(link: LinkConfig): Promise<void> {
    const bind = this.#bindOf(link);
    if (this.#sockets.has(bind)) return;
    const { onPacket } = this.#context;
    const socket = new RebindingSocket(link, this.#context, (packet, host) =>
      onPacket(packet, this.name, this.#nodeByAddress.get(host)),
    );
    this.#sockets.set(bind, socket);
    await socket.bind();
  }

  #bindOf({ port, addresses, multicast = "" }: LinkConfig): string {
    return [addresses[this.#context.node], port, multicast].join(" ");
  }
}

/** The keys are spelt like the source addresses of packets, but for a zone such as `%eth0`. */
function nodeByAddress({ addresses }: LinkConfig): ReadonlyMap<string, NodeName> {
  const canonical = (address: string): string =>
    isIPv6(address) ? new SocketAddress({ address, family: "ipv6" }).address : address;
  return new Map(Object.entries(addresses).map(([node, address]) => [canonical(address), node]));
}

type Receiver = (packet: Uint8Array, host: string) => void;

/** A UDP socket that keeps retrying until it can bind this node's address. */
class RebindingSocket {
  readonly #link: LinkConfig;
  readonly #context: UdpLinkContext;
  readonly #receive: Receiver;
  #socket: UdpSocket | null = null;
  #retry: NodeJS.Timeout | null = null;
  #closed = false;
  #warned = false;

  constructor(link: LinkConfig, context: UdpLinkContext, receive: Receiver) {
    this.#link = link;
    this.#receive = receive;
    this.#context = context;
  }

  /**
   * Binds the socket. Resolves after the first attempt; if that attempt fails, retries continue in
   * the background.
   */
  async bind(): Promise<void> {
    const { name, port, addresses, multicast: group } = this.#link;
    const { node, log } = this.#context;
    const own = addresses[node] ?? "";
    try {
      const opened = await openUdp(
        group === undefined
          ? { bind: `${own.includes(":") ? `[${own}]` : own}:${port}` }
          : { bind: `0.0.0.0:${port}`, multicast: { group, interfaceAddress: own } },
      );
      if (this.#closed) return await opened.close();
      opened.onMessage((packet, { host }) => this.#receive(packet, host.split("%", 1)[0]!));
      this.#socket = opened;
      log.info({ link: name, address: own, port }, "link open");
    } catch (error) {
      if (!this.#warned) log.warn({ link: name, error }, "link cannot be opened; retrying");
      this.#warned = true;
      if (!this.#closed) this.#retry = setTimeout(() => void this.bind(), REBIND_MS);
    }
  }

  send(packet: Uint8Array, address: string, port: number): void {
    this.#socket?.send(packet, address, port);
  }

  async close(): Promise<void> {
    this.#closed = true;
    if (this.#retry !== null) clearTimeout(this.#retry);
    await this.#socket?.close();
  }
}
