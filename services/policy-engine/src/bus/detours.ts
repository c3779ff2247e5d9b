/**
 * Fallback routes for a broken route between two nats-servers.
 *
 * After a switch restarts, a dead route can look alive to both servers for up to 30 s, and no third
 * server forwards messages between them. The two nodes still exchange heartbeats on another link,
 * but cannot run Raft. So each node also connects directly to the other's nats-server, subscribes
 * there, and sends its requests there.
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
  /** Returns the connection to use for requests to the given node. */
  busTo(node: NodeName): Pick<Bus, "request">;
  /** Applies changed node and server addresses. */
  useNetwork(config: QuorateConfig): void;
  close(): Promise<void>;
}

export interface DetoursOptions {
  readonly config: QuorateConfig;
  readonly log: Logger;
  readonly clock: Clock;
  /** The normal bus connection. */
  readonly bus: Bus;
  /** Subscribes to this node's subjects on the given connection. */
  readonly listen: (bus: Bus) => void;
}

interface Detour {
  readonly bus: Promise<Bus | null>;
  /** Null until the connection is established. */
  ready: Bus | null;
  neededAtMs: number;
}

const NATS_LINK = "nats";
/** A fallback route is closed after the normal route has worked for this long. */
const KEPT_MS = 10_000;

/** Returns the nodes that are alive on another link but unreachable over the bus. */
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
      "node is alive but unreachable over the bus; connecting to its nats-server directly",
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
      log.warn({ server, error }, "cannot open a fallback route"); // e.g. no password file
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

/** Returns the URL of the node's nats-server, or null if none has the node's address or name. */
export function serverOf({ nats, nodes }: QuorateConfig, node: NodeName): string | null {
  const place = nodes.find(({ name }) => name === node);
  if (place === undefined) return null;
  const hosts = [place.address, place.name, `[${place.address}]`];
  return nats.servers.find((server) => hosts.includes(new URL(server).hostname)) ?? null;
}
