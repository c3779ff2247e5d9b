/** Serves gRPC on unix sockets and, if configured, on TCP. */
import { chmodSync, rmSync } from "node:fs";
import { connect as dial } from "node:net";
import {
  Metadata,
  Server,
  ServerCredentials,
  type ServerUnaryCall,
  type ServerWritableStream,
  type handleServerStreamingCall,
  type handleUnaryCall,
  logVerbosity,
  setLogVerbosity,
} from "@grpc/grpc-js";
import { AssertionError, QuorateError, isQuorateError } from "@quorate/core";
import { readBytesSync } from "../files/read-bytes.ts";
import type { TlsFiles } from "../bus/bus-link.ts";
import type { Logger } from "../logger.ts";
import { LOCAL_KEEPALIVE, rpcChannelOptions } from "./rpc-client.ts";
import { type RpcGuard, guardServices } from "./rpc-guard.ts";
import type { RpcService } from "./rpc-service.ts";
import { statusOf } from "./rpc-status.ts";
import { sleep } from "../time/long-timer.ts";

export interface RpcServerOptions {
  /** "unix:/run/quorate/x.sock" or "host:port"; port 0 asks for a free one. */
  readonly addresses: readonly string[];
  readonly services: readonly RpcService[];
  /**
   * The files for mutual TLS on the TCP addresses. If absent, TCP connections are unencrypted,
   * which is meant for loopback only.
   */
  readonly tls?: TlsFiles;
  /** Authorizes every call. If absent, any client that can connect has full access. */
  readonly guard?: RpcGuard;
  /** File mode of the unix sockets. */
  readonly mode?: number;
  readonly log: Logger;
}

export interface RpcServer {
  /** The bound addresses, with the actual ports. */
  readonly addresses: readonly string[];
  /**
   * Repeats the authorization check for all open streams, and ends those that are no longer
   * allowed.
   */
  recheck(): Promise<void>;
  /** Stops accepting calls. Calls in progress are cancelled after the deadline. */
  close(deadlineMs: number): Promise<void>;
}

/** Only the owner and group may connect. */
export const SOCKET_MODE = 0o660;
/** Maximum number of messages queued for a slow stream reader. */
const STREAM_BACKLOG_MAX = 1_000;

/**
 * Serves until closed. Replaces a stale socket file.
 * @throws QuorateError QUORATE_EXISTS if the address is in use, or QUORATE_CONFIG_INVALID if it
 *   cannot be bound.
 */
export async function serveRpc(options: RpcServerOptions): Promise<RpcServer> {
  setLogVerbosity(logVerbosity.NONE); // grpc-js would also print its errors to stderr
  const isLocal = options.addresses.every((address) => address.startsWith("unix:"));
  const server = new Server({ ...rpcChannelOptions, ...(isLocal ? LOCAL_KEEPALIVE : {}) });
  const { guard, mode = SOCKET_MODE } = options;
  const guarded = guard === undefined ? null : guardServices(options.services, guard);
  const { services } = guarded ?? options;
  for (const { definition, implementation } of services)
    server.addService(definition, implementation);
  const bound: string[] = [];
  const close = async (deadlineMs: number): Promise<void> => {
    const stop = new AbortController();
    const graceful = new Promise<void>((resolve) => server.tryShutdown(() => resolve()));
    await Promise.race([graceful, sleep(deadlineMs, { signal: stop.signal })]);
    stop.abort();
    server.forceShutdown();
    for (const address of bound)
      if (address.startsWith("unix:")) rmSync(socketPath(address), { force: true });
  };
  try {
    for (const address of options.addresses)
      bound.push(await bind(server, address, { tls: options.tls, mode }));
  } catch (error) {
    await close(0);
    throw error;
  }
  options.log.debug({ addresses: bound }, "rpc server listening");
  return { addresses: bound, recheck: async () => guarded?.recheck(), close };
}

function socketPath(address: string): string {
  return address.slice("unix:".length);
}

async function bind(
  server: Server,
  address: string,
  { tls, mode }: { tls: TlsFiles | undefined; mode: number },
): Promise<string> {
  const unix = address.startsWith("unix:");
  if (unix) await removeStaleSocket(socketPath(address));
  const credentials =
    unix || tls === undefined ? ServerCredentials.createInsecure() : mutualTls(tls);
  const { promise, resolve, reject } = Promise.withResolvers<number>();
  server.bindAsync(address, credentials, (error, port) => {
    if (error === null) resolve(port);
    else reject(bindError(address, error));
  });
  const port = await promise;
  if (unix) chmodSync(socketPath(address), mode);
  return unix ? address : address.replace(/:\d+$/, `:${port}`);
}

function bindError(address: string, cause: Error): QuorateError {
  if (!cause.message.includes("EADDRINUSE")) {
    return new QuorateError("QUORATE_CONFIG_INVALID", `rpc ${address}: ${cause.message}`, {
      cause,
    });
  }
  const message = `rpc ${address}: another process listens on this address`;
  return new QuorateError("QUORATE_EXISTS", message, { cause, details: { address } });
}

