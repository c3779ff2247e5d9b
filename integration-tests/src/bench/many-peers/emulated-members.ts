/**
 * Emulates, in one process, the membership services of all nodes except the one real node. Each
 * emulated node sends signed heartbeats on every link, as a healthy node would. When an emulated
 * node is switched off, the other emulated nodes report it as suspect after the dead time. They
 * follow the real node into idle mode, in which it is the first node of the ring.
 */
import type { NodeName, SessionId } from "@quorate/core";
import type { Beat, LinkName } from "@quorate/membership";
import { type Bus, type PacketSeal, type UdpSocket, openUdp } from "@quorate/runtime";
import { decodeHeartbeat, encodeHeartbeat } from "@quorate/wire";
import { HEARTBEAT_PORT, type TestNode } from "../../testbed/cluster-addresses-and-paths.ts";

export interface MembersOptions {
  readonly cluster: string;
  readonly real: TestNode;
  readonly peers: readonly TestNode[];
  readonly seal: PacketSeal;
  readonly bus: Bus;
  /** The NATS subject for heartbeats. */
  readonly subject: string;
}

const UDP: LinkName = "udp:lan";
const NATS: LinkName = "nats";
/** The membership service's defaults. */
const HEARTBEAT_MS = 100;
const DEAD_MS = 600;
const ALARM_MS = 200;
/** In idle mode, the nodes take turns in sending on all links, at this interval. */
const TURN_MS = 1_000;
/** Heartbeats are staggered over this many slots per interval. */
const PHASES = 10;
/**
 * The progress report in a healthy node's heartbeat: how long ago its services were last active.
 */
const PROGRESS = { policyEngineAgeMs: 200, executorAgeMs: 200 };

export class EmulatedMembers {
  readonly #options: MembersOptions;
  readonly #sockets = new Map<NodeName, UdpSocket>();
  readonly #offAtMs = new Map<NodeName, number>();
  /** The real node's session id, or null until the real node's first heartbeat arrives. */
  #session: SessionId | null = null;
  #isRealIdle = false;
  #fullHeartbeats = 0;
  #sequence = 0;
  #lastTurn = 0;
  #heartbeatTimer: NodeJS.Timeout | undefined;

  constructor(options: MembersOptions) {
    this.#options = options;
  }

