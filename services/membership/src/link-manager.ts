/** Opens and closes this node's heartbeat links to match the current configuration. */
import type { LinkName } from "@quorate/membership";
import type { Logger, QuorateConfig } from "@quorate/runtime";
import {
  type BeatLink,
  type NatsLink,
  type PacketHandler,
  linkNames,
  openNatsLink,
  ownLinks,
} from "./links.ts";
import { UdpLink } from "./udp-link.ts";

/** The component that sends and receives heartbeats on the links. */
interface LinkUser {
  addLink(link: BeatLink): void;
  useLinks(names: readonly LinkName[]): void;
}

interface LinkManagerContext {
  readonly config: QuorateConfig;
  readonly log: Logger;
  readonly onPacket: PacketHandler;
}

export class LinkManager {
  readonly #user: LinkUser;
  readonly #context: LinkManagerContext;
  #config: QuorateConfig;
  readonly #udp = new Map<LinkName, UdpLink>();
  #nats: NatsLink | null = null;
  /** Serializes configuration changes. */
  #changing: Promise<void> = Promise.resolve();

  constructor(user: LinkUser, context: LinkManagerContext) {
    this.#user = user;
    this.#context = context;
    this.#config = context.config;
  }

  /** Resolves after the first attempt to bind each address. */
  async openUdp(): Promise<void> {
    const { node } = this.#config;
    const links = ownLinks(this.#config);
    const opened = links.map((link) => UdpLink.open(link, { ...this.#context, node }));
    for (const link of await Promise.all(opened)) this.#add(link);
  }

  async openNats(): Promise<void> {
    this.#nats = await openNatsLink({ ...this.#context, config: this.#config });
    this.#user.addLink(this.#nats);
  }

  /**
   * Applies a new configuration. New links are opened before the `LinkUser` switches over, and old
   * ones are closed afterwards.
   */
  use(config: QuorateConfig): Promise<void> {
    this.#changing = this.#changing.then(() => this.#take(config));
    return this.#changing;
  }

  async close(): Promise<void> {
    await this.#changing;
    await Promise.all([...this.#udp.values()].map((link) => link.close()));
    await this.#nats?.close();
  }

  async #take(config: QuorateConfig): Promise<void> {
    const before = linkNames(this.#config);
    this.#config = config;
    this.#nats?.useServers(config.nats.servers);
    const links = ownLinks(config);
    for (const link of links) {
      const known = this.#udp.get(link.name);
      if (known !== undefined) known.use(link);
      else this.#add(await UdpLink.open(link, { ...this.#context, node: config.node }));
    }
    const names = linkNames(config);
    if (names.join(" ") !== before.join(" ")) this.#user.useLinks(names);
    for (const [name, link] of this.#udp) {
      if (names.includes(name)) continue;
      this.#udp.delete(name);
      await link.close();
    }
  }

  #add(link: UdpLink): void {
    this.#udp.set(link.name, link);
    this.#user.addLink(link);
  }
}
