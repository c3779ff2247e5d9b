/**
 * Generates an imported node's files, except the CIB. The output must stay byte-identical for the
 * same setup and secrets, because a repeated import compares it with the existing files.
 */
import { withPort } from "./ip-address.ts";
import { natsServerConfig } from "./nats-server-config.ts";
import type { NodeSetup } from "./node-setup.ts";
import { NATS_PORT, NATS_ROUTE_PORT, NATS_USER } from "./defaults.ts";
import { plainYaml, secureYaml } from "./imported-yaml.ts";

/**
 * The names of the secrets that all nodes share. Each name is an input to the key derivation, so
 * changing a name changes the secret.
 */
const SECRET_PURPOSES = [
  "cluster key",
  "nats password",
  "nats route password",
  "nats observer password",
] as const;

export type SecretPurpose = (typeof SECRET_PURPOSES)[number];

export interface SetupFile {
  /** The file's path, relative to the configuration directory. */
  readonly path: string;
  readonly text: string;
  /** True if the file must be readable only by its owner. */
  readonly secret: boolean;
}

/** Returns the files for `secure: true`, where all other secrets derive from the cluster key. */
export function secureFiles(
  setup: NodeSetup,
  secret: (purpose: SecretPurpose) => string,
): readonly SetupFile[] {
  return [
    { path: "quorate.yaml", text: secureYaml(setup), secret: false },
    { path: "nats-server.conf", text: NATS_INCLUDE_STUB, secret: true },
    { path: "keys/cluster.key", text: `${secret("cluster key")}\n`, secret: true },
    { path: "keys/nats.password", text: NO_PASSWORD, secret: true },
  ];
}

/**
 * Placeholder contents for nats-server.conf and nats.password. The files must exist, because
 * scripts written for Quorate 0.2.0 copy both files and append to nats-server.conf. The include
 * path must match the path in the systemd unit.
 */
const NATS_INCLUDE_STUB = `# Quorate writes the configuration of this node's nats-server itself. Settings of your own belong in
# nats-server-more.conf, beside this file.
include ../../quorate-bus/nats-server.conf
`;
const NO_PASSWORD = "not used: all passwords on the bus follow from cluster.key\n";

/** Returns the files for a cluster without TLS, whose addresses and NATS settings are in files. */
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
  const isSingleNode = nodes.length === 1;
  const config = natsServerConfig({
    name: node,
    cluster,
    listen: withPort(address, NATS_PORT),
    clusterListen: isSingleNode ? null : withPort(address, NATS_ROUTE_PORT),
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
