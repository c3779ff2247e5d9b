/**
 * The message bus between services: core NATS, with at-most-once delivery. A client uses the first
 * working server in its list, and on startup briefly waits for the first listed ("home") server. If
 * the current server is lost, the client fails over in about 100 ms. It switches back once the home
 * server has reconnected to the other servers. During a switch a message may be lost or, rarely,
 * duplicated. Nothing is buffered: messages published while no server is reachable are dropped and
 * counted.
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
import type { Logger } from "../logger.ts";
import { every } from "../time/timers.ts";
import { type Link, type LinkOptions, inboxPrefix, openFirst, openLink } from "./bus-link.ts";
import {
  LargeReplyCache,
  type Chunk,
  ChunkAssembler,
  splitIntoChunks,
  decodeChunk,
  fetchChunks,
} from "./message-chunks.ts";
import { cappedDelayMs } from "../time/long-timer.ts";

export interface BusContext {
  readonly subject: string;
  /** Sends the reply. Null if the message is not a request. */
  readonly reply: ((payload: Uint8Array) => void) | null;
}

export type BusHandler = (payload: Uint8Array, context: BusContext) => void;

export interface BusStatus {
  readonly connected: boolean;
  readonly server: string | null;
  /** True if the server is this node's own, which is the first in the list. */
  readonly isOwn: boolean;
  /** The server's version, such as "2.10.27". Null while disconnected. */
  readonly version: string | null;
}

export interface Bus {
  /**
   * Publishes a message; does not throw when disconnected. Payloads over 1 MiB are sent in chunks.
   * The maximum payload size is 9 MiB.
   */
  publish(subject: string, payload: Uint8Array): void;
  /** The subscription survives reconnects and server switches. Errors from `handler` are logged. */
  subscribe(subject: string, handler: BusHandler): { unsubscribe(): void };
  /**
   * Sends a request and waits for the reply. Rejects with QUORATE_TIMEOUT, or with
   * QUORATE_DISCONNECTED if there is no server, there is no subscriber, or the connection broke.
   * The request may have been handled anyway. A reply over 1 MiB arrives in chunks, and `timeoutMs`
   * applies to each chunk.
   */
  request(subject: string, payload: Uint8Array, timeoutMs: number): Promise<Uint8Array>;
  connected(): boolean;
  /** True if the server answers now. Otherwise the bus connects again. Takes at most 2 s. */
  ping(): Promise<boolean>;
  /**
   * Replaces the server list. If the current server is not in the new list, the bus keeps using
   * that server until another server is connected, so that no request is lost.
   */
  useServers(servers: readonly string[]): void;
  /** Calls `handler` on every later status change. */
  onStatus(handler: (status: BusStatus) => void): void;
  /** Total number of messages dropped because no server accepted them. */
  dropped(): number;
  /**
   * Resolves when the server has everything published so far. Rejects with QUORATE_DISCONNECTED or
   * QUORATE_TIMEOUT.
   */
  flush(): Promise<void>;
  /** Drains pending messages for at most two seconds, then closes. */
  close(): Promise<void>;
}

export interface BusOptions extends LinkOptions {
  /** The server URLs in order of preference. The first URL is that of this node's own server. */
  readonly servers: readonly string[];
  readonly log: Logger;
}

/** The maximum size of one NATS message. */
const BUS_PAYLOAD_BYTES_MAX = 1_048_576;
/**
 * If more bytes than this are unacknowledged, the server is assumed to have stopped reading, and
 * further messages are dropped.
 */
const UNCONFIRMED_BYTES_MAX = 32 * 1_048_576;
const RETRY_MS = 100;
const STANDBY_RETRY_MS = 2_000;
/** For this long after startup, the bus tries only this node's own ("home") server. */
const HOME_FIRST_MS = 1_500;
const HOME_CHECK_MS = 2_000;
const HOME_PROBE_MS = 5_000;
/**
 * When switching servers, how long to wait for subscriptions to propagate to all servers after the
 * first test message has arrived through the new server.
 */
const HOME_SETTLE_MS = 300;
const RETIRE_MS = 5_000;
/**
 * For this long after a server switch, messages published before the switch may still arrive on the
 * old connection.
 */
const LATE_MS = 300;
const CLOSE_MS = 2_000;
const REPEATED_WARNING_MS = 30_000;

interface BusSubscription {
  readonly subject: string;
  readonly handler: BusHandler;
  readonly made: Map<Link, Subscription>;
  readonly assembler: ChunkAssembler;
  /**
   * The reply subjects of the requests that were delivered during a server switch. They are used to
   * drop duplicates, because the old and the new connection both receive each request.
   */
  readonly seen: Set<string>;
}

const buses = new WeakMap<Bus, NatsBus>();

/**
 * Creates a bus and returns without waiting for a connection. The bus connects in the background,
 * and reconnects indefinitely.
 */
export function connectBus(options: BusOptions): Promise<Bus> {
  assert(options.servers.length > 0, "a bus needs servers");
  const bus = new NatsBus(options);
  buses.set(bus, bus);
  bus.start();
  return Promise.resolve(bus);
}

