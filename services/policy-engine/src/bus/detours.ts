/**
 * Ways around a broken route between two nats-servers. A route that a restarted switch has cut
 * looks alive to both servers for up to half a minute, and a server passes nothing on for others.
 * The nodes hear each other on another link meanwhile, and could not decide together. So each of
 * the two connects to the server of the other one, too: it listens there, and sends its requests
 * there.
 */
import type { NodeName } from "@quorate/core";
import type { MembershipReport } from "@quorate/membership";
import {
  type Bus,
  type Clock,
  type Logger,
  type QuorateConfig,
  connectServiceBus,
} from "@quorate/runtime";

export interface Detours {
  onReport(report: MembershipReport): void;
  /** Where requests to the services of this node go. */
  busTo(node: NodeName): Pick<Bus, "request">;
  /** Takes other addresses. */
  useNetwork(config: QuorateConfig): void;
  close(): Promise<void>;
}

export interface DetoursOptions {
  readonly config: QuorateConfig;
  readonly log: Logger;
  readonly clock: Clock;
  /** The connection that all else uses. */
  readonly bus: Bus;
  /** Subscribes to what is meant for this node. */
  readonly listen: (bus: Bus) => void;
}

interface Detour {
  readonly bus: Promise<Bus | null>;
  /** Null while it connects. */
  ready: Bus | null;
  neededAtMs: number;
}

const NATS_LINK = "nats";
/** The route must have held for so long. */
const KEPT_MS = 10_000;

/** Nodes that live, by what another link says, and that the bus does not reach. */
export function unroutedNodes({ peers }: MembershipReport): readonly NodeName[] {
  return peers
    .filter(({ state }) => state === "alive")
    .filter(({ links }) => links.some(({ link, up }) => link === NATS_LINK && !up))
    .map(({ node }) => node);
}

export function createDetours(options: DetoursOptions): Detours {
  const { log, clock, bus, listen } = options;
  let { config } = options;
  const detours = new Map<NodeName, Detour>();

  function open(node: NodeName, server: string): Detour {
    log.warn(
      { node, server },
      "the bus does not reach a node that lives: connecting to its server",
    );
    const detour: Detour = { bus: connect(server), ready: null, neededAtMs: clock.nowMs() };
    void detour.bus.then((made) => {
      detour.ready = made;
      if (made !== null) listen(made);
    });
    return detour;
  }

  async function connect(server: string): Promise<Bus | null> {
    try {
      const nats = { ...config.nats, servers: [server] };
      return await connectServiceBus({
        service: "policy-engine",
        config: { ...config, nats },
        log,
      });
    } catch (error) {
      log.warn({ server, error }, "no way around the route"); // the file of the password is gone
      return null;
    }
  }

  return {
    onReport(report) {
      const nowMs = clock.nowMs();
      for (const node of unroutedNodes(report)) {
        const server = serverOf(config, node);
        const known = detours.get(node);
        if (known !== undefined) known.neededAtMs = nowMs;
        else if (server !== null) detours.set(node, open(node, server));
      }
      for (const [node, detour] of detours) {
        if (nowMs - detour.neededAtMs < KEPT_MS) continue;
        detours.delete(node);
        void closeDetour(detour);
      }
    },
    busTo(node) {
      const way = detours.get(node)?.ready;
      return way?.connected() === true ? way : bus;
    },
    useNetwork(changed) {
      config = changed;
      for (const [node, detour] of detours) {
        const server = serverOf(config, node);
        if (server !== null) void detour.bus.then((made) => made?.useServers([server]));
      }
    },
    async close() {
      await Promise.all([...detours.values()].map(closeDetour));
      detours.clear();
    },
  };
}

async function closeDetour({ bus }: Detour): Promise<void> {
  await (await bus)?.close();
}

/**
 * The nats-server that runs on the node; null: the configuration names none by the node's address.
 */
export function serverOf({ nats, nodes }: QuorateConfig, node: NodeName): string | null {
  const place = nodes.find(({ name }) => name === node);
  if (place === undefined) return null;
  const hosts = [place.address, place.name, `[${place.address}]`];
  return nats.servers.find((server) => hosts.includes(new URL(server).hostname)) ?? null;
}
