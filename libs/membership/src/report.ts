/** From what this node knows of its peers to what it tells the services beside it: who suspects whom, and is there quorum. Pure. */
import type { MonotonicMs, NodeName } from "@quorate/core";
import type { Peer } from "./peer.ts";
import type { MembershipReport, PeerReport } from "./types.ts";

export interface ReportInput {
  readonly node: NodeName;
  readonly voters: readonly NodeName[];
  /** Sorted by name. */
  readonly peers: readonly Peer[];
  readonly nowMs: MonotonicMs;
  /** Suspicions that were read before this time may be over: see self-health.ts. */
  readonly wordsCountFromMs: MonotonicMs;
}

/** A peer is mutual when it is heard and says that it hears us. */
export function isMutual(peer: Peer, self: NodeName): boolean {
  return peer.heard && (peer.latest?.hears.includes(self) ?? false);
}

export function hasConnectedQuorum(input: Pick<ReportInput, "node" | "voters" | "peers">): boolean {
  const { voters, node } = input;
  const mutual = input.peers.filter(
    (peer) => voters.includes(peer.node) && isMutual(peer, node),
  ).length;
  const own = voters.includes(node) ? 1 : 0;
  return isMajority(own + mutual, input);
}

export function reportPeers(
  input: ReportInput,
): Pick<MembershipReport, "connectedQuorum" | "peers"> {
  const listeners = listenersOf(input);
  const peers = input.peers.map((peer) => ({
    ...reportPeer(peer, input),
    heardBy: (listeners.get(peer.node) ?? []).toSorted(),
  }));
  return { connectedQuorum: hasConnectedQuorum(input), peers };
}

/** Who hears each peer: this node, and others by their latest beat while it is of now. */
function listenersOf({ node, peers }: ReportInput): ReadonlyMap<NodeName, NodeName[]> {
  const listeners = new Map<NodeName, NodeName[]>();
  const note = (heard: NodeName, by: NodeName): void => {
    const known = listeners.get(heard);
    if (known === undefined) listeners.set(heard, [by]);
    else known.push(by);
  };
  for (const peer of peers) {
    if (peer.heard) note(peer.node, node);
    if (peer.testifies) for (const heard of peer.latest?.hears ?? []) note(heard, peer.node);
  }
  return listeners;
}

function reportPeer(peer: Peer, input: ReportInput): PeerReport {
  const suspectedBy = witnesses(peer, input);
  return {
    node: peer.node,
    state: stateOf(peer),
    bootId: peer.bootId,
    session: peer.session,
    suspectedBy,
    majoritySuspects: isMajority(suspectedBy.length, input),
    mutual: isMutual(peer, input.node),
    progress: peer.latest?.progress ?? null,
    links: peer.linkReports(input.nowMs),
  };
}

/** This node by what it hears itself, others by their latest beat while it is of now. Sorted. */
function witnesses(suspect: Peer, input: ReportInput): NodeName[] {
  const { node, voters, peers, wordsCountFromMs } = input;
  const witnesses = peers.filter(
    (peer) => peer !== suspect && voters.includes(peer.node) && peer.latestAtMs >= wordsCountFromMs,
  );
  const found = witnesses.filter((peer) => accuses(peer, suspect)).map((peer) => peer.node);
  if (suspect.suspected && voters.includes(node)) found.push(node);
  return found.sort();
}

/**
 * A suspicion ends with the life it was raised for. One that names another life, or none, counts
 * only when the witness had the time to hear the present one.
 */
function accuses(witness: Peer, { node, bootId, isNewLife }: Peer): boolean {
  const { latest, testifies } = witness;
  if (latest === null || !testifies || !latest.suspects.includes(node)) return false;
  return !isNewLife || latest.suspectedLives[node] === bootId;
}

function isMajority(count: number, { voters }: Pick<ReportInput, "voters">): boolean {
  return count > voters.length / 2;
}

function stateOf(peer: Peer): PeerReport["state"] {
  if (peer.suspected) return "suspected";
  if (!peer.heard) return "pending";
  return peer.latest?.state === "leaving" ? "leaving" : "alive";
}