/** Returns the bus's current connection. For the publishers of events only. */
export function connectionOf(bus: Bus): NatsConnection | null {
  return buses.get(bus)?.connection() ?? null;
}

class NatsBus implements Bus {
  #servers: readonly string[];
  readonly #linkOptions: LinkOptions;
  readonly #log: Logger;
  readonly #subscriptions = new Set<BusSubscription>();
  readonly #statusHandlers: ((status: BusStatus) => void)[] = [];
  readonly #answers = new LargeReplyCache();
  readonly #stop = new AbortController();
  #active: Link | null = null;
  /** Connections that were just replaced, but may still receive requests. */
  readonly #retiring = new Set<Link>();
  #connecting = false;
  #waitsForHome: boolean;
  #moving = false;
  /** The new server may deliver its copy of a request long after the old connection is closed. */
  #keepSeenUntil = 0;
  #dropped = 0;
  #warnedAt = -REPEATED_WARNING_MS;
  #stopHomeChecks = (): void => {};

  constructor(options: BusOptions) {
    this.#servers = options.servers;
    this.#log = options.log;
    const { servers: _servers, log: _log, ...linkOptions } = options;
    this.#waitsForHome = options.isStandby === undefined;
    this.#linkOptions = linkOptions;
  }

  start(): void {
    void this.#connect();
    if (this.#linkOptions.isStandby === undefined)
      this.#stopHomeChecks = every(HOME_CHECK_MS, () => this.#checkHome(), { ref: false });
  }

  async ping(): Promise<boolean> {
    const link = this.#active;
    if (link === null) return false;
    this.#checkHome();
    if (await link.ping()) return true;
    // By then, `connected` is false
    await link.lost;
    return false;
  }

  #checkHome(): void {
    this.#forgetSeen();
    void this.#move();
  }

