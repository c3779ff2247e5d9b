/**
 * The policy engine as one pure state machine. `step` takes inputs and returns effects. The caller
 * must perform all effects in order before the next step, and a `persist` must be durable before
 * any later effect. `pending` asks for another step at once.
 *
 * This file only answers queries and routes inputs. routing/engine-parts.ts makes the components,
 * and the other files in routing/ handle the inputs that concern several of them.
 */
import type { NodeName, Time } from "@quorate/core";
import type { MembershipReport } from "@quorate/membership";
import type { RaftStatus } from "@quorate/raft";
import type { IdleMode } from "./consensus/idle-mode.ts";
import type { WorkInProgress } from "./problems/awaited-work.ts";
import type { Dc } from "./dc/dc.ts";
import type { PlugRecorder } from "./device-checks/plug-recorder.ts";
import type { EngineEffect, EngineInput } from "./io/engine-io.ts";
import type { EngineConfig } from "./io/engine-config.ts";
import type { CarrierSource } from "./io/local-observations.ts";
import type { StoredIdentity } from "./io/store-identity.ts";
import { membersOf } from "./consensus/member-identity.ts";
import type { RecoveryPlan } from "./consensus/recovery.ts";
import {
  type BootDoubt,
  type HeardBoot,
  type HeardStore,
  doubtAboutBoot,
  hasLoggedOtherMachine,
} from "./node-state/new-boot.ts";
import type { Electorate } from "./consensus/voters.ts";
import { Witness } from "./consensus/witness.ts";
import type { LeaseQuorum } from "./consensus/lease-quorum.ts";
import { type Replica, resetNodes } from "@quorate/replica";
import { type Outlook, outlookOf } from "./explain/local-status-view.ts";
import type { Liveness, Suspect } from "./liveness/liveness.ts";
import type { FenceDrills } from "./fence-drill/fence-drills.ts";
import type { TwoNodeStatus } from "./two-node/two-node-status.ts";
import { outdatedText } from "./migration/level-migration.ts";
import { OwnResults } from "./local/own-results.ts";
import { ClusterRecovery } from "./routing/cluster-recovery.ts";
import { type EngineOptions, EngineParts } from "./routing/engine-parts.ts";
import { LeaderDuties } from "./routing/leader-duties.ts";
import { PacketReceiver } from "./routing/packet-receiver.ts";
import { RaftOutput } from "./routing/raft-output.ts";
import { WithoutQuorum } from "./routing/without-quorum.ts";

export interface ListedNodes extends Required<Pick<EngineConfig, "voters" | "witnesses">> {
  /** True if the list comes from the cluster rather than from a local file. */
  readonly isOfCluster: boolean;
}

export class Engine {
  readonly replica: Replica;
  /** Tracks how much longer this node waits for each unresponsive peer, and for quorum. */
  readonly liveness: Liveness;
  /**
   * Renews watchdog leases. The policy loop calls this object between engine steps, so renewals
   * also work while the disk is stalled.
   */
  readonly leases: LeaseQuorum;
  readonly idleMode: IdleMode;
  readonly fenceDrills: FenceDrills;
  /** The checks that send their status requests past the engine pass them to this object. */
  readonly plugs: Pick<PlugRecorder, "onRequest" | "onReply">;
  readonly ownResults: OwnResults = new OwnResults();
  readonly #parts: EngineParts;
  readonly #leader: LeaderDuties;
  readonly #raftOutput: RaftOutput;
  readonly #packets: PacketReceiver;
  readonly #withoutQuorum: WithoutQuorum;
  readonly #recovery: ClusterRecovery;
  #hasWarnedOfList = false;
  /** Set once the store has changed identity. The engine then idles until it is restarted. */
  #isOver = false;

  constructor(options: EngineOptions) {
    const parts = new EngineParts(options);
    const end = (): void => this.#end();
    this.replica = parts.replica;
    this.liveness = parts.liveness;
    this.leases = parts.leases;
    this.idleMode = parts.idleMode;
    this.fenceDrills = parts.fenceDrills;
    this.plugs = parts.plugs;
    this.#parts = parts;
    this.#leader = new LeaderDuties(parts);
    this.#raftOutput = new RaftOutput(parts, this.#leader);
    this.#packets = new PacketReceiver(parts, end);
    this.#withoutQuorum = new WithoutQuorum(parts);
    this.#recovery = new ClusterRecovery(parts, this, end);
  }

  /** Updates the configured node list. The stored member list still decides who votes. */
  setListedNodes({ voters, witnesses, isOfCluster }: ListedNodes): void {
    const { config } = this.#parts;
    config.voters = voters;
    config.witnesses = witnesses;
    this.electorate.setListedNodes(voters, isOfCluster);
    this.#parts.witness = new Witness(config.node, witnesses);
  }

