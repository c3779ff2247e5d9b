/** What a node of the new cluster is told, and what is said to the administrator about it. */
import { type NetworkTimes, type NodeName, TIME_RANGES } from "@quorate/core";
import { isIpv4 } from "./address-text.ts";
import { timeText } from "./heartbeat-time.ts";
import type { NodeAddresses } from "./node-addresses.ts";
import type { ImportNote, OldCluster, OldTimes } from "./old-cluster.ts";

export interface SetupNode {
  readonly name: NodeName;
  readonly address: string;
  /** Votes, and runs nothing. */
  readonly witness: boolean;
}

export interface SetupLink {
  readonly name: string;
  readonly port: number;
  /** Null: beats go to each node by itself. */
  readonly multicast: string | null;
  readonly addresses: ReadonlyMap<NodeName, string>;
}

export interface NodeSetup {
  readonly cluster: string;
  readonly node: NodeName;
  readonly nodes: readonly SetupNode[];
  readonly links: readonly SetupLink[];
  /** Null: the defaults. */
  readonly times: NetworkTimes | null;
  readonly initialDeadTimeMs: number | null;
  readonly watchdog: string | null;
  readonly hasCib: boolean;
}

export interface SetupChoices {
  /** Null: as the old cluster. */
  readonly cluster: string | null;
  readonly node: NodeName;
  readonly witnesses: readonly Omit<SetupNode, "witness">[];
  /** The old cluster's time until a node is lost, instead of the default. */
  readonly keepTimes: boolean;
  readonly hasCib: boolean;
}

export interface PlannedSetup {
  readonly setup: NodeSetup;
  readonly notes: readonly ImportNote[];
}

/** Defaults and ranges of quorate.yaml. */
const BEAT_PORT = 7_694;
const BEAT_MS = 100;
const DEAD_MS = 600;
const COMMAND_DEAD_MS = 5_000;
const INITIAL_DEAD_MS_MAX = 3_600_000;
const CLUSTER_LENGTH_MAX = 32;
const NETWORK_LENGTH_MAX = 40;

/** Each node has an address in the first network. */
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
      "resets this node only with quorate-watchdog.service and stonith-watchdog-timeout in the CIB";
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
    const text = `"${cluster}": it has only letters, digits and '-'; --cluster gives another one`;
    notes.push({ kind: "changed", subject: "name of the cluster", line: null, text });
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
  const ports = new Set([BEAT_PORT]);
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
      const order = index === 1 ? "a second time" : `as the address number ${index + 1}`;
      const text = `left out, as the nodes' addresses there are not known: give --address NODE=ADDRESS ${order} for each node`;
      notes.push({ kind: "missing", subject: `network ${name}`, line: null, text });
      return [];
    }
    const absent = [...addresses.keys()].filter((node) => !members.has(node));
    if (absent.length > 0) {
      const text = `without ${absent.join(", ")}, whose address there is not known`;
      notes.push({ kind: "changed", subject: `network ${name}`, line: null, text });
    }
    if (index === 0) for (const node of witnesses) members.set(node.name, node.address);
    const link = { name: `udp:${name}`, port: BEAT_PORT, multicast: null, addresses: members };
    const ofGroups = groups.map((group) => {
      const port = freePort(group.port, ports);
      const text = `${group.address} port ${port}, beside beats from node to node`;
      const kind = port === group.port ? "taken" : "changed";
      notes.push({ kind, subject: `multicast on ${name}`, line: null, text });
      return { name: `udp:${name}-group-${port}`, port, multicast: group.address };
    });
    const ipv4 = new Map([...members].filter(([, address]) => isIpv4(address)));
    return [link, ...ofGroups.map((group) => ({ ...group, addresses: ipv4 }))];
  });
}

/** A group needs a port of its own. */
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
    const text = `a node is suspected after ${timeText(DEAD_MS)} of silence, not ${timeText(before)}, and is lost when pause-tolerance has passed or its power is off`;
    notes.push({ kind: "changed", subject, line: null, text });
    return null;
  }
  const deadTimeMs = within(before, TIME_RANGES.deadTimeMs);
  const beat = within(old.beatIntervalMs ?? BEAT_MS, TIME_RANGES.beatIntervalMs);
  const beatIntervalMs = Math.min(beat, Math.floor(deadTimeMs / 3));
  const text = `a node is suspected after ${timeText(deadTimeMs)} of silence, with a beat every ${timeText(beatIntervalMs)}`;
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
  const text = `a cold start waits ${timeText(kept)} for nodes that are not seen`;
  notes.push({ kind: kept === ms ? "taken" : "changed", subject: "initdead", line: null, text });
  return kept;
}

function within(value: number, [min, max]: readonly [number, number]): number {
  return Math.min(max, Math.max(min, value));
}
