/**
 * Turns one node's store into a new cluster after the majority was permanently lost. The CIB,
 * operation history, fencing ledger and events are kept.
 *
 * The other nodes may have done anything since their last contact with this node, so all of them
 * count as lost, even nodes that were fenced before. No resource starts until a fence device or an
 * administrator confirms that those nodes are off. The term jumps ahead because executors and
 * gateways obey the DC with the highest term and view that they have seen. The log index jumps
 * ahead because event ids are built from log indexes. Source: docs/adr/0023.
 */
import { WATCHDOG_ATTRIBUTE, type XmlElement } from "@quorate/cib";
import { type LogIndex, type NodeName, type WallMs } from "@quorate/core";
import {
  type Replica,
  asLost,
  reasonFields,
  changeNodeState,
  draft,
  forgetMachines,
  markDisplaced,
  newNodeRecord,
  transientAttributes,
  withTransientAttributes,
} from "@quorate/replica";
import type { StoredIdentity } from "../io/store-identity.ts";
import { membersOf, withRoster } from "./member-identity.ts";

/**
 * The amount added to the term and the log index at recovery. No cluster advances this far while a
 * node is away, and a thousand recoveries stay far below 2^53.
 */
export const LEAP = 1_000_000_000;
/**
 * The maximum number of previous cluster UUIDs to keep. A node that returns with such a UUID is
 * told that it was removed.
 */
const PREVIOUS_CLUSTERS_MAX = 16;

export interface Recovery {
  readonly node: NodeName;
  /** The UUID of the new cluster. It must never have been used before. */
  readonly clusterUuid: string;
  /** The user who requested the recovery. */
  readonly by: string;
  readonly atMs: WallMs;
}

/** Returns all other nodes that may belong to the cluster, sorted. */
export function nodesCutOff(
  { nodes, roster }: Pick<Replica, "nodes" | "roster">,
  node: NodeName,
): readonly NodeName[] {
  const known = new Set([...nodes.keys(), ...Object.keys(roster?.members ?? {})]);
  return [...known].filter((name) => name !== node).sort();
}

/** Rewrites the replica in place, and returns the store's new identity. */
export function recoverState(
  replica: Replica,
  identity: StoredIdentity,
  recovery: Recovery,
): StoredIdentity {
  const { node, clusterUuid, atMs } = recovery;
  const others = nodesCutOff(replica, node);
  const index = replica.applied + LEAP;
  for (const name of others) cutOff(replica, name, recovery);
  // The store may have been moved to another machine
  forgetMachines(replica.nodes, [node]);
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
    `${by} recovered the cluster from the store of ${node}. Cut off and not known to be off: ` +
    `${others.join(", ")}. Power off each one, then run \`quorate fence confirm NODE\``;
  const data = { by, cutOff: others.join(" ") };
  return draft("cluster.recovered", "critical", atMs, message, { node, data });
}

function cutOff(replica: Replica, name: NodeName, { atMs }: Recovery): void {
  const reason = "cut off when the cluster was recovered, and not known to be off";
  const { absent: _outdated, order: _old, ...known } = replica.nodes.get(name) ?? newNodeRecord();
  markDisplaced(replica, name, atMs);
  const why = reasonFields(replica, reason, "other");
  const lost = { condition: "lost", ...why, sinceMs: atMs, isCutOff: true } as const;
  replica.nodes.set(name, { ...known, ...lost });
  replica.ledger.covered.delete(name);
  replica.cib = changeNodeState(replica.cib, name, (state) => withoutNotice(asLost(state, reason)));
}

/** A node's promise to reset itself was made to the previous cluster, and binds it only there. */
function withoutNotice(state: XmlElement): XmlElement {
  const attributes = new Map(transientAttributes(state));
  return attributes.delete(WATCHDOG_ATTRIBUTE) ? withTransientAttributes(state, attributes) : state;
}

/** Returns the time of the newest change in this store. */
export function newestOf({ lastChange, view, outbox, nodes }: Replica): WallMs {
  const since = [...nodes.values()].map(({ sinceMs }) => sinceMs);
  return Math.max(lastChange.atMs, view.atMs, outbox.at(-1)?.atMs ?? 0, ...since);
}

/**
 * The fields of a hello that inform a node of the pre-recovery cluster that it is no longer a
 * member.
 */
export interface RemovalNotice {
  readonly clusterUuid: string;
  readonly learners: Readonly<Record<NodeName, string>>;
  readonly changedAt: LogIndex;
}

/**
 * Returns the hello fields with which to answer a node of the pre-recovery cluster `clusterId`, or
 * null if that cluster is unknown.
 */
export function removalNoticeFor(
  clusterId: string,
  { clusterUuid, former = [], changedAt = 0 }: StoredIdentity,
): Partial<RemovalNotice> | null {
  if (clusterId === clusterUuid) return {};
  return former.includes(clusterId) ? { clusterUuid: clusterId, learners: {}, changedAt } : null;
}
