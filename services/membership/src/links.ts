/**
 * The ways beats travel: datagrams to each peer, and one subject of the bus that every membership
 * service reads.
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
  /** Whether one sending reaches all peers. */
  readonly shared: boolean;
  /** Fire and forget. A peer that is not on this link is passed over. */
  send(packet: Uint8Array, to: NodeName): void;
  /** Resolves when what was sent has left this process, or could not. */
  flush(): Promise<void>;
  close(): Promise<void>;
}

export interface NatsLink extends BeatLink {
  useServers(servers: readonly string[]): void;
}

export type PacketHandler = (packet: Uint8Array, link: LinkName) => void;

interface LinkContext {
  readonly config: QuorateConfig;
  readonly log: Logger;
  readonly onPacket: PacketHandler;
}

/** UDP links that this node has an address on, in the order of the configuration. */
export function ownLinks({ node, membership }: QuorateConfig): readonly LinkConfig[] {
  return membership.links.filter(({ addresses }) => addresses[node] !== undefined);
}

/**
 * Names of all links of this node. @throws QuorateError QUORATE_CONFIG_INVALID when it has none, or
 * a name is taken.
 */
export function linkNames(config: QuorateConfig): readonly LinkName[] {
  const names = [
    ...ownLinks(config).map(({ name }) => name),
    ...(config.membership.natsLink ? [NATS_LINK] : []),
  ];
  const invalid = (problem: string): QuorateError =>
    new QuorateError("QUORATE_CONFIG_INVALID", `membership.links: ${problem}`);
  if (names.length === 0)
    throw invalid(`${config.node} has an address on none of them, and natsLink is false`);
  if (new Set(names).size < names.length)
    throw invalid(`"${NATS_LINK}" is the name of the link over the bus`);
  return names;
}

/** The bus may be away at any time; then this link is silent. */
export async function openNatsLink({ config, log, onPacket }: LinkContext): Promise<NatsLink> {
  const bus = await connectServiceBus({ service: "membership", config, log, noEcho: true });
  const subject = busSubjects(config.cluster).beat;
  bus.subscribe(subject, (packet) => onPacket(packet, NATS_LINK));
  return {
    name: NATS_LINK,
    shared: true,
    send: (packet) => bus.publish(subject, packet),
    flush: () => bus.flush().catch((error: unknown) => log.debug({ error }, "bus not flushed")),
    useServers: (servers) => bus.useServers(servers),
    close: () => bus.close(),
  };
}
