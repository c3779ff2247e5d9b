/** Opens one connection to one nats-server and detects when it dies. bus.ts chooses the server. */
import { connect as dialTcp } from "node:net";
import { setTimeout as sleep } from "node:timers/promises";
import { type NatsConnection, connect, credsAuthenticator, errors } from "@nats-io/transport-node";
import { QuorateError, reasonOf } from "@quorate/core";
import { TimeLimit } from "../time/time-limit.ts";
import { every } from "../time/timers.ts";

/** Paths of the PEM files for mutual TLS. */
export interface TlsFiles {
  readonly caFile: string;
  readonly certFile: string;
  readonly keyFile: string;
}

/** The CA that a bus client trusts, and its client certificate if the server requires one. */
export interface BusTlsFiles {
  readonly caFile: string;
  readonly certFile?: string | undefined;
  readonly keyFile?: string | undefined;
}

export interface BusLogin {
  readonly user?: string;
  readonly password?: string;
  /** Contents of a NATS credentials file (JWT accounts). Replaces `user` and `password`. */
  readonly creds?: string;
}

export interface LinkOptions extends BusLogin {
  readonly name: string;
  /**
   * Replaces `user` and `password` when logins can change at runtime. The first login is preferred;
   * the others are tried if a server rejects it.
   */
  readonly logins?: () => readonly BusLogin[];
  /** Replies arrive under `_INBOX.<inbox>`. Defaults to `user`. */
  readonly inbox?: string;
  readonly tls?: BusTlsFiles;
  /** If true, the connection does not receive its own published messages. */
  readonly noEcho?: boolean;
  /**
   * Set for a direct connection to another node's server. Unless it publishes, it has no timers, so
   * its owner must ping it. While this returns true, a failure is neither urgent nor logged.
   */
  readonly isStandby?: () => boolean;
  /** Returns option overrides for the server at this index of the list. */
  readonly forServer?: (index: number) => Omit<LinkOptions, "name" | "forServer">;
}

export interface Link {
  readonly server: string;
  /** The server's position in the configured list; 0 is the local server. */
  readonly index: number;
  readonly connection: NatsConnection;
  readonly user: string | undefined;
  /** The effective options for this server. */
  readonly options: LinkOptions;
  /** Resolves with the reason when the connection is lost. Never rejects. */
  readonly lost: Promise<string>;
  /** Bytes published since the server last answered a ping. */
  unconfirmedBytes: number;
  /** Resolves with false, and closes the connection, unless the server answers in time. */
  readonly ping: () => Promise<boolean>;
  /** Shortens the ping interval until the server has confirmed all published bytes. */
  readonly pingSoon: () => void;
  /** Number of requests awaiting a reply on this connection. */
  pendingRequests: number;
}

/**
 * A server that does not accept the connection within this time is skipped. On a LAN, connecting
 * takes under 1 ms.
 */
const CONNECT_TIMEOUT_MS = 1_000;
/** Connect timeout with TLS, whose handshake can be slow on a busy machine. */
const TLS_TIMEOUT_MS = 4_000;
/** How long to wait for one server before also trying the next. */
const STAGGER_MS = 100;
const PING_INTERVAL_MS = 500;
/** The ping interval while nothing is published: each ping wakes two processes. */
const QUIET_PING_INTERVAL_MS = 1_000;
/**
 * The connection is dropped if a ping goes unanswered this long: the server is hung or unreachable.
 */
const PING_TIMEOUT_MS = 1_500;

/** Subject prefix for replies to this user. No user may subscribe to another user's prefix. */
export function inboxPrefix(user: string | undefined): string {
  return user === undefined || user === "" ? "_INBOX" : `_INBOX.${user}`;
}

/**
 * Connects to the first server in the list that answers. The next server is tried as soon as the
 * previous one fails or `STAGGER_MS` passes, so dead hosts cause little delay. If all fail, rejects
 * with each server's error.
 */
export function openFirst(servers: readonly string[], options: LinkOptions): Promise<Link> {
  const { promise, resolve, reject } = Promise.withResolvers<Link>();
  const reasons: string[] = [];
  let next = 0;
  let failed = 0;
  let settled = false;
  const tryNext = (): void => {
    const index = next;
    const server = servers[index];
    if (settled || server === undefined) return;
    next += 1;
    const stagger = setTimeout(tryNext, STAGGER_MS);
    openLink(server, index, options).then(
      (link) => {
        clearTimeout(stagger);
        if (settled) return void link.connection.close();
        settled = true;
        resolve(link);
      },
      (error: unknown) => {
        clearTimeout(stagger);
        reasons.push(`${server}: ${reasonOf(error)}`);
        failed += 1;
        if (failed === servers.length)
          reject(new QuorateError("QUORATE_DISCONNECTED", reasons.join("; ")));
        else tryNext();
      },
    );
  };
  tryNext();
  return promise;
}

/** Connects to one server. Rejects with the NATS client's error. */
export async function openLink(server: string, index: number, common: LinkOptions): Promise<Link> {
  await probeTcp(server);
  const options = { ...common, ...common.forServer?.(index) };
  const logins = options.logins?.() ?? [options];
  const { connection, user } = await logIn(server, options, logins);
  const link: Link = {
    server,
    index,
    connection,
    user,
    options,
    lost: Promise.resolve(""),
    unconfirmedBytes: 0,
    ping: () => Promise.resolve(false),
    pingSoon: () => {},
    pendingRequests: 0,
  };
  const closed = connection
    .closed()
    .then((error) => (error === undefined ? "closed by the server" : reasonOf(error)));
  const { lost, ...pings } = pingUntilSilent(link);
  return Object.assign(link, { lost: Promise.race([closed, lost]), ...pings });
}

