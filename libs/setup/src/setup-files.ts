/** The files of a node, but for its CIB. The same setup and secrets make the same files. */
import { withPort } from "./address-text.ts";
import { natsServerConfig } from "./nats-server-config.ts";
import type { NodeSetup } from "./node-setup.ts";
import { NATS_PORT, NATS_ROUTE_PORT, NATS_USER } from "./places.ts";
import { plainYaml, secureYaml } from "./quorate-yaml.ts";

/** What all nodes must share, and nobody else may know. */
const SECRET_PURPOSES = [
  "cluster key",
  "nats password",
  "nats route password",
  "nats observer password",
] as const;

export type SecretPurpose = (typeof SECRET_PURPOSES)[number];

export interface SetupFile {
  /** Below the folder of the configuration. */
  readonly path: string;
  readonly text: string;
  /** Only its owner may read it. */
  readonly secret: boolean;
}

/** Of a cluster with `secure: true`: all else that its nodes share follows from the cluster key. */
export function secureFiles(
  setup: NodeSetup,
  secret: (purpose: SecretPurpose) => string,
): readonly SetupFile[] {
  return [
    { path: "quorate.yaml", text: secureYaml(setup), secret: false },
    { path: "nats-server.conf", text: NATS_OF_QUORATE, secret: true },
    { path: "keys/cluster.key", text: `${secret("cluster key")}\n`, secret: true },
    { path: "keys/nats.password", text: NO_PASSWORD, secret: true },
  ];
}

/**
 * Scripts written for version 0.2.0 copy these two by their names, and add to the first one. The
 * path is that of the unit.
 */
const NATS_OF_QUORATE = `# Quorate writes the configuration of this node's nats-server itself. Settings of your own belong in
# nats-server-more.conf, beside this file.
include ../../quorate-bus/nats-server.conf
`;
const NO_PASSWORD = "not used: all passwords on the bus follow from cluster.key\n";

/** Of a cluster that has its addresses and the configuration of the bus in files, without TLS. */
export function plainFiles(
  setup: NodeSetup,
  secret: (purpose: SecretPurpose) => string,
): readonly SetupFile[] {
  return [
    { path: "quorate.yaml", text: plainYaml(setup), secret: false },
    { path: "nats-server.conf", text: natsText(setup, secret), secret: true },
    { path: "keys/cluster.key", text: `${secret("cluster key")}\n`, secret: true },
    { path: "keys/nats.password", text: `${secret("nats password")}\n`, secret: true },
  ];
}

function natsText(setup: NodeSetup, secret: (purpose: SecretPurpose) => string): string {
  const { cluster, node, nodes } = setup;
  const address = nodes.find(({ name }) => name === node)?.address ?? "";
  const isAlone = nodes.length === 1;
  const config = natsServerConfig({
    name: node,
    cluster,
    listen: withPort(address, NATS_PORT),
    clusterListen: isAlone ? null : withPort(address, NATS_ROUTE_PORT),
    routes: nodes.map((one) => withPort(one.address, NATS_ROUTE_PORT)),
    storeDir: "/var/lib/quorate-nats",
    routeUser: { user: "route", password: secret("nats route password") },
    users: [
      { name: NATS_USER, password: secret("nats password"), role: "node" },
      { name: "observer", password: secret("nats observer password"), role: "observer" },
    ],
  });
  const about = [
    "# Written by `quorate import`: the nats-server of one node. It holds passwords.",
    "# The user observer reads events and can do nothing else. TLS: deploy/nats-server.conf.",
  ];
  return `${about.join("\n")}\n${config}`;
}
