/**
 * Periodically checks which machines really have each group's IP address, mount and server process,
 * and records every case in which two nodes have the same resource. Fencing exists to prevent such
 * cases, so every test watches for them.
 */
import { readFileSync, readdirSync } from "node:fs";
import type { Cluster } from "./cluster.ts";
import { mountPoint } from "./agents.ts";
import type { Holdings } from "./machine.ts";

/** A running fake pvfs2-server. */
export interface Server {
  readonly pid: number;
  readonly group: number;
  readonly node: string;
}

export interface Owners {
  readonly address: readonly string[];
  readonly disk: readonly string[];
  readonly server: readonly string[];
}

export interface OwnershipWatch {
  /** Describes each time that a resource had two owners. Must stay empty. */
  conflicts(): readonly string[];
  /** The number of samples so far. */
  samples(): number;
  /**
   * Returns the nodes that held any of the group's resources since the wall-clock time `sinceMs`.
   */
  heldSince(group: number, sinceMs: number): ReadonlySet<string>;
  /**
   * Returns the wall-clock time at which the node last held one of the group's resources, or null
   * if the node never held one.
   */
  lastHeldMs(group: number, node: string): number | null;
  stop(): void;
}

const ADDRESSES_EVERY_MS = 20;
/**
 * Server processes are checked only in every Nth sample, because finding them reads all of /proc.
 */
const SERVERS_EVERY_SAMPLES = 6;
const CONFLICTS_MAX = 20;

/**
 * Returns, for each of the group's resources, the distinct nodes that currently hold the resource.
 */
export function ownersOf(cluster: Cluster, group: number): Owners {
  return ownersNow(cluster)(group);
}

/** Like `ownersOf`, but takes one sample for all groups, because scanning /proc is expensive. */
export function ownersNow(cluster: Cluster): (group: number) => Owners {
  const holdings = holdingsOf(cluster);
  const servers = serversOf(cluster);
  return (group) => {
    const nodes = servers.filter((server) => server.group === group).map(({ node }) => node);
    return { ...holders(cluster, group, holdings), server: [...new Set(nodes)].sort() };
  };
}

/** True if no node holds the group's address, disk or server. */
export function isHeldByNobody({ address, disk, server }: Owners): boolean {
  return address.length + disk.length + server.length === 0;
}

/**
 * Finds all running PVFS2 servers by their command line. Each server's node is read from the
 * server's environment.
 */
export function serversOf(cluster: Cluster): Server[] {
  const servers: Server[] = [];
  for (const name of readdirSync("/proc")) {
    if (!/^\d+$/.test(name)) continue;
    const words = read(`/proc/${name}/cmdline`).split("\0");
    if (!words.some((word) => word.endsWith("pvfs2-standin-server")) || words.includes("-f"))
      continue;
    const group = Number(
      /^server(\d+)$/.exec(words[words.indexOf("-a") + 1] ?? "")?.[1] ?? Number.NaN,
    );
    const environment = read(`/proc/${name}/environ`);
    const node = cluster.layout.nodes.find(({ dir }) => environment.includes(`${dir}/`))?.name;
    if (node !== undefined && !Number.isNaN(group))
      servers.push({ pid: Number(name), group, node });
  }
  return servers;
}

export function watchOwnership(cluster: Cluster): OwnershipWatch {
  const conflicts: string[] = [];
  /** For each group, the time at which each node last held one of the group's resources. */
  const heldMs = cluster.layout.virtualAddresses.map(() => new Map<string, number>());
  let samples = 0;
  const note = (group: number, what: string, nodes: readonly string[]): void => {
    const atMs = Date.now();
    for (const node of nodes) heldMs[group]!.set(node, atMs);
    if (new Set(nodes).size > 1 && conflicts.length < CONFLICTS_MAX)
      conflicts.push(
        `${new Date(atMs).toISOString()}: the ${what} of server${group} is held by ${nodes.join(" and ")}`,
      );
  };
  const sample = (): void => {
    samples += 1;
    const holdings = holdingsOf(cluster);
    for (const group of cluster.layout.virtualAddresses.keys()) {
      const { address, disk } = holders(cluster, group, holdings);
      note(group, "address", address);
      note(group, "disk", disk);
    }
    if (samples % SERVERS_EVERY_SAMPLES !== 0) return;
    const servers = serversOf(cluster);
    for (const group of cluster.layout.virtualAddresses.keys())
      note(
        group,
        "server",
        servers.filter((server) => server.group === group).map(({ node }) => node),
      );
  };
  const timer = setInterval(sample, ADDRESSES_EVERY_MS);
  return {
    conflicts: () => conflicts,
    samples: () => samples,
    heldSince: (group, sinceMs) =>
      new Set([...heldMs[group]!].filter(([, atMs]) => atMs >= sinceMs).map(([node]) => node)),
    lastHeldMs: (group, node) => heldMs[group]!.get(node) ?? null,
    stop: () => clearInterval(timer),
  };
}

interface NodeHoldings extends Holdings {
  readonly node: string;
}

function holdingsOf(cluster: Cluster): NodeHoldings[] {
  return [...cluster.machines].map(([node, machine]) => ({ node, ...machine.holdings() }));
}

function holders(
  cluster: Cluster,
  group: number,
  holdings: readonly NodeHoldings[],
): Omit<Owners, "server"> {
  const [address, mount] = [
    cluster.layout.virtualAddresses[group]!,
    mountPoint(cluster.layout, group),
  ];
  return {
    address: holdings
      .filter(({ addresses }) => addresses.includes(address))
      .map(({ node }) => node),
    disk: holdings.filter(({ mounts }) => mounts.includes(mount)).map(({ node }) => node),
  };
}

function read(file: string): string {
  try {
    return readFileSync(file, "latin1");
  } catch {
    return ""; // the process has exited
  }
}
