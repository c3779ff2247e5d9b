/**
 * Fallback routes for a broken route between two nats-servers.
 *
 * After a network switch restarts, a dead route can look alive to both servers for up to 30 s, and
 * no third server forwards messages between them. The two nodes still exchange heartbeats on
 * another link, but cannot run Raft. So each of the two nodes also connects directly to the other
 * node's nats-server, and subscribes and sends its requests there.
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

export interface FallbackRoutes {
  onReport(report: MembershipReport): void;
  /** Returns the connection to use for requests to the given node. */
  busTo(node: NodeName): Pick<Bus, "request">;
  /** Applies changed node and server addresses. */
  useNetwork(config: QuorateConfig): void;
  close(): Promise<void>;
}

export interface FallbackRoutesOptions {
  readonly config: QuorateConfig;
  readonly log: Logger;
  readonly clock: Clock;
  /** The normal bus connection. */
  readonly bus: Bus;
  /** Subscribes to this node's subjects on the given connection. */
  readonly listen: (bus: Bus) => void;
  readonly connectBus?: typeof connectServiceBus;
}

interface FallbackRoute {
  readonly bus: Promise<Bus | null>;
  /** Null until the connection is established. */
  ready: Bus | null;
  neededAtMs: number;
  /** The number of requests that await their answer on this route. */
  pending: number;
  isDraining: boolean;
}

const NATS_LINK = "nats";
/**
 * A fallback route takes no more requests after the normal route has worked for this long. It is
 * closed once its requests are answered.
 */
const KEPT_MS = 10_000;

/**
 * Returns the nodes whose heartbeats arrive on another link, but that are unreachable over the NATS
 * bus.
 */
export function unroutedNodes({ peers }: MembershipReport): readonly NodeName[] {
  return peers
    .filter(({ state }) => state === "alive")
    .filter(({ links }) => links.some(({ link, up }) => link === NATS_LINK && !up))
    .map(({ node }) => node);
}

export function createFallbackRoutes(options: FallbackRoutesOptions): FallbackRoutes {
  const { log, clock, bus, listen, connectBus = connectServiceBus } = options;
  let { config } = options;
  const fallbackRoutes = new Map<NodeName, FallbackRoute>();

  function open(node: NodeName, server: string): FallbackRoute {
    log.warn(
      { node, server },
      "node is alive but unreachable over the bus; connecting to its nats-server directly",
    );
    const route: FallbackRoute = {
      bus: connect(server),
      ready: null,
      neededAtMs: clock.nowMs(),
      pending: 0,
      isDraining: false,
    };
    void route.bus.then((made) => {
      route.ready = made;
      if (made !== null) listen(made);
    });
    return route;
  }

  async function connect(server: string): Promise<Bus | null> {
    try {
      const nats = { ...config.nats, servers: [server] };
      return await connectBus({
        service: "policy-engine",
        config: { ...config, nats },
        log,
      });
    } catch (error) {
      log.warn({ server, error }, "cannot open a fallback route"); // e.g. no password file
      return null;
    }
  }

  return {
    onReport(report) {
      const nowMs = clock.nowMs();
      for (const node of unroutedNodes(report)) {
        const server = serverOf(config, node);
        const known = fallbackRoutes.get(node);
        if (known !== undefined) known.neededAtMs = nowMs;
        else if (server !== null) fallbackRoutes.set(node, open(node, server));
      }
      for (const [node, route] of fallbackRoutes) {
        route.isDraining = nowMs - route.neededAtMs >= KEPT_MS;
        if (!route.isDraining || route.pending > 0) continue;
        fallbackRoutes.delete(node);
        void closeRoute(route);
      }
    },
    busTo(node) {
      const route = fallbackRoutes.get(node);
      const way = route?.ready;
      if (route === undefined || route.isDraining || way?.connected() !== true) return bus;
      return {
        request(subject, payload, timeoutMs) {
          route.pending += 1;
          return way.request(subject, payload, timeoutMs).finally(() => (route.pending -= 1));
        },
      };
    },
    useNetwork(changed) {
      config = changed;
      for (const [node, route] of fallbackRoutes) {
        const server = serverOf(config, node);
        if (server !== null) void route.bus.then((made) => made?.useServers([server]));
      }
    },
    async close() {
      await Promise.all([...fallbackRoutes.values()].map(closeRoute));
      fallbackRoutes.clear();
    },
  };
}

async function closeRoute({ bus }: FallbackRoute): Promise<void> {
  await (await bus)?.close();
}

/**
 * Returns the URL of the node's nats-server, or null if no configured server URL has the node's
 * address or name.
 */
export function serverOf({ nats, nodes }: QuorateConfig, node: NodeName): string | null {
  const place = nodes.find(({ name }) => name === node);
  if (place === undefined) return null;
  const hosts = [place.address, place.name, `[${place.address}]`];
  return nats.servers.find((server) => hosts.includes(new URL(server).hostname)) ?? null;
}
