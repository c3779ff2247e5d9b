/**
 * From what this node knows of its peers to what it tells the services beside it: who suspects
 * whom, and is there quorum. Pure.
 */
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
  const voting = new Set(voters);
  const mutual = input.peers.filter((peer) => voting.has(peer.node) && isMutual(peer, node)).length;
  const own = voting.has(node) ? 1 : 0;
  return isMajority(own + mutual, input);
}

export function reportPeers(
  input: ReportInput,
): Pick<MembershipReport, "connectedQuorum" | "peers"> {
  const listeners = listenersOf(input);
  const accusers = accusersOf(input);
  const peers = input.peers.map((peer) => ({
    ...reportPeer(peer, accusers.get(peer.node) ?? [], input),
    heardBy: listeners.get(peer.node) ?? [],
  }));
  return { connectedQuorum: hasConnectedQuorum(input), peers };
}

type Witnesses = ReadonlyMap<NodeName, readonly NodeName[]>;

/** Who hears each peer: this node, and others by their latest beat while it is of now. Sorted. */
function listenersOf(input: ReportInput): Witnesses {
  return witnesses(input, {
    own: (peer) => peer.heard,
    others: (peer) => (peer.testifies ? (peer.latest?.hears ?? []) : []),
  });
}

/** Voters that suspect each peer: this node by what it hears itself, others as above. Sorted. */
function accusersOf(input: ReportInput): Witnesses {
  const { node, voters, peers, wordsCountFromMs } = input;
  const voting = new Set(voters);
  const byName = new Map(peers.map((peer) => [peer.node, peer]));
  const accusedBy = (peer: Peer): readonly NodeName[] => {
    const counts = voting.has(peer.node) && peer.latestAtMs >= wordsCountFromMs && peer.testifies;
    if (!counts || peer.latest === null) return [];
    // A heartbeat that suspects this node may have waited in a buffer while this machine was
    // paused. If the machine's clock stopped too, nothing else shows that the heartbeat is stale.
    if (peer.latest.suspects.includes(node)) return [];
    return peer.latest.suspects.filter((name) => {
      const suspect = byName.get(name);
      return suspect !== undefined && suspect !== peer && isOfNow(peer, suspect);
    });
  };
  return witnesses(input, {
    own: (peer) => peer.suspected && voting.has(node),
    others: accusedBy,
  });
}

/** Asked in the order of their names, so that nothing is left to sort: with many nodes that counts. */
function witnesses(
  { node, peers }: ReportInput,
  says: {
    readonly own: (peer: Peer) => boolean;
    readonly others: (peer: Peer) => readonly NodeName[];
  },
): Witnesses {
  const found = new Map<NodeName, NodeName[]>(peers.map((peer) => [peer.node, []]));
  const note = (about: NodeName, by: NodeName): void => {
    const known = found.get(about);
    if (known !== undefined && known.at(-1) !== by) known.push(by); // each counts once
  };
  const sayOwn = (): void => {
    for (const peer of peers) if (says.own(peer)) note(peer.node, node);
  };
  const next = peers.find((peer) => peer.node > node);
  for (const peer of peers) {
    if (peer === next) sayOwn();
    for (const about of says.others(peer)) note(about, peer.node);
  }
  if (next === undefined) sayOwn();
  return found;
}

function reportPeer(
  peer: Peer,
  suspectedBy: readonly NodeName[],
  input: ReportInput,
): Omit<PeerReport, "heardBy"> {
  return {
    node: peer.node,
    state: stateOf(peer),
    bootId: peer.bootId,
    session: peer.session,
    suspectedBy,
    majoritySuspects: isMajority(suspectedBy.length, input),
    mutual: isMutual(peer, input.node),
    progress: peer.latest?.progress ?? null,
    ...(peer.latest?.version === undefined ? {} : { version: peer.latest.version }),
    links: peer.linkReports(input.nowMs),
  };
}

/**
 * A suspicion ends with the life it was raised for. One that names another life, or none, counts
 * only when the observer had the time to hear the present one.
 */
function isOfNow({ latest }: Peer, { node, bootId, isNewLife }: Peer): boolean {
  return !isNewLife || latest?.suspectedLives[node] === bootId;
}

function isMajority(count: number, { voters }: Pick<ReportInput, "voters">): boolean {
  return count > voters.length / 2;
}

function stateOf(peer: Peer): PeerReport["state"] {
  if (peer.suspected) return "suspected";
  if (!peer.heard) return "pending";
  return peer.latest?.state === "leaving" ? "leaving" : "alive";
}
