/**
 * Decides when a node is lost, for clusters of every size. Turns membership reports and unanswered
 * requests into one record per node (liveness-record.ts). Every node keeps the records, so that a
 * new DC continues a wait. A deadline only delays the loss, and never proves that a node is off.
 * Source: decision "Suspects", docs/adr/0034-liveness-record.md.
 */
import { type Cib, clusterValue } from "@quorate/cib";
import type { MonotonicMs, NodeName } from "@quorate/core";
import { isFencingEnabled } from "@quorate/fencing-gateway";
import type { Crash, MembershipReport, PeerReport } from "@quorate/membership";
import type { Replica } from "@quorate/replica";
import type { LivenessRules } from "../io/engine-config.ts";
import { usesCrashReports } from "../node-state/crash-reports-enabled.ts";
import { DrillTimer } from "../fence-state/drill-hold.ts";
import { ExpectedPauses } from "../node-state/expected-pause.ts";
import { LivenessClock } from "./liveness-clock.ts";
import {
  type HoldReason,
  type Limits,
  LivenessRecord,
  type ObservedHold,
} from "./liveness-record.ts";
import { isApart, isStarting, isWaitingForDisk } from "./peer-symptoms.ts";
import { QuorumLoss } from "./quorum-loss.ts";
import { hasQuorumWithout } from "./quorum-without.ts";

/** The state of an open record. */
export interface Suspect {
  readonly node: NodeName;
  readonly episode: number;
  /**
   * The first that applies. `silent`: a majority suspects the node, or its only peer does.
   * `absent`: its current boot is not in the view. `unanswered`: it leaves a request unanswered, or
   * reports that its executor hangs.
   */
  readonly symptom: "silent" | "absent" | "unanswered";
  /** How long the node has been silent, or else without a round trip. */
  readonly silentMs: number;
  /** The time until the deadline, or 0. */
  readonly leftMs: number;
  readonly hold: HoldReason | null;
  readonly endedBy: string | null;
  /** The last lines of the silent node's kernel, if it has reported a crash. */
  readonly kernelLog?: string;
  /** True if the node is silent, or has had the time that every executor gets. */
  readonly isUnresponsive: boolean;
  /** True if the node is not silent, and neither a pause, a restart nor its disk explains it. */
  readonly isUnexplained: boolean;
  readonly isWaitingForDisk: boolean;
  readonly isInCrashLoop: boolean;
}

/** How long one state of the replica lets a node be silent. */
export interface SilenceAllowance {
  readonly pauseToleranceMs: number;
  /** The end of the announced pauses and of a drill's hold. It has passed if there is none. */
  readonly untilMs: MonotonicMs;
}

/** The allowances that the other of two voters may go by, and which of their deadlines counts. */
interface PeerAllowances {
  readonly allowances: readonly SilenceAllowance[];
  readonly takes: "earliest" | "latest";
}

export interface LivenessOptions {
  readonly node: NodeName;
  readonly replica: Replica;
  readonly rules: LivenessRules;
  /** Tells whether a node's policy-engine has sent a packet after the given time. */
  readonly stores: { hasSentSince(node: NodeName, sinceMs: MonotonicMs): boolean };
}

const EXPLANATIONS: readonly ObservedHold[] = ["pause", "restart", "crash-loop", "disk"];

export class Liveness {
  readonly expectedPauses: ExpectedPauses;
  readonly drillTimer: DrillTimer = new DrillTimer();
  readonly clock: LivenessClock = new LivenessClock();
  readonly #options: LivenessOptions;
  readonly #quorumLoss: QuorumLoss = new QuorumLoss();
  readonly #records = new Map<NodeName, LivenessRecord>();
  /** The nodes that owe an answer, with the least time that they get for it. */
  readonly #asked = new Map<NodeName, number>();
  /** The nodes that still owe an answer to an earlier term of this DC. */
  readonly #owing = new Set<NodeName>();
  /** The owing nodes without another symptom. Their records are frozen until the next request. */
  readonly #dormant = new Set<NodeName>();
  /** The nodes whose last answer came from an executor in a crash loop. */
  readonly #inCrashLoop = new Set<NodeName>();
  #report: MembershipReport | null = null;
  #peers: ReadonlyMap<NodeName, PeerReport> = new Map();
  #inView: { readonly view: Replica["view"]; readonly nodes: ReadonlySet<NodeName> } | null = null;
  #pair: { readonly peer: NodeName; readonly hasLeader: boolean } | null = null;
  #peerAllowances: PeerAllowances | null = null;
  /** Since when heartbeats between the two voters of two-node mode have not passed both ways. */
  #apartSinceMs = Infinity;
  #tolerance: { readonly cib: Cib; readonly ms: number } | null = null;
  #nowMs = 0;
  #listeningSinceMs = 0;
  #episodes = 0;

