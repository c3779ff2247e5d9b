/** gRPC client helpers: unary calls, and streams that reconnect indefinitely. */
import { isIP } from "node:net";
import { checkServerIdentity } from "node:tls";
import {
  type ChannelCredentials,
  type ChannelOptions,
  type ClientReadableStream,
  type ClientUnaryCall,
  Metadata,
  type ServiceError,
  credentials,
} from "@grpc/grpc-js";
import { QuorateError } from "@quorate/core";
import { PAUSE_EXTENSION_MS_MAX, TimeLimit } from "../time/time-limit.ts";
import { type RpcProof, proofInterceptor } from "./rpc-identity-proof.ts";
import { quorateErrorOf } from "./rpc-status.ts";
import { NATIVE_DELAY_MS_MAX, Timer, cappedDelayMs } from "../time/long-timer.ts";

/**
 * Channel options that allow large messages (a CIB with its history) and reconnect quickly, because
 * daemons restart in under 1 s.
 */
export const rpcChannelOptions: ChannelOptions = {
  "grpc.max_receive_message_length": 64 * 1_048_576,
  "grpc.max_send_message_length": 64 * 1_048_576,
  "grpc.initial_reconnect_backoff_ms": 100,
  "grpc.max_reconnect_backoff_ms": 500,
  "grpc.keepalive_time_ms": 10_000,
  "grpc.keepalive_timeout_ms": 5_000,
  "grpc.enable_http_proxy": 0,
  "grpc.enable_channelz": 0,
};

/** The kernel reports the exit of a local process, so pings only have to find one that hangs. */
export const LOCAL_KEEPALIVE: ChannelOptions = { "grpc.keepalive_time_ms": 60_000 };

/** Contents of PEM files. */
export interface RpcCertificates {
  readonly ca: Uint8Array;
  /** The client certificate. Requires `key`. */
  readonly certificate?: Uint8Array;
  readonly key?: Uint8Array;
  /**
   * If true, the host name in the server's certificate is not checked. That is safe if the CA signs
   * certificates for one cluster only.
   */
  readonly isAnyName?: boolean;
}

export type RpcClientConstructor<C> = new (
  address: string,
  credentials: ChannelCredentials,
  options?: Partial<ChannelOptions>,
) => C;

/**
 * Creates a client from a ts-proto class. It connects on the first call; close it with
 * `client.close()`. Certificates apply to TCP addresses; without them the connection is plaintext.
 */
export function createRpcClient<C>(
  ClientConstructor: RpcClientConstructor<C>,
  address: string,
  tls?: RpcCertificates,
  proof?: RpcProof,
): C {
  const interceptors = proof === undefined ? {} : { interceptors: [proofInterceptor(proof)] };
  const options = { ...optionsFor(address, tls), ...interceptors };
  return new ClientConstructor(address, channelCredentials(address, tls), options);
}

/** Like `createRpcClient`, but never uses another client's connection, which may be dead. */
export function createUnsharedRpcClient<C>(
  ClientConstructor: RpcClientConstructor<C>,
  address: string,
  tls?: RpcCertificates,
): C {
  const options = { ...optionsFor(address, tls), "grpc.use_local_subchannel_pool": 1 };
  return new ClientConstructor(address, channelCredentials(address, tls), options);
}

function optionsFor(address: string, tls?: RpcCertificates): ChannelOptions {
  // Node.js refuses an IP address as the server name, but grpc-js would pass one.
  const isNameless = tls !== undefined && (tls.isAnyName === true || ipOf(address) !== null);
  const named = isNameless ? { "grpc.ssl_target_name_override": "quorate" } : {};
  return { ...rpcChannelOptions, ...named };
}

/** Returns the IP address of a gRPC target, or null if the target has a host name. */
function ipOf(address: string): string | null {
  const host = address.replace(/^(dns|ipv4|ipv6):(\/\/[^/]*\/)?/, "");
  const [, bracketed, beforePort] = /^\[(.*)\](?::\d+)?$|^(.*):\d+$/.exec(host) ?? [];
  return [host, bracketed ?? beforePort ?? ""].find((text) => isIP(text) !== 0) ?? null;
}

/** Creates a client with which a service calls another service of its node, on a Unix socket. */
export function createLocalRpcClient<C>(
  ClientConstructor: RpcClientConstructor<C>,
  address: string,
): C {
  const options = { ...rpcChannelOptions, ...LOCAL_KEEPALIVE };
  return new ClientConstructor(address, credentials.createInsecure(), options);
}

