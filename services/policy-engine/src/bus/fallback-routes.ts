/**
 * Fallback routes for a broken route between two nats-servers.
 *
 * After a network switch restarts, a dead route can look alive to both servers for up to 30 s, and
 * no third server forwards messages between them. The two nodes still exchange heartbeats on
 * another link, but cannot run Raft. So each of the two nodes also connects directly to the other
 * node's nats-server, and subscribes and sends its requests there.
 *
 * The servers' routes use only the nodes' main addresses. A fallback route also tries every other
 * network that the two nodes share, and so outlasts a cut of the main one.
 */
import type { NodeName } from "@quorate/core";
import type { MembershipReport, PeerReport } from "@quorate/membership";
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
  /** Publishes on the normal connection and on every fallback route, so copies may arrive. */
  broadcast(subject: string, payload: Uint8Array): void;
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
 * The bus counts as cut once it lags behind another link by this time and by this many heartbeats.
 * The time exceeds a usual stall of this node, and is well below a watchdog's lease.
 */
const LAG_MAX = { ms: 3_000, beats: 6 };

/**
 * Returns the nodes whose heartbeats arrive on another link, but that are unreachable over the NATS
 * bus. `LAG_MAX` applies if the dead time is longer, because Raft and the leases cannot wait.
 */
export function unroutedNodes(
  { peers, isIdle }: MembershipReport,
  beatIntervalMs: number,
): readonly NodeName[] {
  // In idle mode, `silentMs` keeps the value that it had when the mode began
  const lagMs = isIdle === true ? Infinity : Math.max(LAG_MAX.ms, LAG_MAX.beats * beatIntervalMs);
  const isUnrouted = ({ links }: PeerReport): boolean => {
    const nats = links.find(({ link }) => link === NATS_LINK);
    if (nats === undefined) return false;
    const freshestMs = Math.min(...links.map(({ silentMs }) => silentMs ?? Infinity));
    return !nats.up || (nats.silentMs ?? 0) - freshestMs > lagMs;
  };
  return peers.filter((peer) => peer.state === "alive" && isUnrouted(peer)).map(({ node }) => node);
}

export function createFallbackRoutes(options: FallbackRoutesOptions): FallbackRoutes {
  const { log, clock, bus, listen, connectBus = connectServiceBus } = options;
  let { config } = options;
  const fallbackRoutes = new Map<NodeName, FallbackRoute>();

  function open(node: NodeName, servers: readonly string[]): FallbackRoute {
    log.warn(
      { node, server: servers[0] },
      "node is alive but unreachable over the bus; connecting to its nats-server directly",
    );
    const route: FallbackRoute = {
      bus: connect(servers),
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

  async function connect(servers: readonly string[]): Promise<Bus | null> {
    try {
      const nats = { ...config.nats, servers };
      return await connectBus({
        service: "policy-engine",
        config: { ...config, nats },
        log,
        isOneServer: true,
      });
    } catch (error) {
      // For example, the password file is missing
      log.warn({ server: servers[0], error }, "cannot open a fallback route");
      return null;
    }
  }

  return {
    onReport(report) {
      const nowMs = clock.nowMs();
      for (const node of unroutedNodes(report, config.membership.beatIntervalMs)) {
        const servers = serverUrlsOf(config, node);
        const known = fallbackRoutes.get(node);
        if (known !== undefined) known.neededAtMs = nowMs;
        else if (servers.length > 0) fallbackRoutes.set(node, open(node, servers));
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
    broadcast(subject, payload) {
      bus.publish(subject, payload);
      for (const { ready } of fallbackRoutes.values()) ready?.publish(subject, payload);
    },
    useNetwork(changed) {
      config = changed;
      for (const [node, route] of fallbackRoutes) {
        const servers = serverUrlsOf(config, node);
        if (servers.length > 0) void route.bus.then((made) => made?.useServers(servers));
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
 * Returns the configured URL of the peer's nats-server, followed by its URLs on the other links of
 * this node. Empty if no configured URL has the peer's address or name.
 */
export function serverUrlsOf(config: QuorateConfig, peer: NodeName): readonly string[] {
  const place = config.nodes.find(({ name }) => name === peer);
  if (place === undefined) return [];
  const hosts = [place.address, place.name, `[${place.address}]`];
  const main = config.nats.servers.find((server) => hosts.includes(new URL(server).hostname));
  if (main === undefined) return [];
  const { protocol, port } = new URL(main);
  const others = config.membership.links
    .filter(({ addresses }) => addresses[config.node] !== undefined)
    .flatMap(({ addresses }) => addresses[peer] ?? [])
    .filter((address) => address !== place.address)
    .map((address) => `${protocol}//${address.includes(":") ? `[${address}]` : address}:${port}`);
  // No URL can hold the zone of a link-local address
  return [main, ...new Set(others.filter((url) => URL.canParse(url)))];
}
