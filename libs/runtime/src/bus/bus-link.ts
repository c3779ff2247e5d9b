/**
 * One connection to one nats-server: opening it, and noticing that it is dead. Which server is used
 * is decided in bus.ts.
 */
import { connect as dialTcp } from "node:net";
import { setTimeout as sleep } from "node:timers/promises";
import { type NatsConnection, connect, credsAuthenticator, errors } from "@nats-io/transport-node";
import { QuorateError, reasonOf } from "@quorate/core";
import { deferred } from "../deferred.ts";
import { TimeLimit } from "../time-limit.ts";
import { untilNext } from "../timers.ts";

/** Certificates of mutual TLS: paths of PEM files. */
export interface TlsFiles {
  readonly caFile: string;
  readonly certFile: string;
  readonly keyFile: string;
}

/** Whom a client of the bus trusts, and its own certificate where the server asks for one. */
export interface BusTlsFiles {
  readonly caFile: string;
  readonly certFile?: string | undefined;
  readonly keyFile?: string | undefined;
}

export interface BusLogin {
  readonly user?: string;
  readonly password?: string;
  /** In place of both: the file that accounts with JWTs give their users. */
  readonly creds?: string;
}

export interface LinkOptions extends BusLogin {
  readonly name: string;
  /**
   * Logins that change while the service runs, in place of `user` and `password`: the first is
   * wanted, the others are tried where a server does not know it.
   */
  readonly logins?: () => readonly BusLogin[];
  /** Answers arrive below `_INBOX.<inbox>`. Default: `user`. */
  readonly inbox?: string;
  readonly tls?: BusTlsFiles;
  /** What is published here does not come back to subscriptions of the same connection. */
  readonly noEcho?: boolean;
  /** What is different for one server of the list. */
  readonly forServer?: (index: number) => Omit<LinkOptions, "name" | "forServer">;
}

export interface Link {
  readonly server: string;
  /** Position in the configured list; 0 is the local server. */
  readonly index: number;
  readonly connection: NatsConnection;
  readonly user: string | undefined;
  /** Those that count for this server. */
  readonly options: LinkOptions;
  /** Resolves once, with the reason, when the connection is gone; never rejects. */
  readonly lost: Promise<string>;
  /** Bytes published since the server last answered a ping. */
  unconfirmedBytes: number;
  /** Requests that wait for an answer on this connection. */
  pendingRequests: number;
}

/**
 * A server that does not accept within this time is passed over; on a LAN it answers in well under
 * a millisecond.
 */
const CONNECT_TIMEOUT_MS = 1_000;
/** The same with TLS, for which a busy machine has to compute. */
const TLS_TIMEOUT_MS = 4_000;
/** How long a server may be silent before the next one is tried as well. */
const STAGGER_MS = 100;
const PING_INTERVAL_MS = 500;
/**
 * A server that leaves a ping unanswered this long is left: it is stopped, or the way to it is cut.
 */
const PING_TIMEOUT_MS = 1_500;

/**
 * Replies to this client arrive below this subject; permissions of one user never cover those of
 * another.
 */
export function inboxPrefix(user: string | undefined): string {
  return user === undefined || user === "" ? "_INBOX" : `_INBOX.${user}`;
}

/**
 * Connects to the first server of the list that answers, in list order. The next one is tried when
 * the one before failed, or said nothing for `STAGGER_MS`, so that dead hosts cost little. Rejects
 * with every server's reason.
 */
export function openFirst(servers: readonly string[], options: LinkOptions): Promise<Link> {
  const { promise, resolve, reject } = deferred<Link>();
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

/** Connects to one server. Rejects with the client's error. */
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
    pendingRequests: 0,
  };
  const closed = connection
    .closed()
    .then((error) => (error === undefined ? "closed by the server" : reasonOf(error)));
  return Object.assign(link, { lost: Promise.race([closed, pingUntilSilent(link)]) });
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
      pingInterval: 3_600_000, // our own pings also bound what is in flight
    });
    return { connection, user };
  } catch (error) {
    if (others.length === 0 || !(error instanceof errors.AuthorizationError)) throw error;
    return logIn(server, options, others);
  }
}

/**
 * The client library does not look at the scheme, and takes what the server offers. With these
 * options it sends nothing, no password either, before the connection is encrypted; without files
 * the authorities of the system are trusted. `host` is whom the certificate must name: the library
 * gives Node the name of a server but no address, and Node would look for "localhost".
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

/**
 * The client library leaves sockets behind that time out while connecting; this finds out first,
 * and leaves nothing.
 */
function probeTcp(server: string): Promise<void> {
  const { promise, resolve, reject } = deferred<undefined>();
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

async function pingUntilSilent(link: Link): Promise<string> {
  for (;;) {
    await sleep(untilNext(PING_INTERVAL_MS), undefined, { ref: false });
    if (link.connection.isClosed()) return "closed";
    const before = link.unconfirmedBytes;
    if (!(await answersPing(link))) {
      void link.connection.close();
      return `no answer to a ping for ${PING_TIMEOUT_MS} ms`;
    }
    link.unconfirmedBytes -= before;
  }
}

async function answersPing(link: Link): Promise<boolean> {
  let answered = false;
  const pong = link.connection.flush().then(
    () => void (answered = true),
    () => undefined,
  );
  // The local server is paused together with this process, and must have its time afterwards
  const late = deferred<undefined>();
  const onExpiry = (): void => late.resolve(undefined);
  const limit = new TimeLimit(PING_TIMEOUT_MS, { onExpiry, ref: false });
  await Promise.race([pong, late.promise]);
  limit.cancel();
  // When this process itself was held up, the answer may be waiting behind the timer.
  if (!answered) await Promise.race([pong, sleep(50, undefined, { ref: false })]);
  return answered;
}