  /** Names the source that the fence race of two nodes reads when the peer falls silent. */
  setCarrierSource(source: CarrierSource): void {
    this.#parts.observations.carrier = source;
  }

  // Queries.

  get electorate(): Electorate {
    return this.#parts.store.electorate;
  }

  /** True if another step is due at once, because the last step produced inputs for Raft. */
  get pending(): boolean {
    return this.#parts.out.hasRaftInputs;
  }

  get raftStatus(): RaftStatus {
    return this.#parts.observations.raft;
  }

  /** True if an entry of the current term has been applied, so its leader is able to commit. */
  get isTermCommitted(): boolean {
    return this.#parts.consensus.termAt(this.replica.applied) === this.raftStatus.term;
  }

  get connectedQuorum(): boolean {
    return this.report?.connectedQuorum ?? false;
  }

  get report(): MembershipReport | null {
    return this.#parts.observations.report;
  }

  /** This node's current picture of the cluster, for status output. */
  get outlook(): Outlook {
    const { replica, report } = this;
    const own = this.ownResults.lastNonRecurring.values();
    const suspects = this.suspects.flatMap(({ node, symptom }) =>
      symptom === "silent" ? node : [],
    );
    return outlookOf({ replica, node: this.#parts.config.node, report, own, suspects });
  }

  /** The unresponsive members for which this node is still waiting. */
  get suspects(): readonly Suspect[] {
    return this.#parts.twoNode.peerFailover.suspects ?? this.liveness.suspects;
  }

  /** The state of two-node mode, or null if the mode is not active. */
  get twoNodes(): TwoNodeStatus | null {
    return this.#parts.twoNode.status();
  }

  /** The nodes that a cold start is waiting for, according to the DC on this node. */
  get awaited(): readonly NodeName[] {
    return this.#parts.dc.awaited;
  }

  get clusterUuid(): string | null {
    return this.#parts.store.clusterUuid;
  }

  /**
   * The reason why this store is not a cluster member, or an empty string if the store is a member.
   */
  get bootstrapWhy(): string {
    const { discovery, store } = this.#parts;
    return this.clusterUuid === null ? discovery.why : store.removedWhy;
  }

  /**
   * A message saying that this node's store is stale, or an empty string if the store is current.
   */
  get staleStoreWhy(): string {
    return this.#parts.staleStore.why;
  }

  /** Says why this node cannot operate, or which members it ignores for their release. Or empty. */
  get outdatedWhy(): string {
    const { migration, observations } = this.#parts;
    if (!migration.isOperating) return migration.obstacle;
    const outdated = migration.outdatedMembers(observations.tickedAtMs);
    return outdated.length === 0 ? "" : outdatedText(outdated);
  }

  get peersWithStaleStore(): readonly NodeName[] {
    return this.#parts.staleStore.others;
  }

  /** Reachable nodes that cannot vote because their store id is not in the member list. */
  get storeless(): readonly NodeName[] {
    const { store, members, observations } = this.#parts;
    const listed = membersOf(store.identity) ?? {};
    // Skip nodes whose store is in the member list: their hello was sent just before the cluster
    // was bootstrapped
    const applicants = [...members.applicants(observations.tickedAtMs)].filter(
      ([node, { storeId }]) => listed[node]?.storeId !== storeId,
    );
    return applicants.map(([node]) => node);
  }

  /**
   * The nodes that belong to another cluster since `quorate recover` was run. If there are any, the
   * cluster has split in two.
   */
  get inOtherCluster(): readonly NodeName[] {
    const { store, observations, foreignContacts } = this.#parts;
    if (store.identity.former === undefined || !store.isMember) return [];
    const { tickedAtMs } = observations;
    const names = [...this.replica.nodes.keys()];
    return names.filter((name) => foreignContacts.isRecent(name, tickedAtMs));
  }

  get dcWork(): Dc["work"] {
    return this.#parts.dc.work;
  }

  /** The actions that the interlock holds. Empty unless this node is the DC. */
  get refusals(): Dc["refusals"] {
    return this.#parts.dc.refusals;
  }

  /** The operations that have passed the interlock, and that no executor has accepted yet. */
  get queuedOperations(): Dc["queuedOperations"] {
    return this.#parts.dc.queuedOperations;
  }

  get isDcUndecided(): boolean {
    return this.#parts.dc.isUndecided;
  }

  get isDcIdle(): boolean {
    return this.#parts.dc.isIdle;
  }

  /** Says whether the DC's plans fail to settle. */
  get dcSeries(): Dc["series"] {
    return this.#parts.dc.series;
  }

  get workInProgress(): WorkInProgress {
    return this.#parts.dc.workInProgress;
  }

  isDcWorking(counts: (node: NodeName, resource: string) => boolean): boolean {
    return this.#parts.dc.isWorking(counts);
  }

  /** True if the DC is executing a transition, according to the entries applied here. */
  get isInTransition(): boolean {
    return this.#raftOutput.isInTransition;
  }

  /** Nodes that answer with another store, while their known boots may still run resources. */
  get possiblyReplaced(): readonly NodeName[] {
    const reachable = (this.report?.peers ?? []).filter(({ state }) => state === "alive");
    return this.#inDoubt(reachable, "other-store");
  }

  /** Nodes that were heard from another machine, while the previous one may still run. */
  get onOtherMachines(): readonly NodeName[] {
    const { report, replica } = this;
    const heard = this.#inDoubt(report === null ? [] : [report, ...report.peers], "other-machine");
    return [...replica.nodes.keys()].filter(
      (node) => heard.includes(node) || hasLoggedOtherMachine(replica, node),
    );
  }

  #inDoubt(boots: readonly HeardBoot[], doubt: BootDoubt): readonly NodeName[] {
    const { observations, stores } = this.#parts;
    const storeOf = (node: NodeName): HeardStore => stores.of(node, observations.tickedAtMs);
    return boots
      .filter((boot) => doubtAboutBoot(this.replica, boot, storeOf(boot.node)) === doubt)
      .map(({ node }) => node);
  }

  recoveryPlan(nowMs: number): RecoveryPlan {
    return this.#recovery.plan(nowMs);
  }

  // Inputs.

  step(inputs: readonly EngineInput[], time: Time): readonly EngineEffect[] {
    const { twoNode, out, consensus, clientRequests } = this.#parts;
    this.liveness.advance(time.nowMs, this.idleMode.isActive);
    for (const input of inputs) if (!this.#isOver) this.#take(input, time);
    if (!this.#isOver) {
      twoNode.advance(time);
      const raftInputs = out.takeRaftInputs();
      if (this.clusterUuid !== null && raftInputs.length > 0)
        this.#raftOutput.onReady(consensus.step(raftInputs), time);
      this.#collect();
      if (this.#leader.isMemberListSettled) clientRequests.forward(twoNode.dcCommands(time), time);
    }
    this.idleMode.afterStep(time.nowMs);
    // The first step also returns the constructor's effects
    return out.takeEffects().map((effect) => this.#prepared(effect, time));
  }

  #prepared(effect: EngineEffect, { nowMs }: Time): EngineEffect {
    if (effect.kind !== "fenceRequest") return effect;
    this.plugs.onRequest(effect.request);
    return { ...effect, request: this.#parts.staleOff.addTo(effect.request, nowMs) };
  }

  #take(input: EngineInput, time: Time): void {
    const { contacts, dc, twoNode, noQuorum, clientRequests, maintenance } = this.#parts;
    this.idleMode.onInput(input, time.nowMs);
    switch (input.kind) {
      case "membershipDown":
        return;
      case "tick":
        return this.#tick(time);
      case "packet":
        return this.#packets.onPacket(input.packet, time);
      case "membership":
        return this.#onMembership(input.report, time);
      case "executorReply":
        contacts.note(input.node, time.nowMs);
        return dc.onExecutorReply(input, time);
      case "executorReport":
        contacts.note(input.report.node, time.nowMs);
        return dc.onExecutorReport(input.report, time);
      case "fenceReply":
        this.plugs.onReply(input.reply);
        this.#parts.staleOff.onReply(input.reply);
        this.fenceDrills.onFenceReply(input.reply);
        twoNode.peerFailover.onFenceReply(input.reply, time);
        return dc.onFenceReply(input.reply, time);
      case "localResult":
        noQuorum.onResult(input.result, time);
        this.#withoutQuorum.restarts?.onResult(input.result, time);
        return this.ownResults.note(input.result);
      case "localRepeatEnd":
        return noQuorum.onRepeatEnd(time);
      case "scheduled":
        this.#withoutQuorum.restarts?.onScheduled(input.token, input.decision.graph, time);
        twoNode.peerFailover.onScheduled(input.token, input.decision, time);
        if (input.token < 0) noQuorum.onScheduled(input.token, input.decision, time);
        else dc.onScheduled(input.token, input.decision, time);
        return;
      case "scheduleFailed":
        this.#withoutQuorum.restarts?.onScheduleFailed(input.token, input.why);
        twoNode.peerFailover.onScheduled(input.token, null, time);
        if (input.token < 0) noQuorum.onScheduleFailed(input.token, input.why, time);
        else dc.onScheduleFailed(input.token, input.why, time);
        return;
      case "request":
        return clientRequests.take(input.requestId, input.command, this.#outsideWhy, time);
      case "read":
        return clientRequests.read(input.requestId, this.bootstrapWhy, time.nowMs);
      case "recover":
        return this.#recovery.recover(input, time);
      case "snapshotDone":
        return maintenance.onSnapshotDone(input.index, input.isStored);
      case "resign":
        return this.#leader.resign();
    }
  }

  /**
   * The reason to reject all client writes on this node, or an empty string if the node's store
   * is a member or may still become a member.
   */
  get #outsideWhy(): string {
    const { discovery, store } = this.#parts;
    const isOutside = this.clusterUuid === null ? discovery.isRefused : !store.isMember;
    return isOutside ? this.bootstrapWhy : "";
  }

  /** Collects the controllers' effects. Proposals become Raft inputs for the next step. */
  #collect(): void {
    const { dc, noQuorum, out, consensus, codec } = this.#parts;
    for (const effect of [...dc.drain(), ...noQuorum.drain()]) {
      if (effect.kind === "transferLeadership") out.raft({ kind: "transfer", to: effect.to });
      else if (effect.kind !== "propose") out.effect(effect);
      else if (effect.needsCurrentState !== true || !consensus.isAheadOf(this.replica.applied))
        consensus.propose(codec.encode(effect.command));
    }
  }

  #end(): void {
    const { out } = this.#parts;
    this.#isOver = true;
    out.takeRaftInputs();
    out.effect({ kind: "beginAgain" });
  }

  // Timers.

  #tick(time: Time): void {
    const {
      observations,
      discovery,
      twoNode,
      consensus,
      staleStore,
      clientRequests,
      staleOff,
      store,
      dc,
      devices,
      out,
      isolation,
      migration,
    } = this.#parts;
    const { nowMs } = time;
    const sinceLastMs = nowMs - observations.tickedAtMs;
    observations.tickedAtMs = nowMs;
    if (this.clusterUuid === null) {
      const identity = discovery.tick(nowMs);
      if (identity !== null) this.#onBootstrapped(identity);
      return;
    }
    this.#warnOfList();
    this.#parts.maintenance.tick();
    twoNode.tick(nowMs);
    const mayCampaign = this.#parts.mayCampaign(nowMs);
    const { skipsRaftTicks, isActive: isInIdleMode, quietMs } = this.idleMode;
    if (!skipsRaftTicks) consensus.tick(mayCampaign, sinceLastMs);
    const idleMs = isInIdleMode ? quietMs : 0;
    for (const alarm of staleStore.announce(time, twoNode.peer, idleMs))
      clientRequests.add(alarm.requestId, alarm, nowMs);
    this.#withoutQuorum.reportOutages(time);
    migration.tick(time);
    if (migration.isOperating) this.fenceDrills.tick(time);
    staleOff.tick(nowMs);
    this.#parts.plugs.tick(time);
    consensus.proposeAgain(observations.leads);
    consensus.campaignIfDue(nowMs, () => mayCampaign);
    store.persistPeerCounts(nowMs);
    clientRequests.forwardDue(time);
    clientRequests.expire(time);
    clientRequests.askToRead(nowMs);
    if (observations.leads) this.#leader.lead(time);
    dc.tick(time, isInIdleMode);
    const { witnesses } = this.#parts.config;
    for (const message of dc.leading
      ? devices.newWarnings(this.replica.cib, nowMs, witnesses)
      : []) {
      out.log("warn", message);
    }
    const { replica, report } = this;
    if (report === null) return;
    for (const effect of isolation.tick(replica, report, nowMs)) out.effect(effect);
    if (!report.connectedQuorum) this.#withoutQuorum.applyNoQuorumPolicy(report, time);
  }

