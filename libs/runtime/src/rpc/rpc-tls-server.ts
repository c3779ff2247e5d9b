/**
 * gRPC over TLS for callers that are identified by certificate or are anonymous. grpc-js rejects
 * certificates that no trusted CA has signed, so this module accepts the connections itself.
 */
import { X509Certificate } from "node:crypto";
import type { AddressInfo } from "node:net";
import { type SecureContextOptions, type TLSSocket, createServer } from "node:tls";
import { Server, ServerCredentials } from "@grpc/grpc-js";
import { QuorateError, reasonOf } from "@quorate/core";
import { parseHostPort } from "@quorate/setup";
import { readBytes } from "../files/read-bytes.ts";
import type { TlsFiles } from "../bus/bus-link.ts";
import { pinOf } from "../keys/derived-keys.ts";
import type { Logger } from "../logger.ts";
import { rpcChannelOptions } from "./rpc-client.ts";
import { type GuardedCall, type RpcGuard, guardServices } from "./rpc-guard.ts";
import type { RpcService } from "./rpc-service.ts";
import { sleep } from "../time/long-timer.ts";

/** A certificate whose private key the peer has proven to hold. */
export interface PeerCertificate {
  /** Hex SHA-256 of the public key (SPKI). */
  readonly pin: string;
  /** True if the certificate is signed by the cluster's CA and currently valid. */
  readonly isOfCluster: boolean;
  /** The certificate's common name. */
  readonly name: string;
}

export interface TlsRpcOptions {
  /** `HOST:PORT`; port 0 asks for a free one. */
  readonly address: string;
  readonly files: TlsFiles;
  readonly services: readonly RpcService[];
  /** `peer` is null if the caller presented no certificate. */
  readonly guard: (call: GuardedCall, peer: PeerCertificate | null) => Promise<void> | void;
  /**
   * True if the peer is known, and so is exempt from the size and time limits that apply to unknown
   * peers.
   */
  readonly isKnown: (peer: PeerCertificate) => boolean;
  readonly log: Logger;
}

export interface TlsRpcServer {
  readonly port: number;
  /** Reloads the TLS files. New connections use the new certificate. */
  renew(): Promise<void>;
  /** Call after permissions change. Closes streams and connections that are no longer allowed. */
  recheck(): Promise<void>;
  close(deadlineMs: number): Promise<void>;
}

const PEM_CERTIFICATE = /-----BEGIN CERTIFICATE-----[^-]+-----END CERTIFICATE-----/g;
const CONNECTIONS_MAX = 1_000;
const HANDSHAKE_MS = 10_000;
/** Limits for unknown peers, which only need to send one short request right away. */
const UNKNOWN_PEER_MS = 60_000;
const UNKNOWN_PEERS_MAX = 100;
const UNKNOWN_PEER_BYTES_MAX = 65_536;

interface Connection {
  readonly socket: TLSSocket;
  readonly certificate: PeerCertificate | null;
  readonly isKnown: boolean;
}

/**
 * @throws QuorateError QUORATE_EXISTS when the port is taken, QUORATE_CONFIG_INVALID when it cannot
 * be used.
 */
