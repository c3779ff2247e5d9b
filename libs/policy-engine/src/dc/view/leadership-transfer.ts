/**
 * Decides when the DC transfers leadership to a better-placed node. A DC never removes itself from
 * the view, so it hands over in these cases:
 *
 * - The DC cannot command its own executor or most other executors, or must itself be fenced. The
 *   peers are tried in turn until one takes over.
 * - The DC cannot reach a node that other nodes can reach: see unreachable-executors.ts.
 * - A fencing is waiting for the operation history of a third node that only other nodes can reach.
 * - The DC is leaving the cluster, and another node stays.
 * - An administrator fences the DC of two nodes.
 * - A stopped cluster starts, and the DC was asked to stay out.
 * - The DC is another machine than the one that may still run its node's resources.
 * - The DC has no work, and another member is better connected: see link-preference.ts.
 */
import { clusterValue, parseBoolean } from "@quorate/cib";
import type { BootId, NodeName, SessionId, Time } from "@quorate/core";
import type { MembershipReport, PeerReport } from "@quorate/membership";
import {
  FENCE_REQUEST,
  type Replica,
  hasFenceIntent,
  nodeAttribute,
  nodeState,
  transientAttribute,
} from "@quorate/replica";
import type { DcEffect } from "../../io/effects.ts";
import type { ViewRules } from "../../io/engine-config.ts";
import type { Liveness } from "../../liveness/liveness.ts";
import { isApart } from "../../liveness/peer-symptoms.ts";
import { isAskedToLeave, isKeptOut } from "../../node-state/leave-request.ts";
import { byWorkingLinks } from "../../node-state/link-faults.ts";
import { isOtherMachine } from "../../node-state/new-boot.ts";
import { servesOnlyOtherSide } from "./serving-side.ts";
import { bridgesTo, mayBeReached, reachedNote, unreachedNote } from "./unreachable-executors.ts";

/** The time allowed for the next leader to take over, and for a log entry to be applied. */
const TRANSFER_TIMEOUT_MS = 3_000;

export interface LeadershipTransferOptions {
  /** Identifies this policy-engine process. */
  readonly session: SessionId;
  readonly replica: Replica;
  readonly liveness: Liveness;
  readonly rules: ViewRules;
  readonly emit: (effect: DcEffect) => void;
}

export interface LeadershipTransferInput {
  readonly report: MembershipReport;
  /** True if this node has a fence intent, so another DC must fence it. */
  readonly mustBeFenced: boolean;
  /** True if this node is leaving the cluster and has stopped its resources. */
  readonly leaves: boolean;
  /** Nodes whose operation history this DC lacks while a fencing is pending. */
  readonly missing: readonly NodeName[];
}

export class LeadershipTransfer {
  readonly #options: LeadershipTransferOptions;
  /** The time of the last transfer attempt, and the number of earlier attempts. */
  #asked: { readonly atMs: number; readonly times: number } | null = null;
  /** When this DC last proposed a note about each node that it was the first not to reach. */
  readonly #notedAtMs = new Map<NodeName, number>();
  /** When this DC first had a reason to let another node lead. */
  #unableSinceMs: number | null = null;
  #notes = 0;
  /** The nodes that the previous DC could not reach. The log forgets each one when it joins. */
  readonly #unreachedBefore: Set<NodeName>;

  constructor(options: LeadershipTransferOptions) {
    this.#options = options;
    this.#unreachedBefore = new Set(options.replica.unreached);
  }

  /** Call before the view is computed, because a possible transfer holds off a loss. */
  consider(input: LeadershipTransferInput, time: Time): void {
    const { report, mustBeFenced, leaves } = input;
    const isIsolated = this.#excuseMajority(report);
    const isUnable = mustBeFenced || leaves || isIsolated || this.#isUnresponsive(report.node);
    if (!isUnable) this.#transferToConnectedPeer(input, time);
    else if (this.#transferToAnyPeer(input, time) && isIsolated) {
      const message =
        "this DC cannot reach most of the healthy executors; " +
        "transferring leadership instead of fencing their nodes";
      this.#options.emit({ kind: "log", level: "error", message, fields: {} });
    }
    for (const peer of report.peers) this.#handOverFor(peer, report, time);
    this.#handOverBeforeFencing(report, time);
  }

  /** Call once every member has answered this DC. The outage that made it the DC is then over. */
  onAllAnswered(): void {
    this.#unreachedBefore.clear();
  }

