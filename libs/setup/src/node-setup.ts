/** Plans an imported node's configuration, and collects the import notes for the administrator. */
import { type NetworkTimes, type NodeName, TIME_RANGES } from "@quorate/core";
import { isIpv4 } from "./ip-address.ts";
import { timeText } from "./ha-cf-duration.ts";
import type { NodeAddresses } from "./node-addresses.ts";
import type { ImportNote, OldCluster, OldTimes } from "./imported-cluster-model.ts";
import type { OldSbd } from "./sbd-config.ts";

export interface SetupNode {
  readonly name: NodeName;
  readonly address: string;
  /** True if the node votes but runs no resources. */
  readonly witness: boolean;
}

export interface SetupLink {
  readonly name: string;
  readonly port: number;
  /** The multicast group, or null for unicast. */
  readonly multicast: string | null;
  readonly addresses: ReadonlyMap<NodeName, string>;
}

export interface NodeSetup {
  readonly cluster: string;
  readonly node: NodeName;
  readonly nodes: readonly SetupNode[];
  readonly links: readonly SetupLink[];
  /** The heartbeat timers, or null for the defaults. */
  readonly times: NetworkTimes | null;
  readonly initialDeadTimeMs: number | null;
  readonly watchdog: string | null;
  /** The settings of the old sbd daemon, which take precedence over `watchdog`. */
  readonly sbd?: OldSbd;
  readonly hasCib: boolean;
}

export interface SetupChoices {
  /** The new cluster's name, or null to keep the old name. */
  readonly cluster: string | null;
  readonly node: NodeName;
  readonly witnesses: readonly Omit<SetupNode, "witness">[];
  /** True to keep the old cluster's dead time instead of using the default. */
  readonly keepTimes: boolean;
  readonly hasCib: boolean;
}

export interface PlannedSetup {
  readonly setup: NodeSetup;
  readonly notes: readonly ImportNote[];
}

/** Defaults and limits, copied from the quorate.yaml schema. */
const HEARTBEAT_PORT = 7_694;
const HEARTBEAT_MS = 100;
const DEAD_MS = 600;
const COMMAND_DEAD_MS = 5_000;
const INITIAL_DEAD_MS_MAX = 3_600_000;
const CLUSTER_LENGTH_MAX = 32;
const NETWORK_LENGTH_MAX = 40;

/** Plans the node's configuration. Every node must have an address on the first network. */
export function planNode(
  old: OldCluster,
  addresses: NodeAddresses,
  choices: SetupChoices,
): PlannedSetup {
  const notes: ImportNote[] = [];
  const nodes = [...addresses].map(([name, [address]]) => ({
    name,
    address: address ?? "",
    witness: false,
  }));
  const witnesses = choices.witnesses.map((node) => ({ ...node, witness: true }));
  const setup: NodeSetup = {
    cluster: clusterName(old, choices.cluster, notes),
    node: choices.node,
    nodes: [...nodes, ...witnesses],
    links: linksOf(old, addresses, witnesses, notes),
    times: timesOf(old.times, choices.keepTimes, notes),
    initialDeadTimeMs: initialDeadTime(old.times, notes),
    watchdog: old.watchdog,
    hasCib: choices.hasCib,
  };
  if (old.watchdog !== null) {
    const text =
      "takes effect only if quorate-watchdog.service runs and stonith-watchdog-timeout is set";
    notes.push({ kind: "changed", subject: "watchdog", line: null, text });
  }
  return { setup, notes };
}

function clusterName(old: OldCluster, chosen: string | null, notes: ImportNote[]): string {
  if (chosen !== null) return chosen;
  const before = old.cluster ?? old.clusterDefault;
  const name = before
    .replaceAll(/[^A-Za-z0-9-]/g, "-")
    .replace(/^-+/, "")
    .slice(0, CLUSTER_LENGTH_MAX);
  const cluster = name === "" ? old.clusterDefault : name;
  if (cluster !== before) {
    const withoutOption = `now "${cluster}" (at most 32 letters, digits and '-')`;
    const text = `${withoutOption}; choose another with --cluster`;
    notes.push({ kind: "changed", subject: "cluster name", line: null, text, withoutOption });
  }
  return cluster;
}

