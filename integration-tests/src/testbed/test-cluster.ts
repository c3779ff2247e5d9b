/**
 * Starts a cluster for one test file. The cluster comes with an event log, query helpers, and a
 * check that no resource runs on two nodes.
 */
import { mkdirSync, mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { type ClusterStatus, type ResourceStatus } from "@quorate/wire";
import { type RunResult, runProcess } from "@quorate/runtime";
import { findNatsServer } from "@quorate/fixtures/nats-server";
import {
  type AgentProvider,
  type Disks,
  groupAgents,
  makeDirectoryDisks,
  makeLoopDisks,
} from "./agents.ts";
import { type Cleanups, runCleanups } from "./cleanups.ts";
import { type GroupAgents, clusterCib } from "./cluster-cib.ts";
import { type Cluster, makeNetwork, removeNetwork, makeTestbed } from "./cluster.ts";
import { mountDataDisks, removeDataDisks } from "./data-disks.ts";
import { type EventLog, followCluster } from "./event-log.ts";
import { cliArguments, installation } from "@quorate/fixtures/installation";
import { type Layout, makeLayout } from "./cluster-addresses-and-paths.ts";
import type { NodeLayout } from "./cluster-addresses-and-paths.ts";
import type { Release } from "./machine.ts";
import {
  type Owners,
  type OwnershipWatch,
  ownersNow,
  watchOwnership,
} from "./double-active-resource-detector.ts";
import { findResourceAgents } from "./resource-agents.ts";
import { mountRunDirectory } from "./run-directories.ts";

export interface TestClusterOptions {
  readonly nodes: number;
  readonly groups: number;
  /**
   * The number of nodes that bootstrap the cluster. The other machines stay off and are not
   * members. Default: all nodes.
   */
  readonly bootstrapNodes?: number;
  /** Nodes that vote but run no resources. Default: none. */
  readonly witnesses?: readonly string[];
  /** If false, the nats-servers cannot reach each other. Needs `secure: false`. */
  readonly routes?: boolean;
  /**
   * The value of `membership.deadTimeMs`. Default: `QUORATE_TEST_DEAD_TIME_MS` if set, otherwise
   * Quorate's default.
   */
  readonly deadTimeMs?: number;
  /** If true, all traffic is encrypted, as after `quorate init`. Default: true. */
  readonly secure?: boolean;
  /** Default: a random key. */
  readonly clusterKey?: string;
  /** The port on which each node serves metrics. Default: none. */
  readonly metricsPort?: number;
  /** The timeout for all groups to run. Default: twice STEP_TIMEOUT_MS. */
  readonly settledMs?: number;
  readonly programs?: NodeLayout;
  /**
   * Returns the version of Quorate that is installed on a node. Default: the version under test.
   */
  readonly releaseOf?: (node: string) => Release;
  /** The provider of the resource agents. Default: `quorate`. */
  readonly agents?: AgentProvider;
  /** The directories in which the nodes look for fence agents. Default: `/usr/sbin`. */
  readonly fenceAgents?: readonly string[];
  /** The timeout for one call of `cli`. Default: 30 s. */
  readonly cliTimeoutMs?: number;
  /** Default: debug. */
  readonly logLevel?: string;
  /** Cluster properties, in addition to the defaults of `clusterCib`. */
  readonly properties?: Readonly<Record<string, string>>;
  /** If set, each node's data directory is a separate disk of this size. Needs namespaces. */
  readonly dataDiskMb?: number;
  /** The monitor interval of the PVFS2 servers. */
  readonly serverMonitorSeconds?: number;
  /**
   * Returns the entries of `notifier.sinks`. Called once servers can listen on
   * `layout.hostAddress`.
   */
  readonly sinks?: (layout: Layout) => Promise<readonly object[]>;
}

export interface TestCluster extends Cluster {
  readonly events: EventLog;
  readonly owners: OwnershipWatch;
  /** Returns the status as `node` sees it. Default: any node that is on. */
  status(node?: string): Promise<ClusterStatus>;
  /** Returns the node that runs the whole group, or null if no node does. */
  nodeOf(group: number): Promise<string | null>;
  /**
   * Waits until all groups run somewhere and `nodes` are online. By default, `nodes` are all
   * powered-on nodes except witnesses.
   */
  settled(nodes?: readonly string[]): Promise<ClusterStatus>;
  /** Kills the nodes without warning. Their outlets stay on. */
  crash(...nodes: string[]): Promise<void>;
  /** Switches the nodes' outlets on and boots them. */
  powerOn(...nodes: string[]): Promise<void>;
  /** Runs the `quorate` command against a node. */
  cli(node: string, ...args: string[]): Promise<RunResult>;
  outletOf(node: string): number;
  close(): Promise<void>;
}

/** The kind of machine: namespaces if the runner set them up, otherwise processes on loopback. */
export const KIND: "loopback" | "namespaces" =
  process.env["QUORATE_TEST_KIND"] === "namespaces" ? "namespaces" : "loopback";
/** The timeout for one step of a scenario, generous enough for a busy machine. */
export const STEP_TIMEOUT_MS = 60_000;
const CLI_TIMEOUT_MS = 30_000;
let clusters = 0;

/** Returns the directory for agents that a test writes itself, as `<provider>/<type>`. */
export function testAgents(dir: string): string {
  return join(dir, "agents");
}

export async function startTestCluster(options: TestClusterOptions): Promise<TestCluster> {
  clusters += 1;
  const dir = mkdtempSync(join(process.env["QUORATE_TEST_DIR"] ?? tmpdir(), "cluster-"));
  const cleanups: Cleanups = [
    () => (isKept() ? undefined : rmSync(dir, { recursive: true, force: true })),
  ];
  try {
    return await bringUp(dir, options, cleanups);
  } catch (error) {
    await runCleanups(cleanups);
    throw error;
  }
}

function isKept(): boolean {
  return process.env["QUORATE_TEST_KEEP"] === "1";
}

async function bringUp(
  dir: string,
  options: TestClusterOptions,
  cleanups: Cleanups,
): Promise<TestCluster> {
  const { cacheDir } = installation;
  const [natsServer, ocfRoot] = await Promise.all([
    findNatsServer(cacheDir),
    findResourceAgents(cacheDir),
  ]);
  const network =
    KIND === "namespaces"
      ? "10.77.0"
      : `127.${64 + (process.pid % 128)}.${(process.pid + clusters) % 250}`;
  const layout = makeLayout({
    cluster: "test",
    dir,
    network,
    nodes: options.nodes,
    groups: options.groups,
  });
  await makeNetwork(layout, KIND);
  cleanups.push(() => removeNetwork(KIND));
  const disks = KIND === "namespaces" ? await makeLoopDisks(layout) : makeDirectoryDisks(layout);
  cleanups.push(() => disks.release());
  if (options.dataDiskMb !== undefined) {
    await mountDataDisks(layout, options.dataDiskMb);
    cleanups.push(() => removeDataDisks(layout, isKept()));
  }
  if (KIND === "namespaces")
    for (const place of layout.nodes) cleanups.push(mountRunDirectory(place));
  const sinks = (await options.sinks?.(layout)) ?? [];
  const agents = agentsOf(layout, disks, options);
  const deadTimeMs = options.deadTimeMs ?? Number(process.env["QUORATE_TEST_DEAD_TIME_MS"] ?? 0);
  const cluster = await makeTestbed({
    layout,
    kind: KIND,
    clusterKey: options.clusterKey,
    programs: {
      nodeBinary: process.execPath,
      natsServer,
      layout: options.programs ?? "node",
      ...(options.releaseOf === undefined ? {} : { releaseOf: options.releaseOf }),
    },
    settings: {
      ocfRoot: ocfRoot ?? "/usr/lib/ocf",
      ocfAgents: [
        join(installation.root, "deploy", "ocf"),
        join(ocfRoot ?? "/usr/lib/ocf", "resource.d"),
        testAgents(dir),
      ],
      fenceAgents: options.fenceAgents ?? ["/usr/sbin"],
      initialDeadTimeMs: 60_000,
      logLevel: options.logLevel ?? "debug",
      firstLeader: "node1",
      sinks,
      bootstrapNodes: options.bootstrapNodes ?? options.nodes,
      witnesses: options.witnesses ?? [],
      routes: options.routes ?? true,
      secure: options.secure ?? true,
      ...(deadTimeMs === 0 ? {} : { deadTimeMs }),
      ...(options.metricsPort === undefined ? {} : { metricsPort: options.metricsPort }),
    },
    initialCib: (pdu) =>
      clusterCib({
        layout,
        groups: options.groups,
        agents,
        pdu,
        properties: options.properties ?? {},
      }),
  });
  cleanups.push(() => cluster.stop());
  const startedMs = performance.now();
  const bootstrapNodes = [...cluster.machines.values()].slice(0, options.bootstrapNodes);
  await Promise.all(bootstrapNodes.map((machine) => machine.powerOn()));
  const events = followCluster(cluster);
  const owners = watchOwnership(cluster);
  cleanups.push(
    () => events.close(),
    () => owners.stop(),
  );
  const made: TestCluster = {
    ...cluster,
    events,
    owners,
    ...questions(cluster, options),
    ...powerControls(cluster),
    close: () => runCleanups(cleanups),
  };
  await made.settled();
  measured("from power on to all groups running", performance.now() - startedMs);
  return made;
}

function agentsOf(
  layout: Layout,
  disks: Disks,
  { serverMonitorSeconds, agents: provider }: TestClusterOptions,
): GroupAgents {
  mkdirSync(layout.dir, { recursive: true });
  const agents = groupAgents(layout, {
    kind: KIND,
    disks,
    ...(provider === undefined ? {} : { provider }),
  });
  if (serverMonitorSeconds === undefined) return agents;
  return {
    ...agents,
    daemon: (group) => {
      const daemon = agents.daemon(group);
      return {
        ...daemon,
        monitorSeconds: serverMonitorSeconds,
        parameters: { ...daemon.parameters, check_timeout: "2" },
      };
    },
  };
}

function questions(
  cluster: Cluster,
  options: TestClusterOptions,
): Pick<TestCluster, "status" | "nodeOf" | "settled" | "cli" | "outletOf"> {
  const { witnesses = [], settledMs = 2 * STEP_TIMEOUT_MS } = options;
  const someNode = (): string => {
    const on = [...cluster.machines].find(([, machine]) => machine.isOn());
    if (on === undefined) throw new Error("no machine is on");
    return on[0];
  };
  const status = (node = someNode()): Promise<ClusterStatus> => cluster.client(node).status();
  return {
    status,
    nodeOf: async (group) => placeOf(await status(), group),
    async settled(
      nodes = [...cluster.machines]
        .filter(([node, machine]) => machine.isOn() && !witnesses.includes(node))
        .map(([node]) => node),
    ) {
      const groups = [...cluster.layout.virtualAddresses.keys()];
      return cluster.until(
        `all groups to run and ${nodes.join(", ")} to be online`,
        async () => {
          const now = await status(nodes[0]);
          const online = nodes.every((name) =>
            now.nodes.some(
              (node) => node.name === name && node.online && !node.pending && !node.unclean,
            ),
          );
          if (!now.haveQuorum || !online || !devicesRun(now)) return null;
          const places = groups.map((group) => placeOf(now, group));
          if (places.includes(null)) return null;
          const owners = ownersNow(cluster);
          return places.every((node, group) => isHeldBy(node, owners(group))) ? now : null;
        },
        settledMs,
      );
    },
    cli: async (node, ...args) => {
      const socket = `unix:${join(cluster.machine(node).place.dir, "run", "policy-engine.sock")}`;
      return runProcess({
        command: process.execPath,
        args: [...cliArguments(), "--connect", socket, ...args],
        env: { PATH: process.env["PATH"] ?? "", HOME: cluster.layout.dir },
        timeoutMs: options.cliTimeoutMs ?? CLI_TIMEOUT_MS,
      }).result;
    },
    outletOf: (node) => cluster.layout.nodes.findIndex(({ name }) => name === node) + 1,
  };
}

function powerControls(cluster: Cluster): Pick<TestCluster, "crash" | "powerOn"> {
  return {
    async crash(...nodes) {
      await Promise.all(nodes.map((node) => cluster.machine(node).powerOff()));
    },
    async powerOn(...nodes) {
      await Promise.all(
        nodes.map(async (node) => {
          const outlet = cluster.layout.nodes.findIndex(({ name }) => name === node) + 1;
          await cluster.pdu.command(outlet, 1);
          if (!cluster.pdu.state()[outlet]) throw new Error(`the power switch keeps ${node} off`);
          await cluster.machine(node).powerOn();
        }),
      );
    },
  };
}

function placeOf({ resources }: ClusterStatus, group: number): string | null {
  const members = resources.find(({ id }) => id === `server${group}`)?.children ?? [];
  const nodes = new Set(members.flatMap((member) => member.nodes));
  const [node] = nodes;
  return node !== undefined && nodes.size === 1 && members.every(isStarted) ? node : null;
}

/**
 * True if the machines' kernels confirm that only `node` holds the group. The cluster status is not
 * enough, because the status may be stale.
 */
function isHeldBy(node: string | null, owners: Owners): boolean {
  return (
    node !== null &&
    [owners.address, owners.disk, owners.server].every(
      (nodes) => nodes.length === 1 && nodes[0] === node,
    )
  );
}

/** True if a fence device instance runs on every online node that is not in standby. */
function devicesRun({ resources, nodes }: ClusterStatus): boolean {
  const instances = resources
    .filter(({ kind }) => kind === "clone")
    .flatMap(({ children }) => children);
  return (
    instances.filter(isStarted).length ===
    nodes.filter(({ online, standby }) => online && !standby).length
  );
}

function isStarted({ role, failed }: ResourceStatus): boolean {
  return role === "Started" && !failed;
}

/** Prints a measured time. Times are never asserted, because the machine may be busy. */
export function measured(what: string, ms: number): void {
  process.stdout.write(`    ${String(Math.round(ms)).padStart(7)} ms  ${what}\n`);
}