  get #isStandby(): boolean {
    return this.#linkOptions.isStandby?.() === true;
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
      payload.byteLength > BUS_PAYLOAD_BYTES_MAX ? splitIntoChunks(payload) : [payload];
    for (const message of messages) this.#send(link, subject, message);
  }

  subscribe(subject: string, handler: BusHandler): { unsubscribe(): void } {
    const subscription: BusSubscription = {
      subject,
      handler,
      made: new Map(),
      assembler: new ChunkAssembler(),
      seen: new Set(),
    };
    this.#subscriptions.add(subscription);
    if (this.#active !== null) this.#subscribeOn(subscription, this.#active);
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
    const first = decodeChunk(answer);
    if (first === null) return answer;
    const whole = await fetchChunks(first, (ask) => this.#ask(subject, ask, timeoutMs));
    if (whole === null)
      throw new QuorateError(
        "QUORATE_DISCONNECTED",
        `request on ${subject}: the rest of a large reply is no longer available`,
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
    const timeout = cappedDelayMs(Math.max(1, timeoutMs));
    link.pendingRequests += 1;
    try {
      return (await link.connection.request(subject, payload, { timeout })).data;
    } catch (cause) {
      if (cause instanceof errors.TimeoutError)
        throw new QuorateError(
          "QUORATE_TIMEOUT",
          `request on ${subject}: no answer within ${timeout} ms`,
          { cause },
        );
      const reason = cause instanceof errors.NoRespondersError ? "no subscriber" : reasonOf(cause);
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
    this.#stopHomeChecks();
    const link = this.#active;
    if (link === null) return;
    await Promise.race([
      link.connection.drain().catch(() => undefined),
      sleep(CLOSE_MS, undefined, { ref: false }),
    ]);
    this.#active = null;
    void link.connection.close();
  }

  /** Retries all servers until one accepts. */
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
          if (!this.#isStandby) this.#warnNoServer(error);
          const { signal } = this.#stop;
          const pause = this.#isStandby
            ? sleep(STANDBY_RETRY_MS, undefined, { signal })
            : sleep(RETRY_MS, undefined, { signal });
          await pause.catch(() => undefined);
        }
      }
    } finally {
      this.#connecting = false;
    }
  }

  /**
   * On startup only, waits for the local server, which may still be starting or be slow. Otherwise
   * the services of one node could connect to different servers, and could not communicate while
   * the routes are down.
   */
  async #beginAtHome(): Promise<Link | null> {
    const [home, ...others] = this.#servers;
    if (!this.#waitsForHome || home === undefined || others.length === 0) return null;
    this.#waitsForHome = false;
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
      if (!subscription.made.has(link)) this.#subscribeOn(subscription, link);
    this.#active = link;
    this.#warnedAt = -REPEATED_WARNING_MS;
    if (!this.#isStandby)
      this.#log.info({ server: link.server, local: this.#isHome(link) }, "bus connected");
    this.#report();
    void link.lost.then((reason) => this.#onLost(link, reason));
  }

  #onLost(link: Link, reason: string): void {
    for (const subscription of this.#subscriptions) subscription.made.delete(link);
    if (link !== this.#active) return;
    this.#active = null;
    if (this.#stop.signal.aborted) return;
    if (!this.#isStandby) this.#log.warn({ server: link.server, reason }, "bus connection lost");
    this.#report();
    void this.#connect();
  }

  #isHome({ server }: Link): boolean {
    return server === this.#servers[0];
  }

  /**
   * Switches to a better connection: back to this node's own server, away from a server that was
   * removed from the list, or to the currently preferred login. The switch waits until a message
   * published on the new connection arrives on the current connection. A server accepts clients
   * before it is connected to the other servers, so switching earlier would isolate this client.
   */
  async #move(): Promise<void> {
    const away = this.#active;
    if (this.#moving || away === null || (this.#isHome(away) && this.#hasLogin(away))) return;
    const goals = this.#servers.includes(away.server) ? this.#servers.slice(0, 1) : this.#servers;
    this.#moving = true;
    let link: Link | null = null;
    try {
      link = await openFirst(goals, this.#linkOptions);
      // the server does not accept the new login yet
      if (link.server === away.server && link.user === away.user) return;
      for (const subscription of this.#subscriptions) this.#subscribeOn(subscription, link);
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
      this.#log.debug(
        { servers: goals, reason: reasonOf(error) },
        "no preferred bus server is available yet",
      );
    } finally {
      if (link !== null) this.#discard(link);
      this.#moving = false;
    }
  }

  #hasLogin({ user, options }: Link): boolean {
    const wanted = options.logins?.()[0];
    return wanted === undefined || wanted.user === user;
  }

  async #joined(home: Link, away: Link): Promise<boolean> {
    const subject = createInbox(inboxPrefix(away.options.inbox ?? away.options.user));
    const { promise, resolve } = Promise.withResolvers<boolean>();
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

  /** Closes a replaced connection once its pending requests have been answered. */
  async #retire(link: Link): Promise<void> {
    const leftAt = performance.now();
    const isNeeded = (): boolean => {
      const forMs = performance.now() - leftAt;
      return forMs < LATE_MS || (link.pendingRequests > 0 && forMs < RETIRE_MS);
    };
    while (isNeeded() && !this.#stop.signal.aborted) await sleep(50, undefined, { ref: false });
    this.#retiring.delete(link);
    this.#discard(link);
    this.#keepSeenUntil = performance.now() + RETIRE_MS;
  }

  #forgetSeen(): void {
    if (this.#moving || this.#retiring.size > 0 || performance.now() < this.#keepSeenUntil) return;
    for (const { seen } of this.#subscriptions) seen.clear();
  }

  #discard(link: Link): void {
    for (const subscription of this.#subscriptions) subscription.made.delete(link);
    void link.connection.close();
  }

  #subscribeOn(subscription: BusSubscription, link: Link): void {
    const callback = (error: Error | null, message: Msg): void => {
      if (error !== null)
        this.#log.error({ error, subject: subscription.subject }, "bus subscription refused");
      else if (this.#shouldDeliver(subscription, link, message))
        this.#deliver(subscription, link, message);
    };
    subscription.made.set(link, link.connection.subscribe(subscription.subject, { callback }));
  }

  /**
   * True if the message should be passed to the subscriber. To avoid duplicates during a server
   * switch, each request is accepted once from either connection, and other messages only from the
   * active connection.
   */
  #shouldDeliver({ seen }: BusSubscription, link: Link, { reply = "" }: Msg): boolean {
    const isActive = link === this.#active;
    if (seen.has(reply)) return false;
    if (reply === "" || (!this.#moving && this.#retiring.size === 0)) return isActive;
    if (!isActive && !this.#retiring.has(link)) return false;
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
      const chunk = decodeChunk(message.data);
      if (chunk?.kind === "ask") return this.#answerChunk(chunk, reply);
      const payload = chunk === null ? message.data : subscription.assembler.add(chunk);
      if (payload !== null) subscription.handler(payload, { subject: message.subject, reply });
    } catch (error) {
      this.#log.error({ error, subject: message.subject }, "bus message handler failed");
    }
  }

  #answer(link: Link, answerTo: string, payload: Uint8Array): void {
    const large = payload.byteLength > BUS_PAYLOAD_BYTES_MAX;
    // the bus may have switched servers since the request arrived
    const way = link.connection.isClosed() ? this.#active : link;
    this.#send(way, answerTo, large ? this.#answers.keep(payload, performance.now()) : payload);
  }

  /**
   * Answers a request for a chunk of a large reply. Ignores an unknown chunk, because another
   * subscriber may hold that reply.
   */
  #answerChunk(chunk: Chunk, reply: BusContext["reply"]): void {
    const found = this.#answers.chunk(chunk);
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
      link.pingSoon();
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
    const version = link?.connection.info?.version ?? null;
    const status = { connected: link !== null, server: link?.server ?? null, isOwn, version };
    for (const handler of this.#statusHandlers) {
      try {
        handler(status);
      } catch (error) {
        this.#log.error({ error }, "bus status handler failed");
      }
    }
  }
}