export async function serveTlsRpc(options: TlsRpcOptions): Promise<TlsRpcServer> {
  const { address, files, services, isKnown, log } = options;
  const connections = new Map<string, Connection>();
  const guard: RpcGuard = (call) => {
    const connection = connections.get(call.peer);
    if (connection === undefined)
      throw new QuorateError("QUORATE_FORBIDDEN", "the connection has ended");
    return options.guard(call, connection.certificate);
  };
  const guarded = guardServices(services, guard);
  const createEndpoint = (
    bytesMax: number | null,
  ): { server: Server; take: (socket: TLSSocket) => void } => {
    const limits = bytesMax === null ? {} : { "grpc.max_receive_message_length": bytesMax };
    const server = new Server({ ...rpcChannelOptions, ...limits });
    for (const { definition, implementation } of guarded.services)
      server.addService(definition, implementation);
    const injector = server.createConnectionInjector(ServerCredentials.createInsecure());
    return { server, take: (socket) => injector.injectConnection(socket) };
  };
  const known = createEndpoint(null);
  const unknownPeers = createEndpoint(UNKNOWN_PEER_BYTES_MAX);

  let { context, authorities } = await readTls(files);
  const listener = createServer({
    ...context,
    requestCert: true,
    rejectUnauthorized: false,
    handshakeTimeout: HANDSHAKE_MS,
    ALPNProtocols: ["h2"],
  });
  listener.maxConnections = CONNECTIONS_MAX;
  listener.on("tlsClientError", (error) =>
    log.debug({ why: reasonOf(error) }, "TLS handshake failed"),
  );
  listener.on("secureConnection", (socket) => {
    socket.on("error", (error) => log.debug({ why: reasonOf(error) }, "a connection broke"));
    const certificate = certificateOf(socket, authorities);
    const connection = {
      socket,
      certificate,
      isKnown: certificate !== null && isKnown(certificate),
    };
    const peer = `${socket.remoteAddress}:${socket.remotePort}`;
    const others = [...connections.values()].filter((one) => !one.isKnown).length;
    if (!connection.isKnown && others >= UNKNOWN_PEERS_MAX) return void socket.destroy();
    connections.set(peer, connection);
    const limit = connection.isKnown ? null : setTimeout(() => socket.destroy(), UNKNOWN_PEER_MS);
    socket.on("close", () => {
      if (limit !== null) clearTimeout(limit);
      if (connections.get(peer) === connection) connections.delete(peer);
    });
    (connection.isKnown ? known : unknownPeers).take(socket);
  });

  const listening = Promise.withResolvers<void>();
  listener.once("error", (error) => listening.reject(listenError(address, error)));
  listener.listen(parseHostPort(address), () => listening.resolve());
  await listening.promise;
  listener.on("error", (error) => log.error({ error }, "error on the control port"));
  return {
    port: (listener.address() as AddressInfo).port,
    async renew() {
      ({ context, authorities } = await readTls(files));
      listener.setSecureContext(context);
      // Force cluster peers to reconnect, since their CA may have been retired.
      for (const { socket, certificate } of connections.values()) {
        if (certificate?.isOfCluster === true) socket.destroy();
      }
    },
    async recheck() {
      await guarded.recheck();
      for (const { socket, certificate, isKnown: wasKnown } of connections.values()) {
        if (wasKnown && certificate !== null && !isKnown(certificate)) socket.destroy();
      }
    },
    async close(deadlineMs) {
      listener.close();
      const stop = new AbortController();
      const ended = [known, unknownPeers].map(
        ({ server }) => new Promise<void>((resolve) => server.tryShutdown(() => resolve())),
      );
      await Promise.race([Promise.all(ended), sleep(deadlineMs, { signal: stop.signal })]);
      stop.abort();
      for (const { server } of [known, unknownPeers]) server.forceShutdown();
      for (const { socket } of connections.values()) socket.destroy();
    },
  };
}

/**
 * The context names no CA. TLS would announce it, and Go then sends no certificate of another
 * issuer, such as a login. So `certificateOf` checks the issuer, and `socket.authorized` is useless.
 */
async function readTls({ caFile, certFile, keyFile }: TlsFiles): Promise<{
  readonly context: SecureContextOptions;
  readonly authorities: readonly X509Certificate[];
}> {
  const [ca, cert, key] = await Promise.all(
    [caFile, certFile, keyFile].map(async (file) => (await readBytes(file)).toString()),
  );
  return {
    context: { cert: cert!, key: key!, minVersion: "TLSv1.3" },
    authorities: (ca!.match(PEM_CERTIFICATE) ?? []).map((pem) => new X509Certificate(pem)),
  };
}

function certificateOf(
  socket: TLSSocket,
  authorities: readonly X509Certificate[],
): PeerCertificate | null {
  const { raw } = socket.getPeerCertificate();
  if (raw === undefined) return null;
  const certificate = new X509Certificate(raw);
  const pin = pinOf(certificate.publicKey).toString("hex");
  const name = /^CN=(.*)$/m.exec(certificate.subject)?.[1] ?? "";
  const now = new Date();
  const isOfCluster =
    certificate.validFromDate <= now &&
    now <= certificate.validToDate &&
    authorities.some((one) => certificate.checkIssued(one) && certificate.verify(one.publicKey));
  return { pin, isOfCluster, name };
}

function listenError(address: string, cause: Error): QuorateError {
  const isTaken = (cause as NodeJS.ErrnoException).code === "EADDRINUSE";
  const message = isTaken ? "another process listens on this port" : cause.message;
  return new QuorateError(
    isTaken ? "QUORATE_EXISTS" : "QUORATE_CONFIG_INVALID",
    `control port ${address}: ${message}`,
    { cause },
  );
}
