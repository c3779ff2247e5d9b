/**
 * The transports for heartbeats: UDP datagrams to each peer, and one NATS subject that all
 * membership services read.
 */
import { QuorateError, busSubjects } from "@quorate/core";
import type { NodeName } from "@quorate/core";
import type { LinkName } from "@quorate/membership";
import {
  type LinkConfig,
  type Logger,
  type QuorateConfig,
  connectServiceBus,
} from "@quorate/runtime";

export const NATS_LINK: LinkName = "nats";

export interface BeatLink {
  readonly name: LinkName;
  /** True if a single send reaches all peers. */
  readonly shared: boolean;
  /** Fire and forget. Does nothing for a peer that is not on this link. */
  send(packet: Uint8Array, to: NodeName): void;
  /** Resolves once pending packets have left this process or have failed. */
  flush(): Promise<void>;
  close(): Promise<void>;
}

export interface NatsLink extends BeatLink {
  useServers(servers: readonly string[]): void;
}

/** `source` is the peer that has the packet's source address. Only UDP links know it. */
export type PacketHandler = (packet: Uint8Array, link: LinkName, source?: NodeName) => void;

interface LinkContext {
  readonly config: QuorateConfig;
  readonly log: Logger;
  readonly onPacket: PacketHandler;
}

/** Returns the UDP links on which this node has an address, in configuration order. */
export function ownLinks({ node, membership }: QuorateConfig): readonly LinkConfig[] {
  return membership.links.filter(({ addresses }) => addresses[node] !== undefined);
}

/**
 * Returns the names of all links of this node.
 * @throws QuorateError QUORATE_CONFIG_INVALID if there are none, or a UDP link uses the NATS link's
 *   name.
 */
export function linkNames(config: QuorateConfig): readonly LinkName[] {
  const names = [
    ...ownLinks(config).map(({ name }) => name),
    ...(config.membership.natsLink ? [NATS_LINK] : []),
  ];
  const invalid = (problem: string): QuorateError =>
    new QuorateError("QUORATE_CONFIG_INVALID", `membership.links: ${problem}`);
  if (names.length === 0)
    throw invalid(`${config.node} has no address on any link, and natsLink is false`);
  if (new Set(names).size < names.length)
    throw invalid(`the name "${NATS_LINK}" is reserved for the NATS link`);
  return names;
}

/** Opens the NATS link. It is silent whenever the bus is unavailable. */
export async function openNatsLink({ config, log, onPacket }: LinkContext): Promise<NatsLink> {
  const bus = await connectServiceBus({ service: "membership", config, log, noEcho: true });
  const subject = busSubjects(config.cluster).beat;
  bus.subscribe(subject, (packet) => onPacket(packet, NATS_LINK));
  return {
    name: NATS_LINK,
    shared: true,
    send: (packet) => bus.publish(subject, packet),
    flush: () =>
      bus.flush().catch((error: unknown) => log.debug({ error }, "could not flush the NATS link")),
    useServers: (servers) => bus.useServers(servers),
    close: () => bus.close(),
  };
}
