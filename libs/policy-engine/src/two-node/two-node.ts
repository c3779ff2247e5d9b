/**
 * Two-node mode as the engine sees it: routes inputs to peer-failover.ts (continuing alone),
 * peer-vote.ts (the DC's duties) and sole-voter-start.ts. Every method is inert in other clusters.
 * Source: docs/adr/0029-two-nodes.md.
 */
import type { MonotonicMs, NodeName, Time } from "@quorate/core";
import type { Message } from "@quorate/raft";
import type { Command, Replica } from "@quorate/replica";
import { membersOf } from "../consensus/member-identity.ts";
import { removalNoticeFor } from "../consensus/recovered-state.ts";
import type { Hello } from "../io/store-identity.ts";
import { RecentContacts } from "../liveness/fence-confirmation-guard.ts";
import { isCaughtUpMember, twoNodePeer } from "../node-state/two-node-mode.ts";
import type { TwoNodeContext } from "./context.ts";
import { DistrustedDevices } from "./distrusted-devices.ts";
import { LogEnd } from "./log-end.ts";
import { PeerVote } from "./peer-vote.ts";
import { SoleVoterStart } from "./sole-voter-start.ts";
import { PeerFailover } from "./peer-failover.ts";
import { type TwoNodeStatus, describeTwoNodes, drillNote } from "./two-node-status.ts";

export class TwoNodeMode {
  readonly peerFailover: PeerFailover;
  readonly #context: TwoNodeContext;
  readonly #distrusted: DistrustedDevices;
  readonly #logEnd: LogEnd;
  readonly #vote: PeerVote;
  readonly #start: SoleVoterStart;
  readonly #rivals = new RecentContacts();
  #peer: NodeName | null = null;
  /** False until Raft has run once, and the replica has the committed entries of the store. */
  #isReplayed = false;

  constructor(context: TwoNodeContext) {
    this.#context = context;
    this.#distrusted = new DistrustedDevices(context);
    this.peerFailover = new PeerFailover(context, this.#distrusted);
    this.#logEnd = new LogEnd(context);
    this.#vote = new PeerVote(context);
    this.#start = new SoleVoterStart(context);
  }

  /** The other node, or null if two-node mode is not active. */
  get peer(): NodeName | null {
    return this.#peer;
  }

  /** The other node if both nodes vote, otherwise null. */
  get otherVoter(): NodeName | null {
    return this.#peer !== null && this.#voters.length === 2 ? this.#peer : null;
  }

  get #voters(): readonly NodeName[] {
    return this.#context.store.electorate.voters;
  }

