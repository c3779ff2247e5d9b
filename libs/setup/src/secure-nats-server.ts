/**
 * The nats-server of a node in a cluster with `secure: true`. TLS everywhere: other servers show
 * the certificate of a node, so no user can open a route; clients log in with a password.
 */
import { type ClusterNetwork, QuorateError } from "@quorate/core";
import { isLoopbackAddress, withPort } from "./address-text.ts";
import {
  type NatsRole,
  type NatsServerOptions,
  type NatsTls,
  natsServerConfig,
} from "./nats-server-config.ts";

export interface NatsLogin {
  /** The role is the name of the service, "observer" or "jetstream". */
  readonly role: Exclude<NatsRole, "node">;
  readonly user: string;
  readonly password: string;
}

export interface SecureNatsServer {
  readonly cluster: string;
  readonly node: string;
  readonly network: Pick<ClusterNetwork, "nodes" | "ports">;
  /** Of all cluster keys that count. */
  readonly logins: readonly NatsLogin[];
  readonly tls: NatsTls;
  readonly storeDir: string;
}

/** Who logs in. */
export const NATS_ROLES: readonly NatsLogin["role"][] = [
  "membership",
  "policy-engine",
  "executor",
  "fencing-gateway",
  "notifier",
  "observer",
  "jetstream",
];

/** @throws QuorateError QUORATE_CONFIG_INVALID when the network does not have the node. */
function secureNatsServer(server: SecureNatsServer): NatsServerOptions {
  const { cluster, node, network, logins } = server;
  const { nodes, ports } = network;
  const own = nodes.find(({ name }) => name === node);
  if (own === undefined) {
    throw new QuorateError("QUORATE_CONFIG_INVALID", `${node} is not in the cluster's network`);
  }
  const others = nodes.filter((one) => one !== own);
  const host = listenHost(own.address);
  const isAlone = others.length === 0; // JetStream would wait for another server
  return {
    name: node,
    cluster,
    listen: withPort(host, ports.nats),
    clusterListen: isAlone ? null : withPort(host, ports.routes),
    clusterAdvertise: withPort(own.address, ports.routes),
    routes: others.map(({ address }) => withPort(address, ports.routes)),
    storeDir: server.storeDir,
    users: logins.map(({ role, user, password }) => ({ name: user, password, role, inbox: role })),
    observersApart: true,
    tls: server.tls,
    clientCertificates: false,
  };
}

/** The text of nats-server.conf. Holds passwords: write it with mode 0600. */
export function secureNatsConfig(server: SecureNatsServer): string {
  return natsServerConfig(secureNatsServer(server));
}

/**
 * All interfaces, so that a new address needs no restart. Nodes that share one machine have a
 * loopback address each.
 */
function listenHost(address: string): string {
  if (isLoopbackAddress(address)) return address;
  return address.includes(":") ? "::" : "0.0.0.0";
}