  constructor(options: LivenessOptions) {
    this.#options = options;
    this.expectedPauses = new ExpectedPauses(options.replica);
  }

  /** The time of the records. It stands still while this node is paused or cannot judge others. */
  get nowMs(): number {
    return this.#nowMs;
  }

  /** Call first in each step. */
  advance(nowMs: MonotonicMs, isInIdleMode: boolean): void {
    const elapsedMs = this.clock.advance(nowMs, isInIdleMode);
    this.#quorumLoss.advance(elapsedMs);
    if (!this.#mayJudge) return;
    this.#nowMs += elapsedMs;
    for (const node of this.#dormant) this.#records.get(node)?.postpone(elapsedMs);
  }

  onReport(report: MembershipReport): void {
    this.clock.onReport();
    if (report.session !== this.#report?.session) this.#listeningSinceMs = this.#nowMs;
    this.#report = report;
    this.#peers = new Map(report.peers.map((peer) => [peer.node, peer]));
    this.#quorumLoss.onReport(report, this.#nowMs, this.#options.rules.initialDeadTimeMs);
    this.update();
  }

  /** Call with every Raft status. Two voters have the hold `election` instead of an outage. */
  onRaftStatus({ leader }: { readonly leader: NodeName | null }): void {
    const report = this.#report;
    if (leader === null) return this.#quorumLoss.onLeaderLost();
    const outageMs = this.#pair === null ? this.#options.rules.commandDeadTimeMs : Infinity;
    this.#quorumLoss.onLeader(report ?? { peers: [] }, this.#nowMs, outageMs);
    // Ends the wait for the peers whose heartbeats arrive
    if (report !== null)
      this.#quorumLoss.onReport(report, this.#nowMs, this.#options.rules.initialDeadTimeMs);
  }

  /**
   * Names the other voter in two-node mode, or null. No majority can suspect that peer, and an
   * election is the round trip that it owes until a leader has committed an entry.
   */
  setPair(peer: NodeName | null, hasLeader: boolean): void {
    this.#pair = peer === null ? null : { peer, hasLeader };
    const seen = peer === null ? undefined : this.#peer(peer);
    // A peer's suspicion is not backdated, because a pause of this node may have caused it
    const sinceMs = this.#nowMs - (seen?.state === "alive" ? 0 : this.#options.rules.deadTimeMs);
    this.#apartSinceMs =
      seen !== undefined && isApart(seen) ? Math.min(this.#apartSinceMs, sinceMs) : Infinity;
    this.update();
  }

  /** Sets the allowances of a fence race. Without any, that of the applied state counts. */
  setPeerAllowances(possible: PeerAllowances | null): void {
    this.#peerAllowances = possible;
  }

  /** Notes a request to the node's executor. Only the first unanswered one starts the count. */
  onRequest(node: NodeName, answerWithinMs: number): void {
    // The view that admits a node also claims it, and that claim must not inherit an older record
    if (!this.#asked.has(node)) this.#update(node);
    this.#asked.set(node, answerWithinMs);
    this.#update(node);
  }

  /** An executor in a crash loop may never finish an operation, so its answer is no round trip. */
  onAnswer(node: NodeName, isInCrashLoop: boolean = false): void {
    this.#quorumLoss.onAnswer(node);
    if (!isInCrashLoop) return this.withdrawRequests(node);
    this.#inCrashLoop.add(node);
    this.#update(node);
  }

  /** Forgets the node's unanswered requests, for example because it has answered another DC. */
  withdrawRequests(node: NodeName): void {
    this.#inCrashLoop.delete(node);
    const wasOwing = this.#owing.delete(node);
    if (this.#asked.delete(node) || wasOwing) this.#update(node);
  }

  /** Call when this node stops being the DC. Its next term continues the counts. */
  suspendRequests(): void {
    for (const node of this.#asked.keys()) this.#owing.add(node);
    this.#asked.clear();
    this.update();
  }

  /** Call in every step of a DC that cannot reach the node, with whether another DC could. */
  noteHandover(node: NodeName, isPossible: boolean): void {
    this.#records.get(node)?.noteCause("handover", isPossible ? this.#nowMs : null, this.#nowMs);
  }

  /** Sets the evidence that a silent node is dead, which moves its deadline to now, or drops it. */
  setEvidence(node: NodeName, endedBy: string | null): void {
    const record = this.#records.get(node);
    if (record !== undefined && record.silentSinceMs !== null) record.endedBy = endedBy;
  }

  /** Brings the records up to date with the replica. */
  update(): void {
    for (const node of this.#options.replica.nodes.keys()) this.#update(node);
  }

  /** Returns the node's open record, or null if it has none or this node cannot judge. */
  of(node: NodeName): Suspect | null {
    const record = this.#records.get(node);
    if (record === undefined || !this.#mayJudge || this.#dormant.has(node)) return null;
    const nowMs = this.#nowMs;
    const limits = this.#limits(node, record);
    const { atMs, hold } = record.deadline(limits);
    const { episode, endedBy, silentSinceMs } = record;
    const isSilent = silentSinceMs !== null;
    const silentMs = nowMs - (silentSinceMs ?? record.sinceMs);
    // Use the same sum as the deadline, or rounding could let the deadline pass before a handover
    const isLate = record.sinceMs + (this.#asked.get(node) ?? limits.commandDeadTimeMs) <= nowMs;
    const explains = (reason: ObservedHold): boolean => record.isExplainedBy(reason, limits, nowMs);
    const otherSymptom = this.#isAbsent(node) ? "absent" : "unanswered";
    const crash = isSilent ? this.#crashOf(node) : null;
    return {
      node,
      episode,
      symptom: isSilent ? "silent" : otherSymptom,
      silentMs,
      leftMs: Math.max(atMs - nowMs, 0),
      hold,
      endedBy,
      ...(crash === null ? {} : { kernelLog: crash.lines.join("\n") }),
      isUnresponsive: isSilent || isLate,
      isUnexplained: !EXPLANATIONS.some(explains),
      isWaitingForDisk: explains("disk"),
      isInCrashLoop: this.#inCrashLoop.has(node),
    };
  }

  /** The unresponsive members of the view whose deadlines have not passed, sorted by name. */
  get suspects(): readonly Suspect[] {
    if (this.#records.size === 0) return [];
    const { node: self, replica } = this.#options;
    return replica.view.members
      .flatMap(({ node }) => (node === self ? [] : (this.of(node) ?? [])))
      .filter(({ node }) => replica.nodes.get(node)?.condition === "member")
      .filter(({ isUnresponsive, leftMs }) => isUnresponsive && leftMs > 0);
  }

  /** True if the node's deadline has passed, and it cannot have resumed since the last report. */
  isCondemned(node: NodeName): boolean {
    if (this.of(node)?.leftMs !== 0 || !this.clock.isReportCurrent) return false;
    return !this.#options.stores.hasSentSince(node, this.clock.reportedAtMs);
  }

  /** True if this node has not listened for long enough to have seen every node that is up. */
  get isColdStart(): boolean {
    return this.#nowMs - this.#listeningSinceMs < this.#options.rules.initialDeadTimeMs;
  }

  /** True if a paused node may resume as a member, and then read messages that were buffered. */
  get allowsPauses(): boolean {
    return this.#pauseToleranceMs > 0 || this.expectedPauses.isAnnounced;
  }

  /** The time left until this node applies `no-quorum-policy`, or 0 if the node has quorum. */
  get quorumWaitLeftMs(): number {
    const { node, replica, rules } = this.#options;
    const announcedMs = this.expectedPauses.leftMs(node, this.clock.nowMs);
    const toleranceMs = this.#asSilenceMs(this.#pauseToleranceMs);
    const limits = { toleranceMs, announcedMs, deadTimeMs: rules.deadTimeMs };
    return this.#quorumLoss.waitLeftMs(replica, limits);
  }

  /** The nodes whose last answer did not count. */
  get inCrashLoop(): ReadonlySet<NodeName> {
    return this.#inCrashLoop;
  }

  /** In two-node mode, either voter may continue alone. */
  hasQuorumWithout(node: NodeName): boolean {
    const report = this.#report;
    if (report === null) return false;
    return this.#pair !== null || hasQuorumWithout(node, { ...this.#options, report });
  }

  /** Without quorum, the fault may be in this node's own link. */
  get #mayJudge(): boolean {
    return this.#report !== null && (this.#report.connectedQuorum || this.#pair !== null);
  }

  get #pauseToleranceMs(): number {
    const { cib } = this.#options.replica;
    if (this.#tolerance?.cib !== cib)
      this.#tolerance = { cib, ms: clusterValue(cib, "pause-tolerance") };
    return this.#tolerance.ms;
  }

  /** A measured silence can begin one heartbeat interval before a pause, and end one after it. */
  #asSilenceMs(pauseMs: number): number {
    return pauseMs > 0 ? pauseMs + 2 * this.#options.rules.beatIntervalMs : 0;
  }

  #limits(node: NodeName, record: LivenessRecord): Limits {
    const possible = this.#pair?.peer === node ? this.#peerAllowances : null;
    const chosen = possible?.allowances
      .map((allowance) => this.#limitsWith(allowance, node, record))
      .toSorted((a, b) => record.deadline(a).atMs - record.deadline(b).atMs)
      .at(possible.takes === "earliest" ? 0 : -1);
    return chosen ?? this.#limitsWith(this.#appliedAllowance(node), node, record);
  }

  #appliedAllowance(node: NodeName): SilenceAllowance {
    const { node: self, replica } = this.#options;
    // One of two nodes cannot tell its own pause or lost link from its peer's
    const paused = this.#pair === null ? [node] : [node, self];
    // A drill announces the silence of its target
    const drill = replica.drills.current;
    const announcedMs = Math.max(
      drill?.target === node ? this.drillTimer.leftMs(drill, node, this.clock.nowMs) : 0,
      ...paused.map((name) => this.expectedPauses.leftMs(name, this.clock.nowMs)),
    );
    return { pauseToleranceMs: this.#pauseToleranceMs, untilMs: this.clock.nowMs + announcedMs };
  }

  #limitsWith(allowance: SilenceAllowance, node: NodeName, { bootId }: LivenessRecord): Limits {
    const { replica, rules } = this.#options;
    const { commandDeadTimeMs, initialDeadTimeMs } = rules;
    const toleranceMs = this.#asSilenceMs(allowance.pauseToleranceMs);
    const announcedMs = allowance.untilMs - this.clock.nowMs;
    // The resources of a boot that has ended are down, so its successor gets no time for a pause
    const hasRebooted = bootId !== null && bootId !== replica.nodes.get(node)?.bootId;
    const answerMs = this.#asked.get(node) ?? commandDeadTimeMs;
    return {
      toleranceMs,
      roundTripMs: Math.max(hasRebooted ? 0 : toleranceMs, answerMs),
      announcedUntilMs: announcedMs > 0 && !hasRebooted ? this.#nowMs + announcedMs : -Infinity,
      apartSinceMs: this.#pair?.peer === node ? this.#apartSinceMs : Infinity,
      commandDeadTimeMs,
      initialDeadTimeMs,
    };
  }

  /** Opens, updates or closes the node's record. */
  #update(node: NodeName): void {
    if (!this.#mayJudge) return;
    const { rules } = this.#options;
    const nowMs = this.#nowMs;
    const peer = this.#peer(node);
    const isPeer = this.#pair?.peer === node;
    const owesVote = isPeer && this.#pair?.hasLeader === false;
    const isUnseen = owesVote && peer?.state === "pending";
    const isSilent = isPeer ? peer?.state === "suspected" || isUnseen : peer?.majoritySuspects;
    const ageMs = peer?.state === "alive" ? (peer.progress?.executorAgeMs ?? 0) : 0;
    const isHung = ageMs > rules.commandDeadTimeMs;
    const isAbsent = this.#isAbsent(node);
    // An election replaces the requests of earlier terms: its success is a round trip
    if (this.#owing.has(node) && (owesVote || !this.#isInView(node))) this.#owing.delete(node);
    this.#dormant.delete(node);
    if (isSilent !== true && !isHung && !isAbsent && !owesVote && !this.#asked.has(node)) {
      if (!this.#owing.has(node)) return void this.#records.delete(node);
      this.#records.get(node)?.noteSilence(null, nowMs);
      return void this.#dormant.add(node);
    }

    const silentSinceMs = isSilent === true ? nowMs - rules.deadTimeMs : null;
    const sinceMs = silentSinceMs ?? (isHung ? nowMs - rules.commandDeadTimeMs : nowMs);
    const record = this.#recordOf(node, { bootId: peer?.bootId ?? null, sinceMs });
    const note = (reason: ObservedHold, isPresent: boolean): void =>
      record.noteCause(reason, isPresent ? nowMs : null, nowMs);
    record.noteSilence(silentSinceMs, nowMs);
    record.noteCrash(this.#crashEvidence(node));
    record.noteCause("outage", this.#quorumLoss.awaitedSinceMs(node, isSilent === true), nowMs);
    note("boot", isUnseen || (isAbsent && !this.#isInView(node)));
    // Only heartbeats tell whether the other causes last
    if (isSilent === true || peer === undefined) return;
    note("restart", isStarting(peer) && !this.#inCrashLoop.has(node));
    note("crash-loop", this.#inCrashLoop.has(node));
    note("disk", isWaitingForDisk(peer));
    note("election", owesVote);
  }

  /** Without fencing, a forged report would start resources before the node has stopped them. */
  #crashEvidence(node: NodeName): string | null {
    const crash = this.#crashOf(node);
    if (crash?.isFatal !== true || !isFencingEnabled(this.#options.replica.cib.root)) return null;
    return `its kernel reported "${crash.headline}"`;
  }

  #crashOf(node: NodeName): Crash | null {
    const crash = this.#peer(node)?.crash;
    return crash !== undefined && usesCrashReports(this.#options.replica) ? crash : null;
  }

  #recordOf(node: NodeName, seen: Pick<LivenessRecord, "bootId" | "sinceMs">): LivenessRecord {
    const known = this.#records.get(node);
    if (known !== undefined) known.bootId ??= seen.bootId;
    if (known !== undefined && (seen.bootId ?? known.bootId) === known.bootId) return known;
    this.#episodes += 1;
    const record = new LivenessRecord({ ...seen, episode: this.#episodes }, known);
    this.#records.set(node, record);
    return record;
  }

  /** True if the cluster expects the node, but has not admitted its current boot. */
  #isAbsent(node: NodeName): boolean {
    const { condition, bootId } = this.#options.replica.nodes.get(node) ?? {};
    if (condition !== "pending" && condition !== "member") return false;
    const peer = this.#peer(node);
    return !this.#isInView(node) || (peer?.state === "alive" && peer.bootId !== bootId);
  }

  #isInView(node: NodeName): boolean {
    const { view } = this.#options.replica;
    if (this.#inView?.view !== view)
      this.#inView = { view, nodes: new Set(view.members.map((member) => member.node)) };
    return this.#inView.nodes.has(node);
  }

  #peer(node: NodeName): PeerReport | undefined {
    return this.#peers.get(node);
  }
}
