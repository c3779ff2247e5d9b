/**
 * Decides how long to wait for an unresponsive node before declaring it lost, and how long this
 * node waits without quorum before applying `no-quorum-policy`. Every node measures how long its
 * peers have been silent, so that a new DC can continue the wait. These waits (allowances) only
 * delay decisions, and never prove that a node is off. Source: decision D14.
 */
import { type Cib, clusterValue } from "@quorate/cib";
import { type BootId, type MonotonicMs, type NodeName, OUTAGE_EVENTS_LEVEL } from "@quorate/core";
import { isFencingEnabled } from "@quorate/fencing-gateway";
import type { MembershipReport, PeerReport } from "@quorate/membership";
import type { Replica } from "@quorate/replica";
import { ExpectedPauses } from "../state-queries/expected-pause.ts";
import { RunningClock } from "./clock-excluding-pauses.ts";
import type { AllowanceRules } from "../io/engine-config.ts";

/** A node that a majority suspects, but whose time to respond has not run out yet. */
export interface Suspect {
  readonly node: NodeName;
  /** A number that is unique to this period of silence within this process. */
  readonly episode: number;
  /** How long the node has been silent, not counting time in which this node was not listening. */
  readonly silentMs: number;
  readonly leftMs: number;
}

/** How long an executor whose disk is stalled may go without answering the DC. */
export const DISK_ALLOWANCE_MS = 120_000;

/**
 * How long a node that resumes from an announced pause waits for quorum to return, if fencing is
 * disabled.
 */
const UNFENCED_RESUME_MS = 2_000;

/**
 * One period of silence of a peer. Times are on the `RunningClock`, which stops while this process
 * is paused.
 */
interface Silence {
  readonly episode: number;
  readonly bootId: BootId | null;
  readonly sinceMs: number;
  /** Why the wait for the peer was ended early, or null if it was not ended early. */
  endedBy: string | null;
}

export class PauseAllowances {
  readonly expectedPauses: ExpectedPauses;
  readonly #node: NodeName;
  readonly #replica: Replica;
  readonly #rules: Required<AllowanceRules>;
  readonly #clock = new RunningClock();
  readonly #silences = new Map<NodeName, Silence>();
  /** When each peer last reported a stalled disk. */
  readonly #diskWaitAtMs = new Map<NodeName, number>();
  /**
   * Peers that have not been fully reachable since this node last lost quorum. Each value is
   * `#quorateMs` at the moment when quorum returned.
   */
  readonly #notBack = new Map<NodeName, number>();
  /**
   * Peers that were moved out of `#notBack` because `pause-tolerance` gives them more time.
   * `toleranceMs` is the value of that option at the time of the move.
   */
  readonly #covered = new Map<
    NodeName,
    { readonly sinceMs: number; readonly toleranceMs: number }
  >();
  /** Nodes whose executor has not answered this node since quorum returned. */
  readonly #notAnswering = new Set<NodeName>();
  #tolerance: { readonly cib: Cib; readonly ms: number } | null = null;
  #nowMs: MonotonicMs = 0;
  /** The total time for which this node has had quorum, on the `RunningClock`. */
  #quorateMs = 0;
  #episodes = 0;
  #hadQuorum = false;
  #quorumLostAtMs: number | null = null;
  #quorumBackAtMs = Number.NEGATIVE_INFINITY;

  constructor(options: { node: NodeName; replica: Replica; rules: AllowanceRules }) {
    this.#node = options.node;
    this.#replica = options.replica;
    this.#rules = { deadTimeMs: 600, beatIntervalMs: 100, ...options.rules };
    this.expectedPauses = new ExpectedPauses(options.replica);
  }