  async start(): Promise<void> {
    const { peers } = this.#options;
    for (const { name, address } of peers) {
      const socket = await openUdp({ bind: `${address}:${HEARTBEAT_PORT}` });
      // Every emulated node receives the same heartbeats, so reading one socket is enough
      socket.onMessage(name === peers[0]!.name ? (packet) => this.#receive(packet) : () => {});
      this.#sockets.set(name, socket);
    }
    this.#heartbeatTimer = setInterval(() => {
      this.#sequence += 1;
      if (this.isIdle) return this.#tickInIdleMode();
      for (const [at, { name }] of peers.entries()) {
        if ((at + this.#sequence) % PHASES === 0 && !this.#offAtMs.has(name))
          this.#sendHeartbeat(name);
      }
    }, HEARTBEAT_MS / PHASES);
  }

  get isIdle(): boolean {
    const isNoticed = (offAtMs: number): boolean => performance.now() - offAtMs >= ALARM_MS;
    return this.#isRealIdle && ![...this.#offAtMs.values()].some(isNoticed);
  }

  /** The number of heartbeats that the real node has sent outside idle mode. */
  get fullHeartbeats(): number {
    return this.#fullHeartbeats;
  }

  #tickInIdleMode(): void {
    if (this.#sequence % PHASES !== 0 || this.#offAtMs.size > 0) return;
    const { peers, real, seal } = this.#options;
    const names = peers.map(({ name }) => name).toSorted();
    const turn = this.#takeTurn(names);
    if (turn !== undefined) this.#sendHeartbeat(turn, [UDP, NATS]);
    const predecessor = names.at(-1)!;
    if (turn === predecessor) return;
    const short = { echoes: { [real.name]: this.#session! }, hears: [], mode: "ring" } as const;
    const packet = seal.seal(
      encodeHeartbeat({ ...this.#contentOf(predecessor), ...short, link: UDP }),
    );
    this.#sockets.get(predecessor)!.send(packet, real.address, HEARTBEAT_PORT);
  }

  /**
   * Returns the node whose turn has begun, if any. Turns follow the clock, as on real nodes:
   * setInterval drifts, and a round that is one turn late looks like a broken path.
   */
  #takeTurn(names: readonly NodeName[]): NodeName | undefined {
    const turn = Math.floor(performance.now() / TURN_MS);
    if (turn === this.#lastTurn) return undefined;
    this.#lastTurn = turn;
    return names[turn % (names.length + 1)];
  }

  get #round(): number {
    return Math.floor(this.#sequence / PHASES);
  }

  /** Simulates a power loss. */
  switchOff(node: NodeName): void {
    this.#offAtMs.set(node, performance.now());
  }

  /**
   * Simulates a boot. The first heartbeat goes over NATS, because otherwise the real node would
   * open a fallback route to the emulated node's nats-server.
   */
  switchOn(node: NodeName): void {
    this.#sendHeartbeat(node, [NATS]);
    setTimeout(() => this.#offAtMs.delete(node), HEARTBEAT_MS);
  }

  async stop(): Promise<void> {
    clearInterval(this.#heartbeatTimer);
    await Promise.all([...this.#sockets.values()].map((socket) => socket.close()));
  }

  #receive(packet: Uint8Array): void {
    const body = this.#options.seal.open(packet);
    if (body === null) return;
    const { from, session, mode } = decodeHeartbeat(body);
    if (from !== this.#options.real.name) return;
    this.#session = session;
    this.#isRealIdle = mode === "idle" || mode === "ring";
    if (!this.#isRealIdle) this.#fullHeartbeats += 1;
  }

  /**
   * Sends a heartbeat from `node`. By default every heartbeat goes over UDP, and every second
   * heartbeat also goes over NATS.
   */
  #sendHeartbeat(
    node: NodeName,
    links: readonly LinkName[] = this.#round % 2 === 0 ? [UDP, NATS] : [UDP],
  ) {
    const { real, seal, bus, subject } = this.#options;
    const content = this.#contentOf(node);
    for (const link of links) {
      const linkSequence = Math.ceil((this.#round + 1) / (link === NATS ? 2 : 1));
      const packet = seal.seal(encodeHeartbeat({ ...content, link, linkSequence }));
      if (link === NATS) bus.publish(subject, packet);
      else this.#sockets.get(node)!.send(packet, real.address, HEARTBEAT_PORT);
    }
  }

  #contentOf(node: NodeName): Omit<Beat, "link"> {
    const { peers, cluster, real } = this.#options;
    const others = peers.map(({ name }) => name).filter((name) => name !== node);
    const suspects = others.filter((name) => this.#isSuspected(name)).toSorted();
    const sessions = others.map((name) => [name, sessionOf(name)] as const);
    const ofReal = this.#session === null ? [] : [[real.name, this.#session] as const];
    const peerNames = [...sessions, ...ofReal].map(([name]) => name).toSorted();
    return {
      clusterId: cluster,
      from: node,
      bootId: bootIdOf(node),
      session: sessionOf(node),
      sequence: this.#round,
      echoes: Object.fromEntries([...sessions, ...ofReal]),
      hears: peerNames.filter((name) => !suspects.includes(name)),
      suspects,
      suspectedLives: Object.fromEntries(suspects.map((name) => [name, bootIdOf(name)])),
      progress: PROGRESS,
      state: "up",
      mode: this.#offAtMs.size > 0 ? "alarm" : "ready",
    };
  }

  #isSuspected(node: NodeName): boolean {
    const offAtMs = this.#offAtMs.get(node);
    return offAtMs !== undefined && performance.now() - offAtMs >= DEAD_MS;
  }
}

export function bootIdOf(node: NodeName): string {
  return `boot-${node}`;
}

/** Returns a session id of realistic length. */
export function sessionOf(node: NodeName): SessionId {
  return node.padEnd(16, "-");
}