function mutualTls(tls: TlsFiles): ServerCredentials {
  return ServerCredentials.createSsl(
    readBytesSync(tls.caFile),
    [{ cert_chain: readBytesSync(tls.certFile), private_key: readBytesSync(tls.keyFile) }],
    true,
  );
}

export async function removeStaleSocket(path: string): Promise<void> {
  if (await socketAnswers(path))
    throw new QuorateError("QUORATE_EXISTS", `${path}: another process serves this socket`, {
      details: { path },
    });
  rmSync(path, { force: true });
}

/**
 * Connect errors that mean the socket is in use: its server is busy, or belongs to another user.
 */
const SERVED: ReadonlySet<string | undefined> = new Set(["EAGAIN", "EACCES", "EPERM"]);

/** True if a process is listening on this unix socket. */
export async function socketAnswers(path: string): Promise<boolean> {
  const { promise, resolve } = Promise.withResolvers<boolean>();
  const socket = dial(path, () => resolve(true));
  socket.on("error", ({ code }: NodeJS.ErrnoException) => resolve(SERVED.has(code)));
  const answers = await promise;
  socket.destroy();
  return answers;
}

/**
 * Adapts an async function to a unary handler. QuorateErrors reach the client unchanged, other
 * errors are logged and become INTERNAL, and a failed assertion crashes the process.
 */
export function rpcHandler<Req, Res>(
  handle: (request: Req, call: ServerUnaryCall<Req, Res>) => Promise<Res> | Res,
  log?: Logger,
): handleUnaryCall<Req, Res> {
  return (call, callback) => {
    const answer = async (): Promise<void> => {
      let response: Res;
      try {
        response = await handle(call.request, call);
      } catch (error) {
        noteBug(error, call.getPath(), log);
        return callback(statusOf(error));
      }
      callback(null, response);
    };
    void answer();
  };
}

/** The sending end of a server stream. */
export interface RpcStream<Res> {
  /**
   * Queues a message, or returns false if the stream has ended. If the reader is
   * `STREAM_BACKLOG_MAX` messages behind, ends the stream with QUORATE_OVERLOADED; the reader then
   * reconnects and starts from the current state.
   */
  send(message: Res): boolean;
  /** Resolves when the reader has room for more, or the stream is over. */
  drained(): Promise<void>;
  /** Ends the stream normally. */
  end(): void;
  fail(error: QuorateError): void;
  /** Calls `handler` once when either side ends the stream. */
  onClose(handler: () => void): void;
}

/**
 * A server-streaming implementation. `open` runs once per reader; an error it throws ends the
 * stream.
 */
export function rpcStreamHandler<Req, Res>(
  open: (
    request: Req,
    stream: RpcStream<Res>,
    call: ServerWritableStream<Req, Res>,
  ) => Promise<void> | void,
  options: { log?: Logger; backlogMax?: number } = {},
): handleServerStreamingCall<Req, Res> {
  return (call) => {
    const stream = openSendingEnd(call, options.backlogMax ?? STREAM_BACKLOG_MAX);
    call.sendMetadata(new Metadata()); // signals that the stream is open before the first message
    const run = async (): Promise<void> => open(call.request, stream, call);
    run().catch((error: unknown) => {
      noteBug(error, call.getPath(), options.log);
      stream.fail(error);
    });
  };
}

function openSendingEnd<Req, Res>(
  call: ServerWritableStream<Req, Res>,
  backlogMax: number,
): RpcStream<Res> & { fail(error: unknown): void } {
  let over = false;
  const handlers: (() => void)[] = [];
  const finish = (): void => {
    if (over) return;
    over = true;
    for (const handler of handlers.splice(0)) handler();
  };
  call.on("close", finish).on("cancelled", finish).on("error", finish);
  const fail = (error: unknown): void => {
    if (over) return;
    // this is how grpc-js ends a stream with a status
    call.emit("error", Object.assign(new Error("stream failed"), statusOf(error)));
    finish();
  };
  return {
    send(message) {
      if (over || call.cancelled) return false;
      if (call.writableLength >= backlogMax) {
        fail(new QuorateError("QUORATE_OVERLOADED", `the reader is ${backlogMax} messages behind`));
        return false;
      }
      call.write(message);
      return true;
    },
    async drained() {
      if (over || !call.writableNeedDrain) return;
      await new Promise<void>((resolve) => {
        call.once("drain", resolve);
        handlers.push(resolve);
      });
    },
    end() {
      if (over) return;
      call.end();
      finish();
    },
    fail,
    onClose: (handler) => {
      if (over) handler();
      else handlers.push(handler);
    },
  };
}

function noteBug(error: unknown, path: string, log: Logger | undefined): void {
  if (error instanceof AssertionError) {
    setImmediate(() => {
      throw error;
    });
  } else if (!isQuorateError(error)) log?.error({ error, path }, "rpc handler failed");
}
