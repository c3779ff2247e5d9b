/** Writes the files that a machine needs before it boots: configuration, keys and boot id. */
import { randomUUID } from "node:crypto";
import { mkdirSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { type ClusterNetwork } from "@quorate/core";
import { writeBusFiles, writeNetwork } from "@quorate/runtime";
import { natsServerConfig } from "@quorate/setup";
import {
  HEARTBEAT_PORT,
  CONTROL_PORT,
  type Layout,
  NATS_PORT,
  type TestNode,
  ROUTE_PORT,
} from "./cluster-addresses-and-paths.ts";

export interface NodeSettings {
  readonly layout: Layout;
  readonly clusterKey: string;
  /** The path of the initial CIB, or null for an empty CIB. */
  readonly initialCib: string | null;
  readonly ocfRoot: string;
  readonly ocfAgents: readonly string[];
  readonly fenceAgents: readonly string[];
  /** The entries of `notifier.sinks`. */
  readonly sinks: readonly object[];
  readonly initialDeadTimeMs: number;
  /** A node that gets a shorter election timeout, so that it most likely becomes the first DC. */
  readonly firstLeader?: string | null;
  readonly logLevel: string;
  /**
   * The number of nodes that bootstrap the cluster. The configuration of these nodes lists no other
   * nodes. Default: all nodes.
   */
  readonly bootstrapNodes?: number;
  /** Nodes that vote but run no resources. Default: none. */
  readonly witnesses?: readonly string[];
  /** If false, the nats-servers cannot reach each other. Needs `secure: false`. */
  readonly routes?: boolean;
  /**
   * The value of `membership.deadTimeMs`. The heartbeat interval is set to a sixth of this value.
   * By default, both keep Quorate's defaults.
   */
  readonly deadTimeMs?: number;
  /** If true, all traffic is encrypted, as after `quorate init`. Default: true. */
  readonly secure?: boolean;
  /** The port on which each node serves metrics. Default: none. */
  readonly metricsPort?: number;
}

export async function writeNodeFiles(place: TestNode, settings: NodeSettings): Promise<void> {
  for (const folder of ["data", "run", "nats", "log"])
    mkdirSync(join(place.dir, folder), { recursive: true });
  writeFileSync(join(place.dir, "cluster.key"), settings.clusterKey, { mode: 0o600 });
  writeFileSync(
    join(place.dir, "quorate.yaml"),
    `${JSON.stringify(nodeConfig(place, settings), null, 2)}\n`,
  );
  if (settings.secure === false)
    return writeFileSync(join(place.dir, "nats.conf"), natsConfig(place, settings), {
      mode: 0o600,
    });
  const { layout, clusterKey } = settings;
  const paths = { data: join(place.dir, "data") };
  const network = networkOf(place, settings);
  await writeNetwork(paths, network);
  await writeBusFiles({
    paths,
    cluster: layout.cluster,
    node: place.name,
    network,
    ring: { key: clusterKey, former: null },
    now: new Date(),
  });
}

function networkOf(place: TestNode, settings: NodeSettings): ClusterNetwork {
  const nodes = knownNodes(place, settings);
  return {
    nodes: nodes.map(({ name, address }) => ({
      name,
      address,
      witness: settings.witnesses?.includes(name) === true,
    })),
    links: [
      {
        name: "udp:lan",
        port: HEARTBEAT_PORT,
        addresses: Object.fromEntries(nodes.map(({ name, address }) => [name, address])),
      },
    ],
    ports: { nats: NATS_PORT, routes: ROUTE_PORT, control: CONTROL_PORT },
  };
}

/**
 * Writes a new boot id. Test machines share the host's kernel, so each machine keeps a fake boot id
 * in a file. Also clears the agents' state, which a real machine loses with its /run.
 */
export function beginBoot(place: TestNode): string {
  rmSync(join(place.dir, "run", "agents"), { recursive: true, force: true });
  const bootId = randomUUID();
  writeFileSync(join(place.dir, "boot-id"), `${bootId}\n`);
  return bootId;
}

/**
 * Returns the nodes to list in a node's configuration. Bootstrap nodes list only each other, and
 * nodes that are added later list all nodes.
 */
function knownNodes(
  place: TestNode,
  { layout: { nodes }, bootstrapNodes = nodes.length }: NodeSettings,
): readonly TestNode[] {
  const made = nodes.slice(0, bootstrapNodes);
  return made.includes(place) ? made : nodes;
}

/** Returns the contents of quorate.yaml. It is written as JSON, which is valid YAML. */
function nodeConfig(place: TestNode, settings: NodeSettings): object {
  const { layout } = settings;
  const nodes = knownNodes(place, settings);
  const others = nodes.filter(({ name }) => name !== place.name);
  const places = {
    nodes: nodes.map(({ name, address }) => ({
      name,
      address,
      ...(settings.witnesses?.includes(name) === true ? { witness: true } : {}),
    })),
    nats: { servers: [place, ...others].map(({ address }) => `nats://${address}:${NATS_PORT}`) },
  };
  const links = [
    {
      name: "udp:lan",
      port: HEARTBEAT_PORT,
      addresses: Object.fromEntries(nodes.map(({ name, address }) => [name, address])),
    },
  ];
  return {
    cluster: layout.cluster,
    node: place.name,
    ...(settings.secure === false ? places : { secure: true }),
    paths: {
      data: join(place.dir, "data"),
      run: join(place.dir, "run"),
      bootId: join(place.dir, "boot-id"),
      keyFile: join(place.dir, "cluster.key"),
      ocfRoot: settings.ocfRoot,
      ocfAgents: [...settings.ocfAgents],
      fenceAgents: [...settings.fenceAgents],
    },
    membership: { ...pace(settings), ...(settings.secure === false ? { links } : {}) },
    policyEngine: {
      initialCib: settings.initialCib,
      initialDeadTimeMs: settings.initialDeadTimeMs,
      electionTicks: settings.firstLeader === place.name ? 8 : 20,
    },
    notifier: { sinks: [...settings.sinks] },
    ...(settings.metricsPort === undefined
      ? {}
      : { metrics: { listen: `${place.address}:${settings.metricsPort}` } }),
    log: { level: settings.logLevel },
  };
}

/**
 * Quorate's default for `commandDeadTimeMs`. The testbed raises that setting to `deadTimeMs` if
 * `deadTimeMs` is longer.
 */
const COMMAND_DEAD_TIME_MS = 5_000;

function pace({ deadTimeMs }: NodeSettings): object {
  if (deadTimeMs === undefined) return {};
  const commandTimeout = deadTimeMs > COMMAND_DEAD_TIME_MS ? { commandDeadTimeMs: deadTimeMs } : {};
  return { deadTimeMs, beatIntervalMs: Math.floor(deadTimeMs / 6), ...commandTimeout };
}

function natsConfig(place: TestNode, settings: NodeSettings): string {
  const { layout } = settings;
  // A single node must not configure a NATS cluster, because JetStream would wait for peers forever
  const isSingleNode = layout.nodes.length === 1;
  const peers = knownNodes(place, settings).map(({ address }) => `${address}:${ROUTE_PORT}`);
  // JetStream requires at least one route, so `routes: false` configures a route to a closed port
  const routes = settings.routes === false ? [`${place.address}:1`] : peers;
  return natsServerConfig({
    name: `${layout.cluster}-${place.name}`,
    cluster: layout.cluster,
    listen: `${place.address}:${NATS_PORT}`,
    clusterListen: isSingleNode ? null : `${place.address}:${ROUTE_PORT}`,
    routes: isSingleNode ? [] : routes,
    storeDir: join(place.dir, "nats"),
  });
}
