/**
 * Reports that an address was removed, or that its link went down. The socket never waits for data,
 * but a call can wait for the kernel's network lock, so the calls are made outside the event loop.
 */
import { closeSync, read, write } from "node:fs";
import { promisify } from "node:util";
import {
  ROUTE_GROUPS,
  type RouteMessage,
  canonicalAddress,
  listAddressesRequest,
  parseRouteMessages,
} from "./route-messages.ts";
import { type SourceContext, type Subscriber, addUntil, coalesce } from "./watch-source.ts";

const DATAGRAM_BYTES_MAX = 32_768;

interface AddressWatch extends Subscriber {
  readonly address: string;
}

export class AddressEvents {
  readonly #context: SourceContext;
  readonly #watches = new Set<AddressWatch>();
  readonly #followers = new Set<Subscriber>();
  /** The indexes of the links that carry each of the machine's addresses. */
  readonly #links = new Map<string, Set<number>>();
  #receive: (() => Promise<void>) | null = null;
  #needsList = true;

  constructor(context: SourceContext) {
    this.#context = context;
  }

  async watch(text: string, subscriber: Subscriber): Promise<void> {
    const address = canonicalAddress(text);
    if (address === null) return;
    this.#receive ??= this.#open();
    await this.#receive();
    addUntil(subscriber.signal, this.#watches, { ...subscriber, address });
  }

  /** Reports every new address, in its canonical form. */
  async followAppearances(subscriber: Subscriber): Promise<void> {
    this.#receive ??= this.#open();
    await this.#receive();
    addUntil(subscriber.signal, this.#followers, subscriber);
  }

  #open(): () => Promise<void> {
    const { kernel, end, warn } = this.#context;
    const fd = kernel().openRouteSocket(ROUTE_GROUPS);
    const buffer = Buffer.alloc(DATAGRAM_BYTES_MAX);
    const receive = coalesce(() => this.#drain(fd, buffer));
    const onError = (error: unknown): void => warn("cannot receive address changes", error);
    // Close the socket only once no call uses it
    end.addEventListener("abort", () => void receive().then(() => closeSync(fd), onError));
    kernel().follow(fd, () => void receive().catch(onError));
    return receive;
  }

  /** The kernel produces a list while it is read, so an empty socket means that it is complete. */
  async #drain(fd: number, buffer: Buffer): Promise<void> {
    while (!this.#context.end.aborted) {
      try {
        const { bytesRead } = await promisify(read)(fd, buffer, 0, buffer.length, null);
        for (const message of parseRouteMessages(buffer.subarray(0, bytesRead)))
          this.#handle(message);
      } catch (error) {
        const { code } = error as NodeJS.ErrnoException;
        if (code !== "ENOBUFS" && code !== "EAGAIN") throw error;
        if (code === "ENOBUFS") this.#handleLoss();
        else if (this.#needsList) await this.#requestList(fd);
        else return;
      }
    }
  }

  async #requestList(fd: number): Promise<void> {
    this.#links.clear();
    await promisify(write)(fd, listAddressesRequest());
    this.#needsList = false;
  }

  /** The socket's queue has overflowed, so any address may be gone. */
  #handleLoss(): void {
    this.#needsList = true;
    for (const { onEvent } of this.#watches) onEvent("the network configuration changed");
  }

  #handle(message: RouteMessage): void {
    if (message.kind === "linkDown") {
      for (const { address, onEvent } of this.#watches)
        if (this.#links.get(address)?.has(message.link) === true)
          onEvent(`link ${message.name} went down`);
      return;
    }
    const links = this.#links.get(message.address) ?? new Set();
    this.#links.set(message.address, links);
    if (message.kind === "added") {
      if (links.size === 0) for (const { onEvent } of this.#followers) onEvent(message.address);
      return void links.add(message.link);
    }
    links.delete(message.link);
    if (links.size === 0) this.#links.delete(message.address);
    for (const { address, onEvent } of this.#watches)
      if (address === message.address) onEvent(`address ${address} was removed`);
  }
}