function linksOf(
  old: OldCluster,
  addresses: NodeAddresses,
  witnesses: readonly SetupNode[],
  notes: ImportNote[],
): readonly SetupLink[] {
  const count = Math.max(0, ...[...addresses.values()].map(({ length }) => length));
  const ports = new Set([HEARTBEAT_PORT]);
  return Array.from({ length: count }).flatMap((_, index): readonly SetupLink[] => {
    const { name: written, groups } = old.networks[index] ?? { name: `net${index}`, groups: [] };
    const name = written.replaceAll(/[^A-Za-z0-9:._-]/g, "-").slice(0, NETWORK_LENGTH_MAX);
    const members = new Map(
      [...addresses].flatMap(([node, all]) => {
        const address = all[index] ?? null;
        return address === null ? [] : [[node, address] as const];
      }),
    );
    if (members.size < Math.min(2, addresses.size)) {
      const order = index === 1 ? "a second time" : `for network number ${index + 1}`;
      const text =
        `skipped, because the nodes' addresses on it are unknown. ` +
        `Give --address NODE=ADDRESS ${order} for each node`;
      notes.push({ kind: "missing", subject: `network ${name}`, line: null, text });
      return [];
    }
    const absent = [...addresses.keys()].filter((node) => !members.has(node));
    if (absent.length > 0) {
      const text = `excludes ${absent.join(", ")} (no known address on this network)`;
      notes.push({ kind: "changed", subject: `network ${name}`, line: null, text });
    }
    if (index === 0) for (const node of witnesses) members.set(node.name, node.address);
    const link = { name: `udp:${name}`, port: HEARTBEAT_PORT, multicast: null, addresses: members };
    const ofGroups = groups.map((group) => {
      const port = freePort(group.port, ports);
      const text = `${group.address} port ${port}, in addition to unicast heartbeats`;
      const kind = port === group.port ? "taken" : "changed";
      notes.push({ kind, subject: `multicast on ${name}`, line: null, text });
      return { name: `udp:${name}-group-${port}`, port, multicast: group.address };
    });
    const ipv4 = new Map([...members].filter(([, address]) => isIpv4(address)));
    return [link, ...ofGroups.map((group) => ({ ...group, addresses: ipv4 }))];
  });
}

/** Reserves the first free port from `wanted` upwards. Each multicast group needs its own port. */
function freePort(wanted: number, taken: Set<number>): number {
  let port = wanted;
  while (taken.has(port)) port = (port % 65_535) + 1;
  taken.add(port);
  return port;
}

function timesOf(old: OldTimes, keep: boolean, notes: ImportNote[]): NetworkTimes | null {
  const { deadTimeName: subject, deadTimeDefaultMs } = old;
  const before = old.deadTimeMs ?? deadTimeDefaultMs;
  if (!keep) {
    const text =
      `a node is suspected after ${timeText(DEAD_MS)} of silence, not ${timeText(before)}, ` +
      `and is lost when pause-tolerance has passed or its power is off`;
    notes.push({ kind: "changed", subject, line: null, text });
    return null;
  }
  const deadTimeMs = within(before, TIME_RANGES.deadTimeMs);
  const beat = within(old.beatIntervalMs ?? HEARTBEAT_MS, TIME_RANGES.beatIntervalMs);
  const beatIntervalMs = Math.min(beat, Math.floor(deadTimeMs / 3));
  const text =
    `a node is suspected after ${timeText(deadTimeMs)} of silence, ` +
    `with a heartbeat every ${timeText(beatIntervalMs)}`;
  const kind = deadTimeMs === before && beatIntervalMs === beat ? "taken" : "changed";
  notes.push({ kind, subject, line: null, text });
  return {
    beatIntervalMs,
    deadTimeMs,
    commandDeadTimeMs: Math.max(COMMAND_DEAD_MS, deadTimeMs),
  };
}

function initialDeadTime({ initialDeadTimeMs: ms }: OldTimes, notes: ImportNote[]): number | null {
  if (ms === null) return null;
  const kept = within(ms, [0, INITIAL_DEAD_MS_MAX]);
  const text = `a cold start waits ${timeText(kept)} for missing nodes`;
  notes.push({ kind: kept === ms ? "taken" : "changed", subject: "initdead", line: null, text });
  return kept;
}

function within(value: number, [min, max]: readonly [number, number]): number {
  return Math.min(max, Math.max(min, value));
}