async function logIn(
  server: string,
  options: LinkOptions,
  [login = {}, ...others]: readonly BusLogin[],
): Promise<Pick<Link, "connection" | "user">> {
  const { user, password = "", creds } = login;
  const tls = tlsOptions(server, options.tls);
  try {
    const connection = await connect({
      servers: [server],
      name: options.name,
      ...(user === undefined || user === "" ? {} : { user, pass: password }),
      ...(creds === undefined
        ? {}
        : { authenticator: credsAuthenticator(new TextEncoder().encode(creds)) }),
      ...tls,
      inboxPrefix: inboxPrefix(options.inbox ?? user),
      timeout: tls.tls === undefined ? CONNECT_TIMEOUT_MS : TLS_TIMEOUT_MS,
      reconnect: false,
      ignoreClusterUpdates: true,
      noAsyncTraces: true,
      noEcho: options.noEcho ?? false,
      pingInterval: 3_600_000, // disabled: this module pings, which also limits bytes in flight
    });
    return { connection, user };
  } catch (error) {
    if (others.length === 0 || !(error instanceof errors.AuthorizationError)) throw error;
    return logIn(server, options, others);
  }
}

/**
 * Returns options that make the NATS client send nothing, not even the password, until the
 * connection is encrypted. By default the client ignores the URL scheme and accepts whatever the
 * server offers. Without `files`, the system CAs are trusted. `host` is the name that the
 * certificate must match; it is set explicitly because, for an IP address, Node would otherwise
 * check against "localhost".
 */
function tlsOptions(
  server: string,
  files: BusTlsFiles | undefined,
): { readonly tls?: Partial<TlsFiles> & { readonly host: string } } {
  if (files === undefined && !server.startsWith("tls://")) return {};
  const given = Object.entries(files ?? {}).filter(([, file]) => file !== undefined);
  return { tls: { ...Object.fromEntries(given), host: hostOf(server) } };
}

function hostOf(server: string): string {
  return urlOf(server).hostname.replace(/^\[|\]$/g, "");
}

function urlOf(server: string): URL {
  return new URL(server.includes("://") ? server : `nats://${server}`);
}

/** Tests the TCP port first, because the NATS client leaks sockets that time out on connect. */
function probeTcp(server: string): Promise<void> {
  const { promise, resolve, reject } = Promise.withResolvers<undefined>();
  const socket = dialTcp({ host: hostOf(server), port: Number(urlOf(server).port || 4222) });
  const timer = setTimeout(() => socket.destroy(new Error("no answer")), CONNECT_TIMEOUT_MS);
  socket.on("connect", () => {
    resolve(undefined);
    socket.destroy();
  });
  socket.on("error", reject);
  socket.on("close", () => clearTimeout(timer));
  return promise;
}

/** Pings the server at the thread's shared wake-ups, until the connection is lost. */
function pingUntilSilent(link: Link): Pick<Link, "lost" | "ping" | "pingSoon"> {
  const lost = Promise.withResolvers<string>();
  let stopExtra: (() => void) | null = null;
  let waiting: Promise<boolean> | null = null;
  const pingNow = async (): Promise<boolean> => {
    const before = link.unconfirmedBytes;
    if (!(await answersPing(link))) {
      void link.connection.close();
      lost.resolve(`no answer to a ping for ${PING_TIMEOUT_MS} ms`);
      return false;
    }
    link.unconfirmedBytes -= before;
    waiting = null;
    if (link.unconfirmedBytes > 0) return true;
    stopExtra?.();
    stopExtra = null;
    return true;
  };
  const ping = (): Promise<boolean> => {
    if (!link.connection.isClosed()) return (waiting ??= pingNow());
    lost.resolve("closed");
    return Promise.resolve(false);
  };
  const pingEvery = (ms: number): (() => void) => every(ms, () => void ping(), { ref: false });
  const stop = link.options.isStandby === undefined ? pingEvery(QUIET_PING_INTERVAL_MS) : null;
  let isLost = false;
  return {
    lost: lost.promise.finally(() => {
      isLost = true;
      stop?.();
      stopExtra?.();
    }),
    ping,
    pingSoon() {
      if (!isLost) stopExtra ??= pingEvery(PING_INTERVAL_MS);
    },
  };
}

async function answersPing(link: Link): Promise<boolean> {
  let answered = false;
  const pong = link.connection.flush().then(
    () => void (answered = true),
    () => undefined,
  );
  // If the whole machine is paused, the local server cannot answer either, so TimeLimit extends the
  // deadline after a pause.
  const late = Promise.withResolvers<undefined>();
  const onExpiry = (): void => late.resolve(undefined);
  const limit = new TimeLimit(PING_TIMEOUT_MS, { onExpiry, ref: false });
  await Promise.race([pong, late.promise]);
  limit.cancel();
  // Wait briefly: if this process was stalled, the timer may have fired before a reply that has
  // already arrived is read.
  if (!answered) await Promise.race([pong, sleep(50, undefined, { ref: false })]);
  return answered;
}
