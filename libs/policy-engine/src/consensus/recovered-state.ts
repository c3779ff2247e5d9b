/**
 * The store of one node as the beginning of a new cluster, after the majority of the old one was
 * lost for good. What this store knows goes on: CIB, history, fencing ledger, events.
 *
 * Nobody knows what the lost nodes did after their last word to this one. So none of them counts as
 * off any more, whatever was known before: nothing starts until a fence device or a person says so.
 * And numbers leap: terms, because executors and gateways obey the highest authority that they have
 * seen, and indexes, because recipients tell events apart by them. Source: docs/adr/0023.
 */
import {
  type BootId,
  type LogIndex,
  type NodeName,
  SNAPSHOTS_LEVEL,
  type WallMs,
} from "@quorate/core";
import {
  type NodeRecord,
  type Replica,
  asLost,
  changeNodeState,
  draft,
  markDisplaced,
  newNodeRecord,
} from "@quorate/replica";
import type { StoredIdentity } from "../io/store-identity.ts";
import { membersOf, withRoster } from "./member-identity.ts";

/**
 * More terms and entries than any cluster makes while one of its nodes is away; and a thousand
 * recoveries are far below 2^53.
 */
export const LEAP = 1_000_000_000;
/** Clusters that this one stems from. Their nodes are told so when they come back. */
const PREVIOUS_CLUSTERS_MAX = 16;

export interface Recovery {
  readonly node: NodeName;
  /** Of the new cluster; never used before. */
  readonly clusterUuid: string;
  /** Who asked for it. */
  readonly by: string;
  readonly atMs: WallMs;
}

/** Every node but this one that may belong to the cluster, sorted. */
export function nodesCutOff(
  { nodes, roster }: Pick<Replica, "nodes" | "roster">,
  node: NodeName,
): readonly NodeName[] {
  const known = new Set([...nodes.keys(), ...Object.keys(roster?.members ?? {})]);
  return [...known].filter((name) => name !== node).sort();
}

/** Changes the replica, and gives the identity that belongs to it from then on. */
export function recoverState(
  replica: Replica,
  identity: StoredIdentity,
  recovery: Recovery,
): StoredIdentity {
  const { node, clusterUuid, atMs } = recovery;
  const others = nodesCutOff(replica, node);
  const index = replica.applied + LEAP;
  for (const name of others) cutOff(replica, name, recovery);
  const before = replica.roster?.members ?? membersOf(identity) ?? {};
  const members = Object.fromEntries([
    [node, { storeId: identity.storeId, votes: true }],
    ...others.map((name) => [name, { storeId: before[name]?.storeId ?? "none", votes: false }]),
  ]);
  const roster = { changedAt: index, members };
  const view = replica.view.members.filter((member) => member.node === node);
  replica.applied = index;
  replica.roster = roster;
  replica.view = { id: index, dc: null, members: view, atMs };
  replica.unreached.clear();
  // The new log begins with a snapshot, which older programs cannot read
  replica.featureLevel = Math.max(replica.featureLevel, SNAPSHOTS_LEVEL);
  replica.outbox.push({ index, ordinal: 0, ...recoveryEvent(others, recovery) });
  const former = [...(identity.former ?? []), identity.clusterUuid ?? ""].slice(
    -PREVIOUS_CLUSTERS_MAX,
  );
  return { ...withRoster(identity, roster), clusterUuid, former };
}

function recoveryEvent(
  others: readonly NodeName[],
  { node, by, atMs }: Recovery,
): ReturnType<typeof draft> {
  const message =
    `${by} made a new cluster of what ${node} has. Cut off, and not known to be off: ` +
    others.join(", ");
  const data = { by, cutOff: others.join(" ") };
  return draft("cluster.recovered", "critical", atMs, message, { node, data });
}

function cutOff(replica: Replica, name: NodeName, { atMs }: Recovery): void {
  const reason = "cut off when the cluster was recovered, and not known to be off";
  const { absent: _outdated, order: _old, ...known } = replica.nodes.get(name) ?? newNodeRecord();
  markDisplaced(replica, name, atMs);
  const lost = { condition: "lost", reason, sinceMs: atMs, isCutOff: true } as const;
  replica.nodes.set(name, { ...known, ...lost });
  replica.cib = changeNodeState(replica.cib, name, (state) => asLost(state, reason));
}

/**
 * Elsewhere a new life proves that the last one of a node is over. Of a node that was cut off it
 * may be the life of another machine, which took over the name.
 */
export function mayBeAnother({ isCutOff, bootId }: NodeRecord, heard: BootId): boolean {
  return isCutOff === true && bootId !== heard;
}

/** The newest thing that this store knows of: later changes, if there were any, are not in it. */
export function newestOf({ lastChange, view, outbox, nodes }: Replica): WallMs {
  const since = [...nodes.values()].map(({ sinceMs }) => sinceMs);
  return Math.max(lastChange.atMs, view.atMs, outbox.at(-1)?.atMs ?? 0, ...since);
}

/** A hello that shows the store of a former cluster that its cluster goes on without it. */
export interface RemovalNotice {
  readonly clusterUuid: string;
  readonly learners: Readonly<Record<NodeName, string>>;
  readonly changedAt: LogIndex;
}

/** What a packet of this cluster id is answered with; null: nothing is known of that cluster. */
export function removalNoticeFor(
  clusterId: string,
  { clusterUuid, former = [], changedAt = 0 }: StoredIdentity,
): Partial<RemovalNotice> | null {
  if (clusterId === clusterUuid) return {};
  return former.includes(clusterId) ? { clusterUuid: clusterId, learners: {}, changedAt } : null;
}
