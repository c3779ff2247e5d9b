/** The `NetworkPorts` of a simulated node: it reads its cards, and probes routers and peers. */
import type { NodeName, Timers } from "@quorate/core";
import {
  type NetworkPorts,
  type NetworkReading,
  type NetworkRequest,
  PROBE_INTERVAL_MS,
  SILENCE_MS,
} from "@quorate/policy-engine";
import type { Environment } from "../environment.ts";
import type { Machine } from "../machine.ts";
import { type Segment, ownAddress } from "../world/segments.ts";

interface WatchParts {
  readonly node: Machine;
  readonly world: Environment;
  readonly timers: Timers;
}

type OnReadings = Parameters<NetworkPorts["watch"]>[1];

/** Times are those of the node's clock. */
interface Watched {
  readonly beganAtMs: number;
  probedAtMs: number;
  routerAtMs: number;
  peersAtMs: number;
}

/** Stands for the kernel's reports of a card's changes. */
const POLL_MS = 100;
const NEVER = Number.NEGATIVE_INFINITY;

export class NetworkWatch implements NetworkPorts {
  readonly #parts: WatchParts;
  /** The networks that this process has seen on a card while it watched them. */
  readonly #watched = new Map<Segment, Watched>();
  #cancel: () => void = () => {};

  constructor(parts: WatchParts) {
    this.#parts = parts;
  }

  readonly watch = (request: NetworkRequest, onReadings: OnReadings): void => {
    const { timers, world } = this.#parts;
    this.#cancel();
    if (request.addresses.length === 0) return;
    const segments = world.network.segments.filter((segment) =>
      request.addresses.some(({ ip }) => segment.contains(ip)),
    );
    let reported: string | null = null;
    const poll = (): void => {
      this.#cancel = timers.after(POLL_MS, poll);
      const found = segments.map((segment) => this.#read(segment, request));
      const readings = found.filter((one) => typeof one !== "string");
      const text = JSON.stringify(readings);
      if (found.includes("pending") || text === reported) return;
      reported = text;
      onReadings(readings);
    };
    this.#cancel = timers.after(0, poll);
  };

  readonly announce = (ips: readonly string[]): void => {
    const { node, world } = this.#parts;
    for (const ip of ips) world.workload?.onAnnouncement?.(node.name, ip);
  };

  #read(segment: Segment, request: NetworkRequest): NetworkReading | "pending" | "never-seen" {
    const { node, world, timers } = this.#parts;
    const { plan } = segment;
    const nowMs = timers.nowMs();
    const hasAddress = segment.hasAddress(node.name);
    if (!hasAddress && !this.#watched.has(segment)) return "never-seen";
    const watched = this.#watched.getOrInsertComputed(segment, () => ({
      beganAtMs: nowMs,
      probedAtMs: NEVER,
      routerAtMs: NEVER,
      peersAtMs: NEVER,
    }));
    const peers = world.names.filter((peer) => request.peers.includes(ownAddress(plan, peer)));
    const configured = hasAddress ? "up" : "absent";
    const link = segment.hasCarrier(node.name) ? configured : "no-carrier";
    if (link === "up") this.#probe(segment, watched, peers);
    else Object.assign(watched, { probedAtMs: NEVER, routerAtMs: NEVER, peersAtMs: NEVER });
    const routerState = nowMs - watched.routerAtMs < SILENCE_MS ? "answers" : "silent";
    const peerState = nowMs - watched.peersAtMs < SILENCE_MS ? "answer" : "silent";
    const reading: NetworkReading = {
      network: segment.cidr,
      nic: null,
      card: `eth${plan.number}`,
      ownAddress: ownAddress(plan, node.name),
      link,
      ...(link !== "up" && !hasAddress && { isFlushed: true }),
      // The default route goes with the address
      router: plan.hasRouter === true && hasAddress ? routerState : "none",
      peers: peers.length > 0 ? peerState : "none",
    };
    const isSilent = link === "up" && [reading.router, reading.peers].includes("silent");
    return isSilent && nowMs - watched.beganAtMs < SILENCE_MS ? "pending" : reading;
  }

  #probe(segment: Segment, watched: Watched, peers: readonly NodeName[]): void {
    const { node, world, timers } = this.#parts;
    const nowMs = timers.nowMs();
    if (nowMs - watched.probedAtMs < PROBE_INTERVAL_MS || segment.plan.isMute === true) return;
    watched.probedAtMs = nowMs;
    if (segment.isRouterUp && segment.reachesClient(node.name)) watched.routerAtMs = nowMs;
    if (peers.some((peer) => world.nodes.get(peer)!.powered && segment.joins(node.name, peer)))
      watched.peersAtMs = nowMs;
  }
}
