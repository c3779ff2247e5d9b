/**
 * Builds the membership report from the peers' state: which nodes suspect each peer, and whether
 * there is quorum. Pure.
 */
import type { MonotonicMs, NodeName } from "@quorate/core";
import type { Peer } from "./peer.ts";
import type { MembershipReport, PeerReport } from "./types.ts";

export interface ReportInput {
  readonly node: NodeName;
  readonly voters: readonly NodeName[];
  /** The peers, sorted by name. */
  readonly peers: readonly Peer[];
  readonly nowMs: MonotonicMs;
  /** Suspicions received before this time may be outdated; see local-pause-detector.ts. */
  readonly suspicionsValidFromMs: MonotonicMs;
}

/**
 * True if heartbeats work in both directions: we receive the peer's heartbeats, and the peer
 * reports receiving ours.
 */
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

type ObserversByPeer = ReadonlyMap<NodeName, readonly NodeName[]>;

/**
 * For each peer, returns the sorted nodes that receive its heartbeats, based on our own view and
 * the other nodes' current heartbeats.
 */
function listenersOf(input: ReportInput): ObserversByPeer {
  return collectObservers(input, {
    own: (peer) => peer.heard,
    others: (peer) => (peer.hasCurrentView ? (peer.latest?.hears ?? []) : []),
  });
}

/**
 * For each peer, returns the sorted voters that suspect it, based on our own view and the others'
 * current heartbeats.
 */
function accusersOf(input: ReportInput): ObserversByPeer {
  const { node, voters, peers, suspicionsValidFromMs } = input;
  const voting = new Set(voters);
  const byName = new Map(peers.map((peer) => [peer.node, peer]));
  const accusedBy = (peer: Peer): readonly NodeName[] => {
    const counts =
      voting.has(peer.node) && peer.latestAtMs >= suspicionsValidFromMs && peer.hasCurrentView;
    if (!counts || peer.latest === null) return [];
    // The heartbeat may have waited in a buffer while this machine was paused. If the machine's
    // clock stopped too, there are only two signs of that: the sender had stopped receiving our
    // heartbeats, or it has restarted since.
    if (!isMutual(peer, node) || peer.mayHaveRestarted) return [];
    return peer.latest.suspects.filter((name) => {
      const suspect = byName.get(name);
      return suspect !== undefined && suspect !== peer && isAboutCurrentBoot(peer, suspect);
    });
  };
  return collectObservers(input, {
    own: (peer) => peer.suspected && voting.has(node),
    others: accusedBy,
  });
}

/**
 * For each peer, collects the nodes that make a given observation about it, such as suspecting it.
 * Nodes are visited in name order, so the lists need no sorting, which matters in large clusters.
 */
function collectObservers(
  { node, peers }: ReportInput,
  claims: {
    readonly own: (peer: Peer) => boolean;
    readonly others: (peer: Peer) => readonly NodeName[];
  },
): ObserversByPeer {
  const found = new Map<NodeName, NodeName[]>(peers.map((peer) => [peer.node, []]));
  const note = (about: NodeName, by: NodeName): void => {
    const known = found.get(about);
    if (known !== undefined && known.at(-1) !== by) known.push(by); // skip duplicates
  };
  const addOwnView = (): void => {
    for (const peer of peers) if (claims.own(peer)) note(peer.node, node);
  };
  const next = peers.find((peer) => peer.node > node);
  for (const peer of peers) {
    if (peer === next) addOwnView();
    for (const about of claims.others(peer)) note(about, peer.node);
  }
  if (next === undefined) addOwnView();
  return found;
}

function reportPeer(
  peer: Peer,
  suspectedBy: readonly NodeName[],
  input: ReportInput,
): Omit<PeerReport, "heardBy"> {
  const crash = peer.suspected ? peer.crashReport.crash : null;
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
    ...(peer.latest?.machine === undefined ? {} : { machine: peer.latest.machine }),
    links: peer.linkReports(input.nowMs),
    ...(crash === null ? {} : { crash }),
  };
}

/**
 * True if the observer's suspicion applies to the suspect's current boot. A suspicion that names
 * another boot id, or none, counts only after the observer has had time to notice the current boot.
 */
function isAboutCurrentBoot({ latest }: Peer, { node, bootId, isNewBoot }: Peer): boolean {
  return !isNewBoot || latest?.suspectedLives[node] === bootId;
}

function isMajority(count: number, { voters }: Pick<ReportInput, "voters">): boolean {
  return count > voters.length / 2;
}

function stateOf(peer: Peer): PeerReport["state"] {
  if (peer.suspected) return "suspected";
  if (!peer.heard) return "pending";
  return peer.latest?.state === "leaving" ? "leaving" : "alive";
}
