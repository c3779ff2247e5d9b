/**
 * The heartbeat schedule in idle mode. The members form a ring in name order: each node sends a
 * short heartbeat to its successor, and watches its predecessor. Every crash, pause or partition
 * interrupts the ring, and the node that notices ends idle mode for all. No node is suspected in
 * idle mode. Source: docs/adr/0033-idle-mode.md.
 */
import type { MonotonicMs, NodeName } from "@quorate/core";
import { MISSING_INTERVALS, type Peer } from "./peer.ts";
import type { Beat, LinkName, MembershipConfig } from "./types.ts";

/** A predecessor that is silent for this many intervals raises an alarm. */
export const ALARM_INTERVALS = 2;
/** After an alarm, healthy peers need most of the dead time to answer. */
const DEAD_INTERVALS_MIN = 6;
/** A lost heartbeat prevents idle mode for this long, so that a lossy link stays measurable. */
const LOSS_INTERVALS = 150;
/** The nodes take turns in sending to all peers on all links, which reveals a broken path. */
const TURN_INTERVALS = 10;
/**
 * The first node sends by its clock. The others send when their predecessor's heartbeat arrives, so
 * that both need only one wake-up, but leave a gap of at least this many intervals.
 */
const GAP_INTERVALS_MIN = 0.5;

export class IdleRing {
  readonly successor: Peer;
  readonly #predecessor: Peer;
  readonly #peers: readonly Peer[];
  readonly #spareLinks: readonly LinkName[];
  readonly #intervalMs: number;
  readonly #isFirst: boolean;
  readonly #roundMs: number;
  #sentAtMs: MonotonicMs;
  #nextBeatMs: MonotonicMs;
  #nextTurnMs: MonotonicMs;
  #nextPathCheckMs: MonotonicMs;

  /** `peers` must be sorted by name, and not empty. */
  constructor(config: MembershipConfig, peers: readonly Peer[], nowMs: MonotonicMs) {
    const rank = peers.filter(({ node }) => node < config.node).length;
    const turnMs = TURN_INTERVALS * config.beatIntervalMs;
    this.successor = peers[rank % peers.length]!;
    this.#predecessor = peers.at(rank - 1)!;
    this.#peers = peers;
    this.#spareLinks = config.spareLinks ?? [];
    this.#intervalMs = config.beatIntervalMs;
    this.#isFirst = rank === 0;
    this.#roundMs = (peers.length + 1) * turnMs;
    this.#sentAtMs = nowMs;
    this.#nextBeatMs = nowMs + this.#intervalMs;
    this.#nextTurnMs = nowMs + (rank + 1) * turnMs;
    this.#nextPathCheckMs = nowMs + this.#roundMs;
  }

  get nextTickMs(): MonotonicMs {
    return Math.min(this.#nextBeatMs, this.#alarmAtMs);
  }

  get #alarmAtMs(): MonotonicMs {
    const heardAtMs = this.#predecessor.oldestHeartbeatMs(this.#spareLinks);
    return heardAtMs + ALARM_INTERVALS * this.#intervalMs;
  }

  /** True if the predecessor's heartbeat is overdue on any main link. */
  isInterrupted(nowMs: MonotonicMs): boolean {
    return nowMs >= this.#alarmAtMs;
  }

  /** True if a peer's last turn did not arrive on every link. Checks once per turn. */
  hasBrokenPath(nowMs: MonotonicMs): boolean {
    if (nowMs < this.#nextPathCheckMs) return false;
    const turnMs = TURN_INTERVALS * this.#intervalMs;
    this.#nextPathCheckMs = nowMs + turnMs;
    return this.#peers.some((peer) => nowMs - peer.oldestHeartbeatMs([]) > this.#roundMs + turnMs);
  }

  onHeartbeat(from: Peer, nowMs: MonotonicMs): void {
    if (this.#isFirst || from !== this.#predecessor) return;
    if (nowMs - this.#sentAtMs >= GAP_INTERVALS_MIN * this.#intervalMs) this.#nextBeatMs = nowMs;
  }

  /** Returns the receivers of the heartbeat that is due, or null, and schedules the next one. */
  takeDue(nowMs: MonotonicMs): "successor" | "all" | null {
    if (nowMs < this.#nextBeatMs) return null;
    const intervalMs = this.#intervalMs;
    this.#sentAtMs = nowMs;
    this.#nextBeatMs = this.#isFirst
      ? Math.max(this.#nextBeatMs + intervalMs, nowMs + GAP_INTERVALS_MIN * intervalMs)
      : Number.POSITIVE_INFINITY;
    if (nowMs < this.#nextTurnMs) return "successor";
    this.#nextTurnMs += this.#roundMs;
    return "all";
  }
}

/** True if the sender is in idle mode, or is ready for it. */
export function allowsIdleMode(beat: Beat | null): boolean {
  return beat?.mode !== undefined && beat.mode !== "alarm";
}

/** True if every member reaches every other member, and no link has failed. */
export function isFullyConnected(
  { node, beatIntervalMs, deadTimeMs, spareLinks = [] }: MembershipConfig,
  peers: readonly Peer[],
  nowMs: MonotonicMs,
): boolean {
  if (peers.length === 0 || deadTimeMs < DEAD_INTERVALS_MIN * beatIntervalMs) return false;
  const sinceMs = nowMs - MISSING_INTERVALS * beatIntervalMs;
  return peers.every(
    (peer) =>
      peer.isReceivedOutside(spareLinks, sinceMs) &&
      peer.isSteady &&
      nowMs - peer.lostAtMs > LOSS_INTERVALS * beatIntervalMs &&
      hearsAll(peer.latest, node, peers.length),
  );
}

function hearsAll(beat: Beat | null, self: NodeName, count: number): boolean {
  return beat?.hears.length === count && beat.hears.includes(self);
}
