/**
 * The bus between services: core NATS, at most once. A client uses the first server of its list
 * that works, and at its start waits a moment for the first of all. When that is lost the next one
 * takes over in about 100 ms; when the first is back, and joined to the others again, the client
 * moves home. At the moment of a move a message may be lost or, rarely, seen twice. Nothing is
 * stored: what is published while no server is reachable is dropped and counted.
 */
import { setTimeout as sleep } from "node:timers/promises";
import {
  type Msg,
  type NatsConnection,
  type Subscription,
  createInbox,
  errors,
} from "@nats-io/transport-node";
import { QuorateError, assert, reasonOf } from "@quorate/core";
import { deferred } from "../deferred.ts";
import type { Logger } from "../logger.ts";
import { type Link, type LinkOptions, inboxPrefix, openFirst, openLink } from "./bus-link.ts";
import {
  KeptAnswers,
  type Piece,
  PieceJoiner,
  cutIntoPieces,
  decodePiece,
  fetchPieces,
} from "./bus-pieces.ts";

export interface BusContext {
  readonly subject: string;
  /** Answers a request; null when the message was not one. */
  readonly reply: ((payload: Uint8Array) => void) | null;
}

export type BusHandler = (payload: Uint8Array, context: BusContext) => void;

export interface BusStatus {
  readonly connected: boolean;
  readonly server: string | null;
  /** It is the first of the list, which is this node's own. */
  readonly isOwn: boolean;
}

export interface Bus {
  /**
   * Never throws for the state of the connection. Over 1 MiB a payload travels in pieces; 9 MiB is
   * the most.
   */
  publish(subject: string, payload: Uint8Array): void;
  /**
   * Made now or when a server is reachable, and made again after each move. An error thrown by
   * `handler` is logged.
   */
  subscribe(subject: string, handler: BusHandler): { unsubscribe(): void };
  /**
   * Rejects with QUORATE_TIMEOUT, or QUORATE_DISCONNECTED: no server, nobody listens, or the
   * connection broke (outcome unknown). An answer over 1 MiB comes in pieces, each within
   * `timeoutMs`.
   */
  request(subject: string, payload: Uint8Array, timeoutMs: number): Promise<Uint8Array>;
  connected(): boolean;
  /**
   * Another list, as in `BusOptions`. A server that is not on it any more is left once another one
   * has taken its place; no request is lost over it.
   */
  useServers(servers: readonly string[]): void;
  /** Called at each change from now on. */
  onStatus(handler: (status: BusStatus) => void): void;
  /** Messages dropped since the start because no server took them. */
  dropped(): number;
  /**
   * Resolves when the server has everything published so far. Rejects with QUORATE_DISCONNECTED or
   * QUORATE_TIMEOUT.
   */
  flush(): Promise<void>;
  /** Delivers what is under way, for at most two seconds, then closes. */
  close(): Promise<void>;
}

export interface BusOptions extends LinkOptions {
  /** In order of preference; the first is the local one. */
  readonly servers: readonly string[];
  readonly log: Logger;
}

/** What a server takes as one message. */
const BUS_PAYLOAD_BYTES_MAX = 1_048_576;
/**
 * More than this without an answer of the server means that it does not read; further messages are
 * dropped.
 */
const UNCONFIRMED_BYTES_MAX = 32 * 1_048_576;
const RETRY_MS = 100;
/** At the start no other server is used for so long. */
const HOME_FIRST_MS = 1_500;
const HOME_CHECK_MS = 2_000;
const HOME_PROBE_MS = 5_000;
/** After the first echo from home, time for the interest of every route to arrive. */
const HOME_SETTLE_MS = 300;
const RETIRE_MS = 5_000;
/** What was published before a move may still arrive on the connection that was left. */
const LATE_MS = 300;
const CLOSE_MS = 2_000;
const REPEATED_WARNING_MS = 30_000;

interface BusSubscription {
  readonly subject: string;
  readonly handler: BusHandler;
  readonly made: Map<Link, Subscription>;
  readonly joiner: PieceJoiner;
  /**
   * Where requests that were delivered during a move are to be answered: each arrives on both
   * connections.
   */
  readonly seen: Set<string>;
}

const buses = new WeakMap<Bus, NatsBus>();

/** Returns at once; the connection is made and kept in the background, for ever. */
export function connectBus(options: BusOptions): Promise<Bus> {
  assert(options.servers.length > 0, "a bus needs servers");
  const bus = new NatsBus(options);
  buses.set(bus, bus);
  bus.start();
  return Promise.resolve(bus);
}

/** The connection that the bus uses now; for jet-stream.ts only. */
export function connectionOf(bus: Bus): NatsConnection | null {
  return buses.get(bus)?.connection() ?? null;
}