  /** Hands over to a node that may be in the view, because this node may not. */
  handOverAsOutsider({ peers }: MembershipReport, time: Time): void {
    const { replica } = this.#options;
    const voters = peers.filter(({ node }) => replica.roster?.members[node]?.votes !== false);
    const able = voters.filter((peer) => this.#mayLead(peer) && !this.#isWitness(peer));
    const joining = able.filter((peer) => !isKeptOut(replica, peer));
    this.#ask(joining, time);
  }

  /** Hands over to the first of these members that can lead. Returns true if it has asked one. */
  handOverTo(nodes: readonly NodeName[], { peers }: MembershipReport, time: Time): boolean {
    const able = nodes
      .flatMap((name) => peers.filter(({ node }) => node === name))
      .filter((peer) => this.#mayLead(peer) && !this.#isWitness(peer) && this.#stays(peer.node))
      .filter(({ node }) => this.#options.replica.roster?.members[node]?.votes !== false);
    if (!this.#ask(able, time)) return false;
    const message = "another node has more working links; transferring leadership";
    this.#options.emit({ kind: "log", level: "warn", message, fields: {} });
    return true;
  }

  /**
   * Detects that this DC, rather than the executors, is at fault: at least two executors, and a
   * majority of the other members, report progress but do not answer. Their time starts again.
   */
  #excuseMajority({ peers }: MembershipReport): boolean {
    const { replica, liveness, rules } = this.#options;
    const silent = peers
      .filter((peer) => peer.state === "alive" && mayBeReached(peer, rules))
      .flatMap(({ node }) => liveness.of(node) ?? [])
      .filter(({ symptom, isUnexplained }) => symptom === "unanswered" && isUnexplained)
      // One fault does not silence all executors at the same moment
      .filter(({ silentMs }) => 2 * silentMs > rules.commandDeadTimeMs);
    // With a witness, the side with fewer members may have the quorum, so its votes count
    const outside = peers
      .filter(({ node, mutual }) => mutual && replica.roster?.members[node]?.votes !== false)
      .filter(({ node }) => !replica.view.members.some((member) => member.node === node));
    const hasWitness = outside.some((peer) => this.#isWitness(peer));
    const others = replica.view.members.length - 1 + (hasWitness ? outside.length : 0);
    const isMajority = silent.length >= 2 && 2 * silent.length > others;
    if (!isMajority || !silent.some(({ isUnresponsive }) => isUnresponsive)) return false;
    for (const { node } of silent) liveness.withdrawRequests(node);
    return true;
  }

  #transferToAnyPeer(input: LeadershipTransferInput, time: Time): boolean {
    const peers = byWorkingLinks(input.report.peers);
    const able = peers.filter((peer) => this.#mayLead(peer) && !this.#isWitness(peer));
    const staying = able.filter(({ node }) => this.#stays(node));
    // A DC that must be fenced at first skips successors that must be fenced too, so that two such
    // nodes do not pass leadership back and forth
    this.#unableSinceMs ??= time.nowMs;
    const isEarly = input.mustBeFenced && time.nowMs - this.#unableSinceMs < TRANSFER_TIMEOUT_MS;
    const others = able.filter(({ node, bootId }) => !isEarly || !this.#isToBeFenced(node, bootId));
    return this.#ask(input.leaves || staying.length > 0 ? staying : others, time);
  }

  /**
   * A DC that has itself switched off takes the result with it, and the time of the `off` that the
   * race delay needs. Raft holds back the fence intent during the transfer, and accepts it if the
   * transfer fails. There is no second attempt, so that the fencing cannot starve.
   */
  #handOverBeforeFencing(report: MembershipReport, time: Time): void {
    const { replica } = this.#options;
    const isRequested = (node: NodeName): boolean =>
      transientAttribute(replica.cib, node, FENCE_REQUEST) !== null;
    if (this.#asked !== null || replica.nodes.size !== 2 || !isRequested(report.node)) return;
    if (hasFenceIntent(replica, report) || !clusterValue(replica.cib, "two-node")) return;
    const able = report.peers
      .filter((peer) => this.#mayLead(peer) && !this.#isWitness(peer) && this.#stays(peer.node))
      .filter(({ node, bootId }) => !isRequested(node) && !this.#isToBeFenced(node, bootId));
    this.#ask(able, time);
  }

  /** Lets a pending fencing proceed under a DC that can reach the member that it waits for. */
  #transferToConnectedPeer({ report, missing }: LeadershipTransferInput, time: Time): void {
    const { rules } = this.#options;
    for (const peer of report.peers) {
      if (!missing.includes(peer.node) || peer.mutual || !mayBeReached(peer, rules)) continue;
      const able = bridgesTo(peer, report).filter(
        (one) => this.#mayLead(one) && this.#stays(one.node) && !this.#isWitness(one),
      );
      if (this.#ask(able, time)) return;
    }
  }

  /** Hands over once per outage if the peer does not answer this DC, but may answer another. */
  #handOverFor(peer: PeerReport, report: MembershipReport, time: Time): void {
    const { replica, liveness, rules } = this.#options;
    const { node } = peer;
    const suspect = liveness.of(node);
    const isNoted = replica.unreached.has(node);
    if (suspect?.isUnresponsive !== true) {
      // The node answers again, so a later outage may cause another transfer
      if (!isNoted) this.#notedAtMs.delete(node);
      else if (this.#notedAtMs.has(node)) this.#note(reachedNote, node, { report, time });
      return;
    }
    const isInView = replica.view.members.some((member) => member.node === node);
    const isFirstDc = !isNoted || this.#notedAtMs.has(node);
    const isDue = isInView && isFirstDc && suspect.isUnexplained && mayBeReached(peer, rules);
    const bridges = isDue ? this.#usefulBridges(peer, report) : [];
    liveness.noteHandover(node, bridges.length > 0);
    const able = bridges.filter((one) => this.#mayLead(one));
    const staying = able.filter((one) => this.#stays(one.node));
    if (able.length === 0) return;
    if (isNoted) this.#ask(staying.length > 0 ? staying : able, time);
    else this.#note(unreachedNote, node, { report, time });
  }

  /**
   * A witness never acts as the DC, so it can only offer the other side a turn. That helps if
   * heartbeats pass, because the fault may then be in this DC's own bus, or if only that side takes
   * or serves resources. It must not offer a turn back, or two rooms would take turns for ever.
   */
  #usefulBridges(peer: PeerReport, report: MembershipReport): readonly PeerReport[] {
    const ownSide = [report, ...report.peers.filter((one) => !isApart(one))];
    const helps =
      !isApart(peer) ||
      !ownSide.some(({ node }) => this.#takesResources(node)) ||
      this.#yieldsSplit(peer, report);
    const offersTurn =
      helps && this.#takesResources(peer.node) && !this.#unreachedBefore.has(report.node);
    const bridges = bridgesTo(peer, report).filter((one) => offersTurn || !this.#isWitness(one));
    const hasWitness = bridges.some((one) => this.#isWitness(one) && this.#mayLead(one));
    if (!hasWitness || this.#takesResources(report.node)) return bridges;
    // A room-mate in standby would use up the handover, and then fence the room that serves
    return bridges.filter((one) => this.#isWitness(one) || this.#takesResources(one.node));
  }

  /** True if only a witness reaches both this node and the peer, and the peer's side should win. */
  #yieldsSplit(peer: PeerReport, report: MembershipReport): boolean {
    const { replica, rules } = this.#options;
    const bridges = bridgesTo(peer, report);
    if (bridges.length === 0 || !bridges.every((one) => this.#isWitness(one))) return false;
    const own = [report, ...report.peers.filter((one) => !isApart(one))];
    const other = report.peers.filter((one) => isApart(one) && mayBeReached(one, rules));
    const sides = { own: own.map(({ node }) => node), other: other.map(({ node }) => node) };
    return servesOnlyOtherSide(replica.cib, sides);
  }

  #takesResources(node: NodeName): boolean {
    const { cib } = this.#options.replica;
    const standby = nodeAttribute(cib, node, "standby");
    const isDrained = nodeState(cib, node)?.attributes["rolling"] === "drained";
    return this.#stays(node) && !isDrained && parseBoolean(standby ?? "") !== true;
  }

  #mayLead(peer: PeerReport): boolean {
    const { node, state, mutual, progress, links } = peer;
    if (isOtherMachine(this.#options.replica, peer)) return false;
    const isHeard =
      state === "alive" && mutual && (links.length === 0 || links.some(({ up }) => up));
    return isHeard && progress?.diskWaitMs === undefined && !this.#isUnresponsive(node);
  }

  #isUnresponsive(node: NodeName): boolean {
    const suspect = this.#options.liveness.of(node);
    if (suspect === null || suspect.symptom === "absent") return false;
    return suspect.isUnresponsive || suspect.isInCrashLoop;
  }

  #isWitness({ node }: PeerReport): boolean {
    return this.#options.rules.witnesses?.includes(node) === true;
  }

  /** False for a node that has left or is leaving. As the DC, it would only hand over again. */
  #stays(node: NodeName): boolean {
    const { view, cib } = this.#options.replica;
    return view.members.some((member) => member.node === node) && !isAskedToLeave(cib, node);
  }

  #isToBeFenced(node: NodeName, bootId: BootId | null): boolean {
    return bootId !== null && hasFenceIntent(this.#options.replica, { node, bootId });
  }

  /** Requests a transfer. Returns false if there is no candidate or a transfer is in progress. */
  #ask(able: readonly PeerReport[], { nowMs }: Time): boolean {
    if (able.length === 0) return false;
    if (this.#asked !== null && nowMs - this.#asked.atMs < TRANSFER_TIMEOUT_MS) return false;
    const times = this.#asked === null ? 0 : this.#asked.times + 1;
    this.#asked = { atMs: nowMs, times };
    this.#options.emit({ kind: "transferLeadership", to: able[times % able.length]!.node });
    return true;
  }

  #note(
    make: typeof reachedNote,
    node: NodeName,
    { report, time }: { readonly report: MembershipReport; readonly time: Time },
  ): void {
    if (time.nowMs - (this.#notedAtMs.get(node) ?? -Infinity) < TRANSFER_TIMEOUT_MS) return;
    this.#notedAtMs.set(node, time.nowMs);
    this.#notes += 1;
    const requestId = `${this.#options.session}/reach/${this.#notes}/${node}/${time.wallMs}`;
    const command = make({ dc: report.node, node, requestId, atMs: time.wallMs });
    this.#options.emit({ kind: "propose", command });
  }
}