  get #isSoleVoter(): boolean {
    return this.#voters.length === 1 && this.#voters[0] === this.#context.config.node;
  }

  /**
   * True if `no-quorum-policy` does not apply. The peer can commit nothing without this node, so it
   * starts none of this node's resources before it has fenced this node. A sole voter lacks quorum
   * only until its membership service has the new member list.
   */
  get keepsResources(): boolean {
    return this.#peer !== null && (this.#isSoleVoter || this.#holdsEveryEntry);
  }

  /** The state after the whole log if this node may restart resources in place, otherwise null. */
  stateForRestarts(): Replica | null {
    return this.otherVoter !== null && this.peerFailover.mayAct() ? this.#logEnd.state : null;
  }

  get #holdsEveryEntry(): boolean {
    return this.otherVoter !== null && this.peerFailover.isEligible();
  }

  status(): TwoNodeStatus | null {
    const peer = this.#peer;
    if (peer === null) return null;
    const { config, replica, observations } = this.#context;
    const { raft, report, tickedAtMs } = observations;
    const isMarked = (node: NodeName): boolean =>
      isCaughtUpMember(replica, { node, bootId: replica.nodes.get(node)?.bootId ?? "" });
    const isWorking = raft.leader !== null && report?.connectedQuorum === true;
    return describeTwoNodes({
      ...this.peerFailover.progress,
      node: config.node,
      peer,
      voters: this.#voters,
      isWorking,
      hasStaleStore: raft.hasStaleStore,
      areBothMarked: isMarked(config.node) && isMarked(peer),
      isEligible: !isWorking && this.peerFailover.mayAct(),
      canFence: !isWorking && this.peerFailover.canFence(peer),
      drillNote: isWorking ? null : drillNote(this.#logEnd.state, { node: config.node, peer }),
      hasRival: this.#rivals.isRecent(peer, tickedAtMs),
      listenLeftMs: this.#isSoleVoter ? this.#start.leftMs(peer, tickedAtMs) : 0,
    });
  }

  /** Call after Raft's output has been applied. */
  onApplied(): void {
    const { config, replica, store, out } = this.#context;
    const wasActive = this.#peer !== null;
    this.#isReplayed = true;
    if (this.#context.observations.raft.leader !== null) this.#logEnd.forget();
    this.#peer = twoNodePeer(replica, { ...config, members: membersOf(store.identity) ?? {} });
    const isPair = this.#peer !== null;
    if (isPair !== wasActive) out.raft({ kind: "pair", isPair });
  }

  /** Call in every step, after all inputs and before Raft runs. */
  advance(time: Time): void {
    this.peerFailover.advance(this.otherVoter, time);
  }

  tick(nowMs: MonotonicMs): void {
    if (this.#peer !== null && this.#isSoleVoter) this.#start.tick(this.#peer, nowMs);
  }

  mayCampaign(nowMs: MonotonicMs): boolean {
    if (!this.#isSoleVoter) return true;
    // The mode is a property in the CIB, which is not known before the log has been replayed
    if (!this.#isReplayed) return this.#context.store.electorate.learners.length !== 1;
    return this.#peer === null || this.#start.leftMs(this.#peer, nowMs) === 0;
  }

  /**
   * Call for a Raft message from a member's store. Returns false if Raft must not get the message:
   * two sole voters would depose each other forever with their replies.
   */
  onMessage({ kind, from }: Message, nowMs: MonotonicMs): boolean {
    if (this.#isReplayed) this.#start.onPeerAnswer();
    return !kind.endsWith("Reply") || !this.#rivals.isRecent(from, nowMs);
  }

  /** Call if Raft reports that the peer leads without this sole voter's vote. */
  onRival(peer: NodeName, nowMs: MonotonicMs): void {
    const isNew = !this.#rivals.isRecent(peer, nowMs);
    this.#rivals.note(peer, nowMs);
    if (isNew) this.#context.out.log("error", this.status()?.message ?? "", { node: peer });
  }

  onHello(hello: Hello): void {
    const { store, observations, out } = this.#context;
    if (hello.node !== this.#peer || hello.clusterUuid === null) return;
    const notice = removalNoticeFor(hello.clusterUuid, store.identity);
    if (notice === null) return;
    const isSameCluster = hello.clusterUuid === store.clusterUuid;
    if (isSameCluster) this.#start.onPeerAnswer();
    // Answer a sole voter that is listening. Two sole voters would answer each other forever
    const isFromSoleVoter = Object.keys(hello.roster ?? {}).join() === hello.node;
    if (!isSameCluster || (isFromSoleVoter && !this.#isSoleVoter))
      store.sendHello(hello.node, notice);
    // A stale sole voter cannot win if this learner has the newer log
    const isLearner = !this.#voters.includes(this.#context.config.node);
    if (isSameCluster && hello.isOld === true && isLearner && observations.raft.leader === null)
      out.raft({ kind: "campaign" });
  }

  /**
   * Takes an administrator's confirmation that a node is off. The caller has checked that the node
   * is unreachable. Returns the reason to reject the confirmation, or null.
   */
  confirm(command: Extract<Command, { kind: "fenceConfirmed" }>, time: Time): string | null {
    if (command.target !== this.#peer || this.#isSoleVoter || command.refused !== undefined)
      return null;
    if (this.otherVoter !== null && this.peerFailover.confirm(command, time)) return null;
    return (
      `${this.#context.config.node} may not continue alone, because ${command.target} may have ` +
      `newer data. Start ${command.target}. If it is gone for good, run: quorate recover`
    );
  }

  /** Returns the commands that the DC must propose. Call between changes of the member list. */
  dcCommands(time: Time): readonly Command[] {
    return this.#peer === null ? [] : this.#vote.due(this.#peer, time);
  }

  /** Returns the devices that this node distrusts for `target`, even if the mode has ended. */
  distrusted(target: NodeName): readonly string[] {
    return this.#distrusted.ofNode(target);
  }

  /** Returns the commands that report distrusted and failed devices. Needs a leader. */
  unreported(time: Time): ReturnType<DistrustedDevices["unreported"]> {
    if (this.#peer === null) return [];
    return [
      ...this.#distrusted.unreported(this.#peer, time),
      ...this.peerFailover.failures.commands(time),
    ];
  }

  mayPromote(learner: NodeName, time: Time): boolean {
    return this.#peer === null || this.#vote.mayPromote(learner, time);
  }
}
