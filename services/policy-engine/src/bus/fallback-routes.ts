/**
 * Fallback routes for a broken route between two nats-servers.
 *
 * After a network switch restarts, a dead route can look alive to both servers for up to 30 s, and
 * no third server forwards messages between them. The two nodes still exchange heartbeats on
 * another link, but cannot run Raft. So each of the two nodes also connects directly to the other
 * node's nats-server, and subscribes and sends its requests there.
 *
 * The servers' routes use only the nodes' main addresses, so nothing else would test the bus on a
 * further link. There, a fallback route to every running peer stays connected, on standby. The one
 * to the main address exists only while it is needed.
 */
import type { NodeName } from "@quorate/core";
import { MISSING_INTERVALS, type MembershipReport, type PeerReport } from "@quorate/membership";
import type { Bus, Clock, QuorateConfig } from "@quorate/runtime";
import { FallbackRoute, type FallbackRouteOptions } from "./fallback-route.ts";
import { type RouteTarget, routeTargets } from "./route-targets.ts";

export interface FallbackRoutes {
  onReport(report: MembershipReport): void;
  /** Returns the connection to use for requests to the given node. */
  busTo(node: NodeName): Pick<Bus, "request">;
  /** Publishes on the normal connection and on every active route, so copies may arrive. */
  broadcast(subject: string, payload: Uint8Array): void;
  /** Returns the routes on further links that are not connected, as of their last pings. */
  unconnected(): readonly RouteTarget[];
  /** Tests those routes now, which takes up to 5 s, and returns the unconnected ones. */
  test(): Promise<readonly RouteTarget[]>;
  /** Applies changed node and server addresses. */
  useNetwork(config: QuorateConfig): void;
  close(): Promise<void>;
}

export interface FallbackRoutesOptions extends FallbackRouteOptions {
  readonly config: QuorateConfig;
  readonly clock: Pick<Clock, "nowMs">;
  /** The normal bus connection. */
  readonly bus: Pick<Bus, "publish" | "request">;
}

const NATS_LINK = "nats";
/** A fallback route stays active until the normal route has worked for this long. */
const KEPT_MS = 10_000;
/**
 * The bus counts as cut once it lags behind another link by this time and by this many heartbeats.
 * The time exceeds a usual stall of this node, and is well below a watchdog's lease.
 */
const LAG_MAX = { ms: 3_000, beats: 6 };
/** The routes on standby take turns, so that their cost does not grow with the cluster. */
const STANDBY_PING_MS = 2_500;

export function createFallbackRoutes(options: FallbackRoutesOptions): FallbackRoutes {
  return new Routes(options);
}

/**
 * Returns the nodes whose heartbeats arrive on another link, but that are unreachable over the NATS
 * bus. `LAG_MAX` applies if the dead time is longer, because Raft and the leases cannot wait.
 *
 * Heartbeats that go missing only on the link of the servers' routes count at once, as that is no
 * sign of a busy bus. Waiting for the dead time would often cost an election.
 */
export function unroutedNodes(
  { peers, isIdle }: MembershipReport,
  beatIntervalMs: number,
  isMainLink: (node: NodeName, link: string) => boolean = () => false,
): readonly NodeName[] {
  // In idle mode, `silentMs` keeps the value that it had when the mode began
  const lagMs = isIdle === true ? Infinity : Math.max(LAG_MAX.ms, LAG_MAX.beats * beatIntervalMs);
  const missingMs = isIdle === true ? Infinity : MISSING_INTERVALS * beatIntervalMs;
  const isUnrouted = ({ node, links }: PeerReport): boolean => {
    const nats = links.find(({ link }) => link === NATS_LINK);
    if (nats === undefined) return false;
    const freshestMs = Math.min(...links.map(({ silentMs }) => silentMs ?? Infinity));
    if (!nats.up || (nats.silentMs ?? 0) - freshestMs > lagMs) return true;
    const direct = links.filter(({ link, up }) => up && link !== NATS_LINK);
    const directMs = Math.min(...direct.map(({ silentMs }) => silentMs ?? Infinity));
    return direct.some(
      ({ link, silentMs }) => (silentMs ?? 0) - directMs >= missingMs && isMainLink(node, link),
    );
  };
  return peers.filter((peer) => peer.state === "alive" && isUnrouted(peer)).map(({ node }) => node);
}

class Routes implements FallbackRoutes {
  readonly #options: FallbackRoutesOptions;
  #config: QuorateConfig;
  /** Each peer's targets in the current configuration, in order of preference. */
  readonly #targets = new Map<NodeName, readonly RouteTarget[]>();
  /** By `keyOf` their targets. */
  readonly #routes = new Map<string, FallbackRoute>();
  /** Routes that are closed once their requests are answered. */
  readonly #retired = new Set<FallbackRoute>();
  readonly #neededAtMs = new Map<NodeName, number>();
  #peers: readonly PeerReport[] = [];
  #unrouted: readonly NodeName[] = [];
  #pingedAtMs = -Infinity;
  /** Starts at random, so that the nodes do not all test the same peer at once. */
  #turn = Math.floor(Math.random() * 1_000);
  #isClosed = false;

