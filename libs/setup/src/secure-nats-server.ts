/**
 * Configures nats-server for a cluster with `secure: true`. All connections use TLS. Clients log in
 * with a password, but other servers must present a node certificate, so a client cannot open a
 * route.
 */
import { type ClusterNetwork, QuorateError } from "@quorate/core";
import { isLoopbackAddress, withPort } from "./ip-address.ts";
import {
  type NatsRole,
  type NatsServerOptions,
  type NatsTls,
  natsServerConfig,
} from "./nats-server-config.ts";

export interface NatsLogin {
  /** A service name, "observer" or "jetstream". */
  readonly role: Exclude<NatsRole, "node">;
  readonly user: string;
  readonly password: string;
}

export interface SecureNatsServer {
  readonly cluster: string;
  readonly node: string;
  readonly network: Pick<ClusterNetwork, "nodes" | "ports">;
  /** The logins derived from every currently valid cluster key. */
  readonly logins: readonly NatsLogin[];
  readonly tls: NatsTls;
  readonly storeDir: string;
}

/** The roles that get a NATS login. */
export const NATS_ROLES: readonly NatsLogin["role"][] = [
  "membership",
  "policy-engine",
  "executor",
  "fencing-gateway",
  "notifier",
  "observer",
  "jetstream",
];

/** @throws QuorateError QUORATE_CONFIG_INVALID if the node is not in the network. */
function secureNatsServer(server: SecureNatsServer): NatsServerOptions {
  const { cluster, node, network, logins } = server;
  const { nodes, ports } = network;
  const own = nodes.find(({ name }) => name === node);
  if (own === undefined) {
    throw new QuorateError("QUORATE_CONFIG_INVALID", `${node} is not in the cluster's network`);
  }
  const host = listenHost(own.address);
  const isSingleNode = nodes.length === 1; // in cluster mode, JetStream would wait for a second server
  return {
    name: node,
    cluster,
    listen: withPort(host, ports.nats),
    clusterListen: isSingleNode ? null : withPort(host, ports.routes),
    clusterAdvertise: withPort(own.address, ports.routes),
    routes: nodes.map(({ address }) => withPort(address, ports.routes)),
    storeDir: server.storeDir,
    users: logins.map(({ role, user, password }) => ({ name: user, password, role, inbox: role })),
    observersApart: true,
    tls: server.tls,
    clientCertificates: false,
  };
}

/** Returns the text of nats-server.conf. It contains passwords, so write it with mode 0600. */
export function secureNatsConfig(server: SecureNatsServer): string {
  return natsServerConfig(secureNatsServer(server));
}

/**
 * Returns the address for nats-server to listen on. Normally this is the wildcard address, so that
 * an address change needs no restart. A loopback address is kept, so that several nodes can share a
 * machine.
 */
function listenHost(address: string): string {
  if (isLoopbackAddress(address)) return address;
  return address.includes(":") ? "::" : "0.0.0.0";
}