class NatsBus implements Bus {
  #servers: readonly string[];
  readonly #linkOptions: LinkOptions;
  readonly #log: Logger;
  readonly #subscriptions = new Set<BusSubscription>();
  readonly #statusHandlers: ((status: BusStatus) => void)[] = [];
  readonly #answers = new KeptAnswers();
  readonly #stop = new AbortController();
  #active: Link | null = null;
  /** Left a moment ago: requests still arrive there. */
  readonly #retiring = new Set<Link>();
  #connecting = false;
  #hasBegun = false;
  #moving = false;
  #dropped = 0;
  #warnedAt = -REPEATED_WARNING_MS;
  #homeTimer: NodeJS.Timeout | null = null;

  constructor(options: BusOptions) {
    this.#servers = options.servers;
    this.#log = options.log;
    const { servers: _servers, log: _log, ...linkOptions } = options;
    this.#linkOptions = linkOptions;
  }

  start(): void {
    void this.#connect();
    this.#homeTimer = setInterval(() => void this.#move(), HOME_CHECK_MS).unref();
  }

  useServers(servers: readonly string[]): void {
    assert(servers.length > 0, "a bus needs servers");
    const link = this.#active;
    const wasHome = link !== null && this.#isHome(link);
    this.#servers = servers;
    if (link !== null && this.#isHome(link) !== wasHome) this.#report();
    void this.#move();
  }

  connection(): NatsConnection | null {
    return this.#active?.connection ?? null;
  }

  publish(subject: string, payload: Uint8Array): void {
    const link = this.#active;
    const messages =
      payload.byteLength > BUS_PAYLOAD_BYTES_MAX ? cutIntoPieces(payload) : [payload];
    for (const message of messages) this.#send(link, subject, message);
  }

  subscribe(subject: string, handler: BusHandler): { unsubscribe(): void } {
    const subscription: BusSubscription = {
      subject,
      handler,
      made: new Map(),
      joiner: new PieceJoiner(),
      seen: new Set(),
    };
    this.#subscriptions.add(subscription);
    if (this.#active !== null) this.#make(subscription, this.#active);
    return {
      unsubscribe: () => {
        this.#subscriptions.delete(subscription);
        for (const [link, made] of subscription.made)
          if (!link.connection.isClosed()) made.unsubscribe();
        subscription.made.clear();
      },
    };
  }

  async request(subject: string, payload: Uint8Array, timeoutMs: number): Promise<Uint8Array> {
    const answer = await this.#ask(subject, payload, timeoutMs);
    const first = decodePiece(answer);
    if (first === null) return answer;
    const whole = await fetchPieces(first, (ask) => this.#ask(subject, ask, timeoutMs));
    if (whole === null)
      throw new QuorateError(
        "QUORATE_DISCONNECTED",
        `request on ${subject}: the rest of a large answer is gone`,
      );
    return whole;
  }

  async #ask(subject: string, payload: Uint8Array, timeoutMs: number): Promise<Uint8Array> {
    const link = this.#active;
    if (link === null)
      throw new QuorateError(
        "QUORATE_DISCONNECTED",
        `request on ${subject}: no server is reachable`,
      );
    link.pendingRequests += 1;
    try {
      return (await link.connection.request(subject, payload, { timeout: Math.max(1, timeoutMs) }))
        .data;
    } catch (cause) {
      if (cause instanceof errors.TimeoutError)
        throw new QuorateError(
          "QUORATE_TIMEOUT",
          `request on ${subject}: no answer within ${timeoutMs} ms`,
          { cause },
        );
      const reason = cause instanceof errors.NoRespondersError ? "nobody listens" : reasonOf(cause);
      throw new QuorateError("QUORATE_DISCONNECTED", `request on ${subject}: ${reason}`, { cause });
    } finally {
      link.pendingRequests -= 1;
    }
  }

  connected(): boolean {
    return this.#active !== null;
  }

  onStatus(handler: (status: BusStatus) => void): void {
    this.#statusHandlers.push(handler);
  }

  dropped(): number {
    return this.#dropped;
  }

  async flush(): Promise<void> {
    const link = this.#active;
    if (link === null)
      throw new QuorateError("QUORATE_DISCONNECTED", "flush: no server is reachable");
    const outcome = await Promise.race([
      link.connection.flush().then(() => "flushed" as const),
      link.lost.then(() => "lost" as const),
      sleep(CLOSE_MS, "late" as const, { ref: false }),
    ]);
    if (outcome === "lost")
      throw new QuorateError("QUORATE_DISCONNECTED", "flush: the connection broke");
    if (outcome === "late")
      throw new QuorateError("QUORATE_TIMEOUT", `flush: no answer within ${CLOSE_MS} ms`);
  }

  async close(): Promise<void> {
    if (this.#stop.signal.aborted) return;
    this.#stop.abort();
    if (this.#homeTimer !== null) clearInterval(this.#homeTimer);
    const link = this.#active;
    if (link === null) return;
    await Promise.race([
      link.connection.drain().catch(() => undefined),
      sleep(CLOSE_MS, undefined, { ref: false }),
    ]);
    this.#active = null;
    void link.connection.close();
  }

  /** Tries all servers again and again until one accepts. */
  async #connect(): Promise<void> {
    if (this.#connecting) return;
    this.#connecting = true;
    try {
      while (this.#active === null && !this.#stop.signal.aborted) {
        try {
          const link =
            (await this.#beginAtHome()) ?? (await openFirst(this.#servers, this.#linkOptions));
          if (this.#stop.signal.aborted || this.#active !== null) void link.connection.close();
          else this.#use(link);
        } catch (error) {
          this.#warnNoServer(error);
          await sleep(RETRY_MS, undefined, { signal: this.#stop.signal }).catch(() => undefined);
        }
      }
    } finally {
      this.#connecting = false;
    }
  }

  /**
   * Once, at the start: the local server may still be starting, or be slow on a busy machine. Where
   * no route holds, the services of a node that began on different servers would never meet.
   */
  async #beginAtHome(): Promise<Link | null> {
    const [home, ...others] = this.#servers;
    if (this.#hasBegun || home === undefined || others.length === 0) return null;
    this.#hasBegun = true;
    const until = performance.now() + HOME_FIRST_MS;
    while (performance.now() < until && !this.#stop.signal.aborted) {
      const link = await openLink(home, 0, this.#linkOptions).catch(() => null);
      if (link !== null) return link;
      await sleep(RETRY_MS, undefined, { signal: this.#stop.signal }).catch(() => undefined);
    }
    return null;
  }

  #use(link: Link): void {
    for (const subscription of this.#subscriptions)
      if (!subscription.made.has(link)) this.#make(subscription, link);
    this.#active = link;
    this.#warnedAt = -REPEATED_WARNING_MS;
    this.#log.info({ server: link.server, local: this.#isHome(link) }, "bus connected");
    this.#report();
    void link.lost.then((reason) => this.#onLost(link, reason));
  }

  #onLost(link: Link, reason: string): void {
    for (const subscription of this.#subscriptions) subscription.made.delete(link);
    if (link !== this.#active) return;
    this.#active = null;
    if (this.#stop.signal.aborted) return;
    this.#log.warn({ server: link.server, reason }, "bus connection lost");
    this.#report();
    void this.#connect();
  }

  #isHome({ server }: Link): boolean {
    return server === this.#servers[0];
  }

  /**
   * Goes back to the first server, or leaves one that is not in the list any more, once the new one
   * is known to be joined to the rest: something published there must arrive at the connection in
   * use. A server accepts clients before its routes are up, and would cut us off from the others.
   * In the same way a connection gives way to one with the login that is wanted now.
   */
  async #move(): Promise<void> {
    const away = this.#active;
    if (this.#moving || away === null || (this.#isHome(away) && this.#hasLogin(away))) return;
    const goals = this.#servers.includes(away.server) ? this.#servers.slice(0, 1) : this.#servers;
    this.#moving = true;
    let link: Link | null = null;
    try {
      link = await openFirst(goals, this.#linkOptions);
      if (link.server === away.server && link.user === away.user) return; // it does not know the new login yet
      for (const subscription of this.#subscriptions) this.#make(subscription, link);
      const joined = await this.#joined(link, away);
      if (
        joined &&
        this.#active === away &&
        !link.connection.isClosed() &&
        !this.#stop.signal.aborted
      ) {
        this.#retiring.add(away);
        this.#use(link);
        link = null;
        void this.#retire(away);
      }
    } catch (error) {
      this.#log.debug({ servers: goals, reason: reasonOf(error) }, "no better bus server yet");
    } finally {
      if (link !== null) this.#discard(link);
      this.#moving = false;
      this.#forgetSeen();
    }
  }

  #hasLogin({ user, options }: Link): boolean {
    const wanted = options.logins?.()[0];
    return wanted === undefined || wanted.user === user;
  }

  async #joined(home: Link, away: Link): Promise<boolean> {
    const subject = createInbox(inboxPrefix(away.options.inbox ?? away.options.user));
    const { promise, resolve } = deferred<boolean>();
    const echo = away.connection.subscribe(subject, { callback: () => resolve(true) });
    const publisher = setInterval(() => this.#send(home, subject, new Uint8Array()), 50);
    try {
      const gone = Promise.race([home.lost, away.lost]).then(() => false);
      const joined = await Promise.race([
        promise,
        gone,
        sleep(HOME_PROBE_MS, false, { ref: false }),
      ]);
      if (joined) await sleep(HOME_SETTLE_MS);
      return joined;
    } finally {
      clearInterval(publisher);
      if (!away.connection.isClosed()) echo.unsubscribe();
    }
  }

  /** Leaves a connection whose place was taken; requests on it still get their answers. */
  async #retire(link: Link): Promise<void> {
    const leftAt = performance.now();
    const isNeeded = (): boolean => {
      const forMs = performance.now() - leftAt;
      return forMs < LATE_MS || (link.pendingRequests > 0 && forMs < RETIRE_MS);
    };
    while (isNeeded() && !this.#stop.signal.aborted) await sleep(50, undefined, { ref: false });
    this.#retiring.delete(link);
    this.#discard(link);
    this.#forgetSeen();
  }

  #forgetSeen(): void {
    if (this.#moving || this.#retiring.size > 0) return;
    for (const { seen } of this.#subscriptions) seen.clear();
  }

  #discard(link: Link): void {
    for (const subscription of this.#subscriptions) subscription.made.delete(link);
    void link.connection.close();
  }

  #make(subscription: BusSubscription, link: Link): void {
    const callback = (error: Error | null, message: Msg): void => {
      if (error !== null)
        this.#log.error({ error, subject: subscription.subject }, "bus subscription refused");
      else if (this.#counts(subscription, link, message))
        this.#deliver(subscription, link, message);
    };
    subscription.made.set(link, link.connection.subscribe(subscription.subject, { callback }));
  }

  /**
   * Of what arrives on two connections during a move: a request exactly once, anything else on the
   * one in use.
   */
  #counts({ seen }: BusSubscription, link: Link, { reply = "" }: Msg): boolean {
    const isActive = link === this.#active;
    if (reply === "" || (!this.#moving && this.#retiring.size === 0)) return isActive;
    if ((!isActive && !this.#retiring.has(link)) || seen.has(reply)) return false;
    seen.add(reply);
    return true;
  }

  #deliver(subscription: BusSubscription, link: Link, message: Msg): void {
    const answerTo = message.reply;
    const reply =
      answerTo === undefined || answerTo === ""
        ? null
        : (payload: Uint8Array): void => this.#answer(link, answerTo, payload);
    try {
      const piece = decodePiece(message.data);
      if (piece?.kind === "ask") return this.#answerPiece(piece, reply);
      const payload = piece === null ? message.data : subscription.joiner.add(piece);
      if (payload !== null) subscription.handler(payload, { subject: message.subject, reply });
    } catch (error) {
      this.#log.error({ error, subject: message.subject }, "handler of a bus message failed");
    }
  }

  #answer(link: Link, answerTo: string, payload: Uint8Array): void {
    const large = payload.byteLength > BUS_PAYLOAD_BYTES_MAX;
    const way = link.connection.isClosed() ? this.#active : link; // it may have been left since
    this.#send(way, answerTo, large ? this.#answers.keep(payload, performance.now()) : payload);
  }

  /** What is not kept here may be kept by another listener, who answers. */
  #answerPiece(piece: Piece, reply: BusContext["reply"]): void {
    const found = this.#answers.piece(piece);
    if (found !== null) reply?.(found);
  }

  #send(link: Link | null, subject: string, payload: Uint8Array): void {
    if (
      link === null ||
      link.connection.isClosed() ||
      link.unconfirmedBytes > UNCONFIRMED_BYTES_MAX
    ) {
      this.#dropped += 1;
      return;
    }
    try {
      link.connection.publish(subject, payload);
      link.unconfirmedBytes += payload.byteLength;
    } catch (error) {
      this.#dropped += 1;
      this.#log.warn({ error, subject }, "bus message dropped");
    }
  }

  #warnNoServer(error: unknown): void {
    const now = performance.now();
    if (now - this.#warnedAt < REPEATED_WARNING_MS) return;
    this.#warnedAt = now;
    this.#log.warn({ reason: reasonOf(error) }, "no bus server is reachable; retrying");
  }

  #report(): void {
    const link = this.#active;
    const isOwn = link !== null && this.#isHome(link);
    const status = { connected: link !== null, server: link?.server ?? null, isOwn };
    for (const handler of this.#statusHandlers) {
      try {
        handler(status);
      } catch (error) {
        this.#log.error({ error }, "handler of a bus status failed");
      }
    }
  }
}