  #warnOfList(): void {
    if (this.#hasWarnedOfList) return;
    this.#hasWarnedOfList = true;
    const message = this.electorate.listWarning;
    if (message !== "") this.#parts.out.log("warn", message);
  }

  /**
   * Resets the replica and Raft to the member list from bootstrap. This is safe because the log is
   * still empty.
   */
  #onBootstrapped(identity: StoredIdentity): void {
    const { store, consensus } = this.#parts;
    store.bootstrap.initialised(identity);
    store.learn(identity);
    resetNodes(this.replica, identity.founders ?? this.electorate.voters);
    consensus.restart();
  }

  #onMembership(report: MembershipReport, time: Time): void {
    const { observations, stores, twoNode, noQuorum, outages, consensus, dc } = this.#parts;
    const { nowMs } = time;
    observations.onReport(report, nowMs);
    stores.onReport(report, nowMs);
    this.liveness.onReport(report);
    twoNode.peerFailover.onReport(report, nowMs);
    noQuorum.onQuorum(report.connectedQuorum);
    if (report.connectedQuorum) this.#withoutQuorum.restarts = null;
    outages.onQuorum(report.connectedQuorum, time);
    const { replica } = this;
    if (consensus.leaderMayBeDead(report, observations, { replica, nowMs }))
      consensus.campaignIfDue(nowMs, () => this.#parts.mayCampaign(nowMs));
    dc.onMembership(report, time);
  }
}