  /** Call before anything else in each step. */
  advance(nowMs: MonotonicMs, isHibernating: boolean = false): void {
    this.#nowMs = nowMs;
    const beforeMs = this.#clock.runningMs;
    this.#clock.advance(nowMs, isHibernating);
    if (this.#quorumLostAtMs === null) this.#quorateMs += this.#clock.runningMs - beforeMs;
  }

  onReport({ connectedQuorum, peers }: MembershipReport): void {
    const { runningMs } = this.#clock;
    for (const { node, state, progress } of peers) {
      const isWaiting = state === "alive" && progress?.diskWaitMs !== undefined;
      if (isWaiting) this.#diskWaitAtMs.set(node, runningMs);
    }
    if (!connectedQuorum) {
      // Without quorum, the fault may be in this node's own link, so discard the silences measured
      // for its peers
      this.#quorumLostAtMs ??= runningMs;
      this.#silences.clear();
      return;
    }
    if (this.#quorumLostAtMs !== null) this.#onQuorumBack(peers);
    this.#hadQuorum = true;
    for (const peer of peers) this.#notePeer(peer);
  }

  onExecutorReply(node: NodeName): void {
    this.#notAnswering.delete(node);
  }

  /** The value of `pause-tolerance`, or 0 if the option is not set. */
  get toleranceMs(): number {
    const { cib } = this.#replica;
    if (this.#tolerance?.cib !== cib)
      this.#tolerance = { cib, ms: Math.max(clusterValue(cib, "pause-tolerance"), 0) };
    return this.#tolerance.ms;
  }

  /**
   * True if a paused node may resume as a member. Such a node may then receive old messages that
   * were buffered during the pause.
   */
  get allowsPauses(): boolean {
    return this.toleranceMs > 0 || this.expectedPauses.isAnnounced;
  }

  /**
   * Returns the state of the wait for the node. Returns null if no majority suspects the node, or
   * if the wait is over.
   */
  suspect(node: NodeName): Suspect | null {
    const silence = this.#silences.get(node);
    if (silence === undefined || silence.endedBy !== null) return null;
    const silentMs = this.#clock.runningMs - silence.sinceMs;
    const leftMs = Math.max(
      this.#comebackLeftMs(node) ?? this.#toleranceLeftMs(silentMs),
      this.#uncoveredLeftMs(node),
      this.expectedPauses.leftMs(node, this.#nowMs),
    );
    return leftMs > 0 ? { node, episode: silence.episode, silentMs, leftMs } : null;
  }

  /** The suspects among the cluster's members, sorted by name. */
  get suspects(): readonly Suspect[] {
    if (this.#silences.size === 0) return [];
    const isMember = (node: NodeName): boolean =>
      this.#replica.nodes.get(node)?.condition === "member";
    const names = [...this.#silences.keys()].filter(isMember).toSorted();
    return names.flatMap((node) => this.suspect(node) ?? []);
  }

  /**
   * Stops waiting for a suspected node. `why` becomes part of the recorded reason for the node's
   * loss.
   */
  endWait(node: NodeName, why: string): void {
    const silence = this.#silences.get(node);
    if (silence !== undefined) silence.endedBy ??= why;
  }

  /** Returns why the wait for a silent node was ended early, or null if it was not ended early. */
  endedBy(node: NodeName): string | null {
    return this.#silences.get(node)?.endedBy ?? null;
  }

  /** Whether the node reports a stalled disk, or did until a moment ago. */
  isWaitingForDisk(node: NodeName): boolean {
    const atMs = this.#diskWaitAtMs.get(node) ?? Number.NEGATIVE_INFINITY;
    return this.#clock.runningMs - atMs <= this.#rules.commandDeadTimeMs;
  }

  /**
   * True if the DC should keep waiting for the node, whose executor has been silent for `silentMs`.
   */
  toleratesExecutor(node: NodeName, silentMs: number): boolean {
    if (this.isWaitingForDisk(node) && silentMs < DISK_ALLOWANCE_MS) return true;
    // After a network outage, the message bus may take longer to recover than the heartbeat links
    const backForMs = this.#clock.runningMs - this.#quorumBackAtMs;
    if (this.#notAnswering.has(node) && backForMs < this.#rules.initialDeadTimeMs) return true;
    return this.toleratesSilence(node, silentMs);
  }

  /** True if `pause-tolerance` or an announced pause covers a silence of this length. */
  toleratesSilence(node: NodeName, silentMs: number): boolean {
    return this.#toleranceLeftMs(silentMs) > 0 || this.expectedPauses.leftMs(node, this.#nowMs) > 0;
  }

  /** True if the peer has not been reachable since quorum returned, and still has time left. */
  awaitsReturn(node: NodeName): boolean {
    return (this.#comebackLeftMs(node) ?? 0) > 0;
  }

  /**
   * The time left until this node applies `no-quorum-policy`, or 0 if the node has quorum. The time
   * is measured in the same way as the majority measures this node's silence, so that the node
   * starts stopping resources no later than the majority declares it lost.
   */
  get quorumWaitLeftMs(): number {
    if (this.#quorumLostAtMs === null) return 0;
    const silentMs = this.#clock.runningMs - this.#quorumLostAtMs + this.#rules.deadTimeMs;
    const announcedMs = this.expectedPauses.leftMs(this.#node, this.#nowMs);
    const { cib, featureLevel } = this.#replica;
    if (isFencingEnabled(cib.root)) return Math.max(this.#toleranceLeftMs(silentMs), announcedMs);
    // Without fencing, a resource may run twice until this node stops its copy, so keep the wait
    // short. A DC of an older version does not wait for this node at all, and the majority may time
    // an announced pause differently.
    if (featureLevel < OUTAGE_EVENTS_LEVEL) return 0;
    const resumeMs = Math.min(announcedMs, UNFENCED_RESUME_MS - silentMs);
    return Math.max(this.#toleranceLeftMs(silentMs), resumeMs, 0);
  }

  #toleranceLeftMs(silentMs: number): number {
    const { toleranceMs } = this;
    // Add two heartbeat intervals: the measured silence can begin one interval before the pause and
    // end one interval after it
    const limitMs = toleranceMs === 0 ? 0 : toleranceMs + 2 * this.#rules.beatIntervalMs;
    return limitMs - silentMs;
  }

  /**
   * Returns how much longer to wait for a peer after a network outage, or null if the peer is
   * reachable again. Switch ports recover seconds apart, so the peer gets as much time as at a cold
   * start. A further outage suspends this wait, but does not restart it.
   */
  #comebackLeftMs(node: NodeName): number | null {
    const sinceMs = this.#notBack.get(node);
    if (sinceMs === undefined) return null;
    const limitMs = Math.max(this.#rules.initialDeadTimeMs, this.#toleranceLeftMs(0));
    return limitMs - (this.#quorateMs - sinceMs);
  }

  /**
   * Returns the remaining wait after a network outage for a peer in `#covered`, if
   * `pause-tolerance` has been lowered since the peer was put there. Otherwise returns 0.
   */
  #uncoveredLeftMs(node: NodeName): number {
    const covered = this.#covered.get(node);
    if (covered === undefined || this.toleranceMs >= covered.toleranceMs) return 0;
    return this.#rules.initialDeadTimeMs - (this.#quorateMs - covered.sinceMs);
  }

  #onQuorumBack(peers: readonly PeerReport[]): void {
    this.#quorumLostAtMs = null;
    this.#quorumBackAtMs = this.#clock.runningMs;
    for (const { node } of peers) {
      if (!this.#notBack.has(node)) this.#notBack.set(node, this.#quorateMs);
      if (this.#hadQuorum) this.#notAnswering.add(node);
    }
  }

  #notePeer({ node, bootId, mutual, suspectedBy, majoritySuspects }: PeerReport): void {
    if (mutual && suspectedBy.length === 0) {
      this.#notBack.delete(node);
      this.#covered.delete(node);
    }
    // A single broken path can leave a peer suspected by a minority indefinitely
    const isLate =
      (this.#comebackLeftMs(node) ?? Infinity) <= Math.max(this.#toleranceLeftMs(0), 0);
    if (isLate && !majoritySuspects) {
      this.#covered.set(node, { sinceMs: this.#notBack.get(node)!, toleranceMs: this.toleranceMs });
      this.#notBack.delete(node);
    }
    if (!majoritySuspects) return void this.#silences.delete(node);
    const known = this.#silences.get(node);
    if (known !== undefined && (bootId === null || (known.bootId ?? bootId) === bootId)) return;
    this.#episodes += 1;
    const sinceMs = this.#clock.runningMs - this.#rules.deadTimeMs;
    this.#silences.set(node, { episode: this.#episodes, bootId, sinceMs, endedBy: null });
  }
}
