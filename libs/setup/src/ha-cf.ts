/**
 * Parses Heartbeat 2's ha.cf: one directive per line, with values separated by spaces or commas.
 */
import { type Issue, type Result, err, ok } from "@quorate/core";
import { HASH_COMMENTS } from "./config-lines.ts";
import { DIRECTIVE_NOTES } from "./ha-cf-import-notes.ts";
import { parseHeartbeatTime } from "./ha-cf-duration.ts";
import { IPV4_GROUP, isNumericAddress } from "./ip-address.ts";
import {
  type ImportNote,
  type MulticastGroup,
  type OldCluster,
  type OldNode,
  lineIssue,
} from "./imported-cluster-model.ts";

/** The default `deadtime` of Heartbeat 2. */
const DEAD_TIME_MS = 30_000;
const PORT = 694;
const TRUE = ["on", "yes", "true", "1", "y", "respawn", "manual"];
const FALSE = ["off", "no", "false", "0", "n"];
/** Stop after this many errors: the file is probably not an ha.cf. */
const ISSUES_MAX = 20;

interface Draft {
  cluster: string | null;
  readonly nodes: Map<string, OldNode>;
  readonly networks: Map<string, { groups: MulticastGroup[]; peers: string[] }>;
  readonly timesMs: Map<string, number>;
  watchdog: string | null;
  hasCrm: boolean;
  readonly notes: ImportNote[];
}

/** The directive being parsed, and the parser state. */
interface Reading {
  readonly draft: Draft;
  readonly line: number;
  readonly name: string;
  readonly values: readonly string[];
  readonly refuse: (message: string) => void;
}

export function readHaCf(text: string): Result<OldCluster, readonly Issue[]> {
  const issues: Issue[] = [];
  const draft: Draft = {
    cluster: null,
    nodes: new Map(),
    networks: new Map(),
    timesMs: new Map(),
    watchdog: null,
    hasCrm: false,
    notes: [],
  };
  for (const { line, text: entry } of HASH_COMMENTS.valuesOf(text)) {
    const [written = "", ...values] = entry.split(/[\s,]+/).filter((value) => value !== "");
    const name = written.toLowerCase();
    const refuse = (message: string): void => void issues.push(lineIssue(line, name, message));
    readDirective({ draft, line, name, values, refuse });
    if (issues.length >= ISSUES_MAX) break;
  }
  return issues.length > 0 ? err(issues) : ok(clusterOf(draft));
}

function readDirective(reading: Reading): void {
  const { draft, line, name, values, refuse } = reading;
  const note = Object.hasOwn(DIRECTIVE_NOTES, name) ? DIRECTIVE_NOTES[name] : undefined;
  if (note !== undefined) {
    draft.notes.push({ ...note, subject: name, line });
    return;
  }
  const reader = Object.hasOwn(READERS, name) ? READERS[name] : undefined;
  if (reader === undefined) refuse("unknown directive");
  else if (values.length === 0) refuse("needs a value");
  else reader(reading);
}

const READERS: Readonly<Record<string, (reading: Reading) => void>> = {
  node: readNodes,
  bcast: readBroadcast,
  udp: readBroadcast, // the name of bcast in early releases
  mcast: readMulticast,
  ucast: readUnicast,
  udpport: readPort,
  keepalive: readTime,
  deadtime: readTime,
  initdead: readTime,
  crm: readCrm,
  pacemaker: readCrm, // the name of crm in Heartbeat 3
  cluster({ draft, values }) {
    draft.cluster = values[0] ?? null;
  },
  watchdog({ draft, values, refuse }) {
    const [device = ""] = values;
    if (device.startsWith("/")) draft.watchdog = device;
    else refuse(`expected a device such as /dev/watchdog, got "${device}"`);
  },
};

/** Heartbeat 2 lowercases node names, so the import does too. */
function readNodes({ draft, line, values, refuse }: Reading): void {
  for (const name of values.map((value) => value.toLowerCase())) {
    const known = draft.nodes.get(name);
    if (known !== undefined) refuse(`duplicate "${name}" (first in line ${known.line})`);
    else draft.nodes.set(name, { name, id: null, hosts: [name], line });
  }
}