  constructor(options: FallbackRoutesOptions) {
    this.#options = options;
    this.#config = options.config;
  }

  onReport(report: MembershipReport): void {
    const { clock, log } = this.#options;
    const nowMs = clock.nowMs();
    this.#peers = report.peers;
    this.#unrouted = unroutedNodes(report, this.#config.membership.beatIntervalMs, (node, link) =>
      this.#targetsOf(node).every((target) => target.link !== link),
    );
    for (const node of this.#unrouted) {
      if (!this.#neededAtMs.has(node) && this.#targetsOf(node).length > 0)
        log.warn({ node }, "node is alive but unreachable over the bus; using its nats-server");
      this.#neededAtMs.set(node, nowMs);
    }
    for (const [node, atMs] of this.#neededAtMs)
      if (nowMs - atMs >= KEPT_MS) this.#neededAtMs.delete(node);
    this.#reconcile();
    this.#ping(nowMs);
  }

  busTo(node: NodeName): Pick<Bus, "request"> {
    if (!this.#neededAtMs.has(node)) return this.#options.bus;
    const usable = this.#targetsOf(node)
      .flatMap((target) => this.#routes.get(keyOf(target)) ?? [])
      .filter(({ isUsable }) => isUsable);
    // Heartbeats reveal a dead link sooner than a ping does
    const links = this.#peers.find((peer) => peer.node === node)?.links ?? [];
    const heard = usable.find(({ target }) =>
      links.every(({ link, up }) => up || link !== target.link),
    );
    return heard ?? (this.#unrouted.includes(node) ? usable[0] : null) ?? this.#options.bus;
  }

  broadcast(subject: string, payload: Uint8Array): void {
    this.#options.bus.publish(subject, payload);
    for (const route of this.#routes.values()) if (route.isActive) route.publish(subject, payload);
  }

  unconnected(): readonly RouteTarget[] {
    return this.#standing.filter(({ isConnected }) => !isConnected).map(({ target }) => target);
  }

  async test(): Promise<readonly RouteTarget[]> {
    await Promise.all(this.#standing.map((route) => route.test()));
    return this.unconnected();
  }

  useNetwork(config: QuorateConfig): void {
    this.#config = config;
    this.#targets.clear();
    this.#reconcile();
  }

  async close(): Promise<void> {
    this.#isClosed = true;
    const all = [...this.#routes.values(), ...this.#retired];
    this.#routes.clear();
    this.#retired.clear();
    await Promise.all(all.map((route) => route.close()));
  }

  get #standing(): readonly FallbackRoute[] {
    return [...this.#routes.values()].filter(({ target }) => target.link !== null);
  }

  #targetsOf(node: NodeName): readonly RouteTarget[] {
    return this.#targets.getOrInsertComputed(node, () => routeTargets(this.#config, node));
  }

  /** Opens, activates and retires routes. */
  #reconcile(): void {
    if (this.#isClosed) return;
    const unwanted = new Set(this.#routes.values());
    for (const { node, state } of this.#peers) {
      const isNeeded = this.#neededAtMs.has(node);
      if (!isNeeded && state !== "alive" && state !== "leaving") continue;
      for (const target of this.#targetsOf(node)) {
        if (!isNeeded && target.link === null) continue;
        const route = this.#routeTo(target, isNeeded);
        route.setActive(isNeeded);
        unwanted.delete(route);
      }
    }
    for (const route of unwanted) {
      this.#routes.delete(keyOf(route.target));
      route.setActive(false);
      this.#retired.add(route);
    }
    for (const route of this.#retired) {
      if (route.hasPendingRequests) continue;
      this.#retired.delete(route);
      void route.close();
    }
  }

  #routeTo(target: RouteTarget, isActive: boolean): FallbackRoute {
    const open = (): FallbackRoute => new FallbackRoute(target, isActive, this.#options);
    return this.#routes.getOrInsertComputed(keyOf(target), open);
  }

  /** Pings on the arrival of a report, which has woken this thread anyway. */
  #ping(nowMs: number): void {
    for (const route of this.#routes.values()) if (route.isActive) void route.ping();
    if (nowMs - this.#pingedAtMs < STANDBY_PING_MS) return;
    this.#pingedAtMs = nowMs;
    const waiting = this.#standing.filter(({ isActive, isConnected }) => !isActive && isConnected);
    this.#turn += 1;
    void waiting[this.#turn % waiting.length]?.ping();
  }
}

/** The URL is not enough, because quorate.yaml may give two nodes the same address on a link. */
function keyOf({ node, link, url }: RouteTarget): string {
  return `${node} ${link ?? ""} ${url}`;
}