function channelCredentials(address: string, tls?: RpcCertificates): ChannelCredentials {
  if (tls === undefined || address.startsWith("unix:")) return credentials.createInsecure();
  const { ca, key, certificate, isAnyName = false } = tls;
  const own = [key, certificate].map((file) => (file === undefined ? null : Buffer.from(file)));
  const ip = ipOf(address);
  return credentials.createSsl(Buffer.from(ca), own[0], own[1], {
    checkServerIdentity: (name, peer) =>
      isAnyName ? undefined : checkServerIdentity(ip ?? name, peer),
  });
}

/** A method of a generated client. */
export type UnaryMethod<Req, Res> = (
  request: Req,
  metadata: Metadata,
  options: { deadline: number },
  callback: (error: ServiceError | null, response: Res) => void,
) => unknown;

type Unary<Method> =
  Method extends UnaryMethod<infer Req, infer Res> ? { request: Req; response: Res } : never;

/**
 * Like `unaryCall`, but time during which the machine is paused counts against `timeoutMs`. Use it
 * for replies that are valid only for a limited time.
 */
export function strictUnaryCall<C, M extends keyof C & string>(
  client: C,
  method: M,
  request: Unary<C[M]>["request"],
  timeoutMs: number,
  name: string = method,
): Promise<Unary<C[M]>["response"]> {
  const call = client[method] as UnaryMethod<typeof request, Unary<C[M]>["response"]>;
  const options = { deadline: Date.now() + cappedDelayMs(timeoutMs) };
  return new Promise((resolve, reject) => {
    call.call(client, request, new Metadata(), options, (error, response) => {
      if (error === null) resolve(response);
      else reject(quorateErrorOf(error, name));
    });
  });
}

/**
 * Calls `method` once. Rejects with the server's QuorateError, or with QUORATE_TIMEOUT or
 * QUORATE_DISCONNECTED if the outcome is unknown. `name` labels the call in errors. Time during
 * which the machine is paused does not count against `timeoutMs`.
 */
export function unaryCall<C, M extends keyof C & string>(
  client: C,
  method: M,
  request: Unary<C[M]>["request"],
  timeoutMs: number,
  name: string = method,
): Promise<Unary<C[M]>["response"]> {
  const call = client[method] as UnaryMethod<typeof request, Unary<C[M]>["response"]>;
  // The server enforces this deadline too, so add the maximum time by which machine pauses can
  // extend the timeout. A deadline that would overflow the server's timer is not sent.
  const longestMs = timeoutMs + PAUSE_EXTENSION_MS_MAX;
  const options = { deadline: longestMs > NATIVE_DELAY_MS_MAX ? Infinity : Date.now() + longestMs };
  return new Promise((resolve, reject) => {
    const pending = call.call(client, request, new Metadata(), options, (error, response) => {
      limit.cancel();
      if (error === null) resolve(response);
      else reject(quorateErrorOf(error, name));
    }) as ClientUnaryCall;
    const onExpiry = (): void => {
      const seconds = Number((timeoutMs / 1_000).toFixed(1));
      reject(new QuorateError("QUORATE_TIMEOUT", `${name}: no answer within ${seconds} s`));
      pending.cancel();
    };
    const limit = new TimeLimit(timeoutMs, { onExpiry });
  });
}

/**
 * Follows a server stream. Reports "open" when the server accepts the stream and "closed" when the
 * stream ends, then reopens the stream after `retryMs`.
 */
export function followStream<Res>(options: {
  open: () => ClientReadableStream<Res>;
  onMessage(message: Res): void;
  onState?(state: "open" | "closed"): void;
  retryMs: number;
}): { close(): void } {
  let stopped = false;
  let current: ClientReadableStream<Res> | null = null;
  let retry: Timer | null = null;
  const start = (): void => {
    const stream = options.open();
    current = stream;
    let state: "opening" | "open" | "closed" = "opening";
    const opened = (): void => {
      if (stopped || state !== "opening") return;
      state = "open";
      options.onState?.("open");
    };
    const closed = (): void => {
      if (state === "closed") return;
      const wasOpen = state === "open";
      state = "closed";
      if (stopped) return;
      if (wasOpen) options.onState?.("closed");
      retry = new Timer(start, options.retryMs);
    };
    stream.on("metadata", opened);
    stream.on("data", (message: Res) => {
      opened();
      if (!stopped && state === "open") options.onMessage(message);
    });
    stream.on("error", closed).on("end", closed).on("close", closed);
  };
  start();
  return {
    close() {
      stopped = true;
      retry?.cancel();
      current?.cancel();
    },
  };
}