function readBroadcast({ draft, line, name, values }: Reading): void {
  for (const device of values) networkOf(draft, device);
  const text = `${values.join(", ")}: heartbeats are sent by unicast instead of broadcast`;
  draft.notes.push({ kind: "changed", subject: name, line, text });
}

function readMulticast({ draft, line, values, refuse }: Reading): void {
  const [device = "", address = "", port = String(PORT), ttl = "1"] = values;
  if (!IPV4_GROUP.test(address)) {
    refuse(
      `expected DEVICE GROUP PORT TTL LOOP with a multicast address as GROUP, got "${address}"`,
    );
  } else if (!isPort(port)) refuse(`expected a port of 1 to 65535 after the group, got "${port}"`);
  else networkOf(draft, device).groups.push({ address, port: Number(port) });
  if (Number(ttl) <= 1) return;
  const text = "multicast packets are sent with TTL 1 and do not cross routers";
  draft.notes.push({ kind: "changed", subject: "mcast", line, text });
}

function readUnicast({ draft, values, refuse }: Reading): void {
  const [device = "", address = ""] = values;
  if (address === "") refuse("expected DEVICE ADDRESS");
  else if (!isNumericAddress(address)) refuse(`expected a numeric address, got "${address}"`);
  else networkOf(draft, device).peers.push(address);
}

function readPort({ draft, line, values, refuse }: Reading): void {
  const [port = ""] = values;
  if (!isPort(port)) return refuse(`expected a port of 1 to 65535, got "${port}"`);
  const text = "unicast heartbeats use UDP port 7694";
  draft.notes.push({ kind: "changed", subject: "udpport", line, text });
}

function readTime({ draft, name, values, refuse }: Reading): void {
  const time = values.join(" ");
  const ms = parseHeartbeatTime(time);
  if (ms === null) refuse(`expected a time such as 10, 1.5 or 200ms, got "${time}"`);
  else draft.timesMs.set(name, ms);
}

function readCrm({ draft, values, refuse }: Reading): void {
  const [value = ""] = values;
  if (TRUE.includes(value.toLowerCase())) draft.hasCrm = true;
  else if (FALSE.includes(value.toLowerCase())) draft.hasCrm = false;
  else refuse(`expected yes or no, got "${value}"`);
}

function networkOf(draft: Draft, device: string): { groups: MulticastGroup[]; peers: string[] } {
  const known = draft.networks.get(device) ?? { groups: [], peers: [] };
  draft.networks.set(device, known);
  return known;
}

function isPort(text: string): boolean {
  return /^\d{1,5}$/.test(text) && Number(text) >= 1 && Number(text) <= 65_535;
}

function clusterOf(draft: Draft): OldCluster {
  const { cluster, nodes, networks, timesMs, watchdog, hasCrm, notes } = draft;
  const text = "haresources is not imported: define its resources in the CIB";
  const ofResources: ImportNote = { kind: "missing", subject: "crm is off", line: null, text };
  return {
    cluster,
    clusterDefault: "linux-ha",
    // Heartbeat always grants quorum to one of two nodes
    twoNode: nodes.size > 2 ? null : { subject: "two nodes", line: null },
    nodes: [...nodes.values()],
    networks: [...networks].map(([name, network]) => ({ name, ...network })),
    times: {
      beatIntervalMs: timesMs.get("keepalive") ?? null,
      deadTimeMs: timesMs.get("deadtime") ?? null,
      deadTimeDefaultMs: DEAD_TIME_MS,
      deadTimeName: "deadtime",
      effectiveDeadTime: {
        ms: timesMs.get("deadtime") ?? DEAD_TIME_MS,
        origin: timesMs.has("deadtime") ? "deadtime" : "Heartbeat's default deadtime",
      },
      initialDeadTimeMs: timesMs.get("initdead") ?? null,
    },
    watchdog,
    notes: hasCrm ? notes : [...notes, ofResources],
  };
}
