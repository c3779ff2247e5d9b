/**
 * The policy engine as one pure state machine. `step` takes inputs and returns effects. The caller
 * must perform all effects in order before the next step, and a `persist` must be durable before
 * any later effect. `pending` asks for another step at once.
 *
 * This file only routes inputs to the parts:
 * - consensus/local-store.ts: this store's identity and member list
 * - consensus/cluster-discovery.ts: finding or bootstrapping a cluster
 * - consensus/raft-driver.ts: Raft
 * - consensus/idle-mode.ts: idle mode
 * - consensus/replica-maintenance.ts: snapshots and replica comparison
 * - requests/client-requests.ts: client writes and reads
 * - dc/dc.ts: the DC, on the leader only
 * - local/no-quorum-controller.ts: behaviour without quorum
 * - local/isolation-reaction.ts: stopping resources after a fencing that left this node running
 * - local/restart-controller.ts: restarts in place, on one of two nodes without quorum
 * - two-node/two-node.ts: continuing alone in a cluster of two
 * - fence-drill/fence-drills.ts: switching a node off and on for `quorate drill`
 */
import { type Cib, clusterValue, serializeCib } from "@quorate/cib";
import {
  EXPECTED_PAUSE_ATTRIBUTE,
  FEATURE_LEVEL,
  type LogIndex,
  type NodeName,
  STALE_STORE_LEVEL,
  type Time,
  assert,
} from "@quorate/core";
import type { MembershipReport } from "@quorate/membership";
import type { Entry, Message, RaftStatus, Ready, Snapshot } from "@quorate/raft";
import { IdleMode } from "./consensus/idle-mode.ts";
import { RaftDriver, cannotLead } from "./consensus/raft-driver.ts";
import { Dc } from "./dc/dc.ts";
import type { CommandCodec, EngineEffect, EngineInput, EngineStored } from "./io/engine-io.ts";
import type { EngineConfig } from "./io/engine-config.ts";
import { DeviceWarningReporter } from "./device-checks/device-warning-reporter.ts";
import type { StoredIdentity } from "./io/store-identity.ts";
import { StaleStoreAlarms } from "./consensus/stale-store-alarms.ts";
import { ClusterDiscovery } from "./consensus/cluster-discovery.ts";
import { MemberChanges } from "./requests/member-changes.ts";
import { membersOf } from "./consensus/member-identity.ts";
import { LocalStore, senderOf } from "./consensus/local-store.ts";
import { LEAP, recoverState, removalNoticeFor } from "./consensus/recovered-state.ts";
import { type RecoveryPlan, planRecovery } from "./consensus/recovery.ts";
import { PeerStores, mayStillRun } from "./consensus/peer-store-id-tracker.ts";
import { UnfinishedPromotion } from "./consensus/unfinished-promotion.ts";
import type { Electorate } from "./consensus/voters.ts";
import { Witness } from "./consensus/witness.ts";
import { type Packet, isLeasePacket } from "./io/packet.ts";
import { LeaseQuorum } from "./consensus/lease-quorum.ts";
import { ClientRequests } from "./requests/client-requests.ts";
import { LocalObservations } from "./io/local-observations.ts";
import {
  FIRST_LEVEL_REQUEST,
  INITIAL_CIB_REQUEST,
  KnownLevels,
  type Replica,
  applyCommand,
  createReplica,
  resetNodes,
  restoreReplica,
} from "@quorate/replica";
import { type Outlook, outlookOf } from "./explain/local-status-view.ts";
import { ReplicaMaintenance } from "./consensus/replica-maintenance.ts";
import { StepOutput } from "./io/step-output.ts";
import { schedulerInput } from "./state-queries/scheduler-input.ts";
import { IsolationReaction } from "./local/isolation-reaction.ts";
import { NoQuorumController } from "./local/no-quorum-controller.ts";
import { QuorumOutages } from "./local/quorum-outages.ts";
import { RestartController } from "./local/restart-controller.ts";
import { Liveness, type Suspect } from "./liveness/liveness.ts";
import { StaleOffTimer } from "./liveness/stale-off-timer.ts";
import { RecentContacts } from "./liveness/fence-confirmation-guard.ts";
import { FenceDrills } from "./fence-drill/fence-drills.ts";
import { LogEnd } from "./two-node/log-end.ts";
import type { TwoNodeStatus } from "./two-node/two-node-status.ts";
import { TwoNodeMode } from "./two-node/two-node.ts";
import { OwnResults } from "./local/own-results.ts";

export interface ListedNodes extends Required<Pick<EngineConfig, "voters" | "witnesses">> {
  /** True if the list comes from the cluster rather than from a local file. */
  readonly isOfCluster: boolean;
}

export interface EngineOptions {
  readonly config: EngineConfig;
  readonly codec: CommandCodec;
  readonly stored: EngineStored;
  readonly emptyCib: Cib;
  readonly seed: number;
  readonly hash: (text: string) => string;
  readonly time: Time;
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
  readonly ownResults: OwnResults = new OwnResults();
  /**
   * The configuration. The engine's components share this object, so that they see the changes that
   * the `list` method makes.
   */
  readonly #config: { -readonly [Key in keyof EngineConfig]: EngineConfig[Key] };
  readonly #codec: CommandCodec;
  readonly #out: StepOutput = new StepOutput();
  readonly #observations: LocalObservations;
  readonly #store: LocalStore;
  readonly #discovery: ClusterDiscovery;
  readonly #staleStore: StaleStoreAlarms;
  readonly #consensus: RaftDriver;
  readonly #clientRequests: ClientRequests;
  readonly #maintenance: ReplicaMaintenance;
  readonly #promotion: UnfinishedPromotion;
  readonly #dc: Dc;
  readonly #staleOff: StaleOffTimer;
  readonly #noQuorum: NoQuorumController;
  readonly #isolation: IsolationReaction = new IsolationReaction();
  readonly #outages: QuorumOutages;
  readonly #twoNode: TwoNodeMode;
  readonly #members: MemberChanges = new MemberChanges();
  readonly #levels: KnownLevels = new KnownLevels();
  readonly #contacts: RecentContacts = new RecentContacts();
  /** Recent packets from nodes that belong to another cluster. */
  readonly #foreignContacts: RecentContacts = new RecentContacts();
  readonly #stores: PeerStores = new PeerStores();
  readonly #devices: DeviceWarningReporter = new DeviceWarningReporter();
  #witness: Witness;
  /** Null unless this node is one of two, has no quorum, and keeps its resources. */
  #restarts: RestartController | null = null;
  /**
   * The token for the next scheduler run without quorum. These tokens are negative, to distinguish
   * them from the DC's positive tokens.
   */
  #noQuorumToken = -1;
  /** The members last sent to the membership service in a `seed` effect. */
  #seeded = "";
  #hasWarnedOfList = false;
  #isInTransition = false;
  #answeredNonMemberAtMs = Number.NEGATIVE_INFINITY;
  /**
   * The events up to this log index have been published. Installing a snapshot must not publish
   * those events again.
   */
  #publishedUpTo: LogIndex = 0;
  /** Set once the store has changed identity. The engine then idles until it is restarted. */
  #isOver = false;

  constructor({ config: given, codec, stored, emptyCib, seed, hash, time }: EngineOptions) {
    const config = { ...given };
    const out = this.#out;
    this.#config = config;
    this.#codec = codec;
    const store = new LocalStore({ config, stored, hash, out });
    this.#store = store;
    const replica = createReplica(stored.identity.founders ?? store.electorate.voters, emptyCib);
    this.replica = replica;
    if (stored.snapshot !== undefined)
      restoreReplica(replica, codec.decodeState(stored.snapshot.data));
    const stores = this.#stores;
    const liveness = new Liveness({ node: config.node, replica, rules: config, stores });
    this.liveness = liveness;
    this.#staleOff = new StaleOffTimer(replica);
    liveness.expectedPauses.refresh(time.nowMs);
    const consensus = new RaftDriver({ config, store, stored, seed, out });
    this.#consensus = consensus;
    const observations = new LocalObservations(consensus.status);
    this.#observations = observations;
    this.#discovery = new ClusterDiscovery({ config, store, observations, out });
    const { hardState: saved } = stored;
    this.#staleStore = new StaleStoreAlarms({
      config,
      store,
      discovery: this.#discovery,
      observations,
      saved,
    });
    const shared = { config, codec, replica, store, consensus, observations, out };
    this.#maintenance = new ReplicaMaintenance(shared);
    this.#promotion = new UnfinishedPromotion(shared);
    const nextSchedulerToken = (): number => this.#noQuorumToken--;
    const twoNode = new TwoNodeMode({ ...shared, liveness, stores, nextSchedulerToken });
    this.#twoNode = twoNode;
    this.leases = new LeaseQuorum({ ...shared, twoNode });
    this.idleMode = new IdleMode({ ...shared, hasWork: () => this.#hasWork });
    this.#clientRequests = new ClientRequests({
      ...shared,
      twoNode,
      levels: this.#levels,
      contacts: this.#contacts,
      liveness,
      members: this.#members,
      seed,
      isDc: () => this.#dc.leading,
    });
    this.#dc = new Dc({
      config,
      replica,
      stores,
      liveness,
      distrusted: (target) => twoNode.distrusted(target),
    });
    this.fenceDrills = new FenceDrills({
      ...shared,
      liveness,
      isDc: () => this.#dc.leading,
      hasClaimedAll: () => this.#dc.hasClaimedAll,
      isReadyPair: () => twoNode.status()?.phase === "ready",
      submit: (command) =>
        this.#clientRequests.add(command.requestId, command, observations.tickedAtMs),
    });
    const { node, session, noQuorumGraceMs: graceMs, commandDeadTimeMs: retryMs } = config;
    this.#noQuorum = new NoQuorumController({ node, session, graceMs, retryMs }, time.nowMs);
    this.#outages = new QuorumOutages({ node, session });
    this.#witness = new Witness(node, config.witnesses);
    if (stored.isCopy === true && this.clusterUuid !== null) store.doubt(0);
    // The node may have crashed between storing a snapshot and storing its member list
    store.applyMemberList(replica.roster);
  }

  /** Updates the configured node list. The stored member list still decides who votes. */
  setListedNodes({ voters, witnesses, isOfCluster }: ListedNodes): void {
    this.#config.voters = voters;
    this.#config.witnesses = witnesses;
    this.electorate.setListedNodes(voters, isOfCluster);
    this.#witness = new Witness(this.#config.node, witnesses);
  }

  // Queries.

  get electorate(): Electorate {
    return this.#store.electorate;
  }

  /** True if another step is due at once, because the last step produced inputs for Raft. */
  get pending(): boolean {
    return this.#out.hasRaftInputs;
  }

  get raftStatus(): RaftStatus {
    return this.#observations.raft;
  }

  /** True if an entry of the current term has been applied, so its leader is able to commit. */
  get isTermCommitted(): boolean {
    return this.#consensus.termAt(this.replica.applied) === this.raftStatus.term;
  }

  get connectedQuorum(): boolean {
    return this.report?.connectedQuorum ?? false;
  }

  get report(): MembershipReport | null {
    return this.#observations.report;
  }

  /** This node's current picture of the cluster, for status output. */
  get outlook(): Outlook {
    const { replica, report } = this;
    const own = this.ownResults.lastNonRecurring.values();
    const suspects = this.suspects.flatMap(({ node, symptom }) =>
      symptom === "silent" ? node : [],
    );
    return outlookOf({ replica, node: this.#config.node, report, own, suspects });
  }

  /** The unresponsive members for which this node is still waiting. */
  get suspects(): readonly Suspect[] {
    return this.#twoNode.peerFailover.suspects ?? this.liveness.suspects;
  }

  /** The state of two-node mode, or null if the mode is not active. */
  get twoNodes(): TwoNodeStatus | null {
    return this.#twoNode.status();
  }

  /** The nodes that a cold start is waiting for, according to the DC on this node. */
  get awaited(): readonly NodeName[] {
    return this.#dc.awaited;
  }

  get clusterUuid(): string | null {
    return this.#store.clusterUuid;
  }

  /**
   * The reason why this store is not a cluster member, or an empty string if the store is a member.
   */
  get bootstrapWhy(): string {
    return this.clusterUuid === null ? this.#discovery.why : this.#store.removedWhy;
  }

  /**
   * A message saying that this node's store is stale, or an empty string if the store is current.
   */
  get staleStoreWhy(): string {
    return this.#staleStore.why;
  }

  get peersWithStaleStore(): readonly NodeName[] {
    return this.#staleStore.others;
  }

  /** Reachable nodes that cannot vote because their store id is not in the member list. */
  get storeless(): readonly NodeName[] {
    const members = membersOf(this.#store.identity) ?? {};
    // Skip nodes whose store is in the member list: their hello was sent just before the cluster
    // was bootstrapped
    const applicants = [...this.#members.applicants(this.#observations.tickedAtMs)].filter(
      ([node, { storeId }]) => members[node]?.storeId !== storeId,
    );
    return applicants.map(([node]) => node);
  }

  /**
   * The nodes that belong to another cluster since `quorate recover` was run. If there are any, the
   * cluster has split in two.
   */
  get inOtherCluster(): readonly NodeName[] {
    if (this.#store.identity.former === undefined || !this.#store.isMember) return [];
    const { tickedAtMs } = this.#observations;
    const names = [...this.replica.nodes.keys()];
    return names.filter((name) => this.#foreignContacts.isRecent(name, tickedAtMs));
  }

  get dcWork(): Dc["work"] {
    return this.#dc.work;
  }

  isDcWorking(ignored: readonly NodeName[]): boolean {
    return this.#dc.isWorking(ignored);
  }

  /** True if the DC is executing a transition, according to the entries applied here. */
  get isInTransition(): boolean {
    return this.#isInTransition;
  }

  /**
   * Nodes whose name a new machine may have taken while the old machine may still run resources.
   */
  get possiblyReplaced(): readonly NodeName[] {
    const reachable = (this.report?.peers ?? []).filter(({ state }) => state === "alive");
    const { tickedAtMs } = this.#observations;
    return reachable
      .filter((peer) => peer.bootId !== null && mayStillRun(this.replica, peer))
      .map(({ node }) => node)
      .filter((node) => this.#stores.of(node, tickedAtMs) === "other");
  }

  /** Returns what `quorate recover` would do, or why the recovery would be refused. */
  recoveryPlan(nowMs: number): RecoveryPlan {
    const { replica, bootstrapWhy, storeless, report } = this;
    const { cluster, node } = this.#config;
    const names = [...replica.nodes.keys()];
    return planRecovery({
      cluster,
      node,
      isWitness: this.#witness.isWitness,
      hasWatchdog: this.#config.hasWatchdog ?? false,
      replica,
      logEnd: new LogEnd({ codec: this.#codec, consensus: this.#consensus, replica }).state,
      bootstrapWhy,
      leader: this.raftStatus.leader,
      isStaleSoleVoter: this.raftStatus.hasStaleStore && this.electorate.voters.join() === node,
      report,
      listenedMs: this.#observations.listenedMs(nowMs) ?? 0,
      recentSenders: names.filter((name) => this.#contacts.isRecent(name, nowMs)),
      storeless,
    });
  }

  // Inputs.

  step(inputs: readonly EngineInput[], time: Time): readonly EngineEffect[] {
    this.liveness.advance(time.nowMs, this.idleMode.isActive);
    for (const input of inputs) if (!this.#isOver) this.#take(input, time);
    if (!this.#isOver) {
      this.#twoNode.advance(time);
      const raftInputs = this.#out.takeRaftInputs();
      if (this.clusterUuid !== null && raftInputs.length > 0)
        this.#onReady(this.#consensus.step(raftInputs), time);
      this.#collect();
      if (this.#isMemberListSettled)
        this.#clientRequests.forward(this.#twoNode.dcCommands(time), time);
    }
    this.idleMode.afterStep(time.nowMs);
    // The first step also returns the constructor's effects
    return this.#out.takeEffects().map((effect) => this.#withStaleOff(effect, time));
  }

  #withStaleOff(effect: EngineEffect, { nowMs }: Time): EngineEffect {
    if (effect.kind !== "fenceRequest") return effect;
    return { ...effect, request: this.#staleOff.addTo(effect.request, nowMs) };
  }

  get #hasWork(): boolean {
    if (this.#clientRequests.hasPending || this.electorate.learners.length > 0) return true;
    if (this.replica.drills.current !== null) return true;
    return this.#observations.leads && !this.#dc.isSettled;
  }

  #take(input: EngineInput, time: Time): void {
    this.idleMode.onInput(input, time.nowMs);
    switch (input.kind) {
      case "membershipDown":
        return;
      case "tick":
        return this.#tick(time);
      case "packet":
        return this.#onPacket(input.packet, time);
      case "membership":
        return this.#onMembership(input.report, time);
      case "executorReply":
        this.#contacts.note(input.node, time.nowMs);
        return this.#dc.onExecutorReply(input, time);
      case "executorReport":
        this.#contacts.note(input.report.node, time.nowMs);
        return this.#dc.onExecutorReport(input.report, time);
      case "fenceReply":
        this.fenceDrills.onFenceReply(input.reply);
        this.#twoNode.peerFailover.onFenceReply(input.reply, time);
        return this.#dc.onFenceReply(input.reply, time);
      case "localResult":
        this.#noQuorum.onResult(input.result, time);
        this.#restarts?.onResult(input.result, time);
        return this.ownResults.note(input.result);
      case "scheduled":
        this.#restarts?.onScheduled(input.token, input.decision.graph, time);
        this.#twoNode.peerFailover.onScheduled(input.token, input.decision, time);
        if (input.token < 0) this.#noQuorum.onScheduled(input.token, input.decision, time);
        else this.#dc.onScheduled(input.token, input.decision, time);
        return;
      case "scheduleFailed":
        this.#restarts?.onScheduleFailed(input.token, input.why);
        this.#twoNode.peerFailover.onScheduled(input.token, null, time);
        if (input.token < 0) this.#noQuorum.onScheduleFailed(input.token, input.why, time);
        else this.#dc.onScheduleFailed(input.token, input.why, time);
        return;
      case "request":
        return this.#clientRequests.take(input.requestId, input.command, this.#outsideWhy, time);
      case "read":
        return this.#clientRequests.read(input.requestId, this.bootstrapWhy, time.nowMs);
      case "recover":
        return this.#recover(input, time);
      case "snapshotDone":
        return this.#maintenance.onSnapshotDone(input.index, input.isStored);
      case "resign":
        return this.#resign();
    }
  }

  /**
   * The reason to reject all client writes on this node, or an empty string if the node's store
   * is a member or may still become a member.
   */
  get #outsideWhy(): string {
    const isOutside = this.clusterUuid === null ? this.#discovery.isRefused : !this.#store.isMember;
    return isOutside ? this.bootstrapWhy : "";
  }

  /** Collects the controllers' effects. Proposals become Raft inputs for the next step. */
  #collect(): void {
    for (const effect of [...this.#dc.drain(), ...this.#noQuorum.drain()]) {
      if (effect.kind === "transferLeadership") this.#out.raft({ kind: "transfer", to: effect.to });
      else if (effect.kind !== "propose") this.#out.effect(effect);
      else if (
        effect.needsCurrentState !== true ||
        !this.#consensus.isAheadOf(this.replica.applied)
      )
        this.#consensus.propose(this.#codec.encode(effect.command));
    }
  }

  #end(): void {
    this.#isOver = true;
    this.#out.takeRaftInputs();
    this.#out.effect({ kind: "beginAgain" });
  }

  // Timers.

  #tick(time: Time): void {
    const { nowMs } = time;
    this.#observations.tickedAtMs = nowMs;
    if (this.clusterUuid === null) {
      const identity = this.#discovery.tick(nowMs);
      if (identity !== null) this.#onBootstrapped(identity);
      return;
    }
    this.#warnOfList();
    this.#twoNode.tick(nowMs);
    const mayCampaign = this.#mayCampaign(nowMs);
    const { skipsRaftTicks, isActive: isInIdleMode, quietMs } = this.idleMode;
    if (!skipsRaftTicks) this.#consensus.tick(mayCampaign);
    const idleMs = isInIdleMode ? quietMs : 0;
    for (const alarm of this.#staleStore.announce(time, this.#twoNode.peer, idleMs))
      this.#clientRequests.add(alarm.requestId, alarm, nowMs);
    this.#reportOutages(time);
    this.fenceDrills.tick(time);
    this.#staleOff.tick(nowMs);
    this.#consensus.proposeAgain(this.#observations.leads);
    this.#consensus.campaignIfDue(nowMs, () => mayCampaign);
    this.#store.persistPeerCounts(nowMs);
    this.#clientRequests.forwardDue(time);
    this.#clientRequests.expire(time);
    this.#clientRequests.askToRead(nowMs);
    if (this.#observations.leads) this.#lead(time);
    this.#dc.tick(time, isInIdleMode);
    for (const message of this.#dc.leading
      ? this.#devices.newWarnings(this.replica.cib, nowMs)
      : []) {
      this.#out.log("warn", message);
    }
    const { replica, report } = this;
    if (report === null) return;
    for (const effect of this.#isolation.tick(replica, report, nowMs)) this.#out.effect(effect);
    if (!report.connectedQuorum) this.#applyNoQuorumPolicy(report, time);
  }

  #mayCampaign(nowMs: number): boolean {
    return this.#staleStore.whyNotCampaign(nowMs) === null && this.#twoNode.mayCampaign(nowMs);
  }

  /** Commits what this node observed while it had no quorum. */
  #reportOutages(time: Time): void {
    const { nowMs } = time;
    if (!this.connectedQuorum || this.raftStatus.leader === null || !this.#store.isMember) return;
    const reports = [...this.#outages.due(this.replica, nowMs), ...this.#twoNode.unreported(time)];
    for (const report of reports) this.#clientRequests.add(report.requestId, report, nowMs);
  }

  #warnOfList(): void {
    if (this.#hasWarnedOfList) return;
    this.#hasWarnedOfList = true;
    const message = this.electorate.listWarning;
    if (message !== "") this.#out.log("warn", message);
  }

  /**
   * Resets the replica and Raft to the member list from bootstrap. This is safe because the log is
   * still empty.
   */
  #onBootstrapped(identity: StoredIdentity): void {
    this.#store.bootstrap.initialised(identity);
    this.#store.learn(identity);
    resetNodes(this.replica, identity.founders ?? this.electorate.voters);
    this.#consensus.restart();
  }

  /** Does the leader's periodic work, even if the leader is a witness. */
  #lead(time: Time): void {
    const alarm = this.#maintenance.repairDivergence(time);
    if (alarm !== null) this.#clientRequests.forward([alarm], time);
    const successor = this.#witness.successor(this.report, time.nowMs);
    if (successor !== null) this.#out.raft({ kind: "transfer", to: successor });
    this.#promoteLearners(time);
  }

  /**
   * True on the DC once Raft has processed the last membership change. Until then, its replication
   * progress for a node may refer to the node's previous store.
   */
  get #isMemberListSettled(): boolean {
    return this.#dc.leading && !this.#out.isChangingMembers && !this.#members.isChanging;
  }

  /** Promotes a learner once it has caught up, so that a new voter never delays commits. */
  #promoteLearners(time: Time): void {
    if (!this.#isMemberListSettled) return;
    const node = this.electorate.learners.find(
      (name) =>
        this.#consensus.isUpToDate(name) &&
        !this.#stores.hasSwitchedStores(name) &&
        this.#twoNode.mayPromote(name, time),
    );
    if (node === undefined) return;
    const requestId = `promote-${node}-${this.replica.applied}`;
    const what = { kind: "members", change: "promote", node, by: "the cluster" } as const;
    this.#clientRequests.forward([{ ...what, atMs: time.wallMs, requestId }], time);
  }

  #applyNoQuorumPolicy({ node, bootId }: MembershipReport, time: Time): void {
    if (this.liveness.quorumWaitLeftMs > 0) return;
    if (this.#twoNode.keepsResources) return this.#restartInPlace(time);
    this.#restarts = null;
    const cib = schedulerInput(this.replica);
    this.#outages.onPolicyApplied(clusterValue(cib, "no-quorum-policy"));
    const isThisBoot = this.replica.nodes.get(node)?.bootId === bootId;
    if (this.#noQuorum.tick(cib, this.#noQuorumToken, time, isThisBoot)) this.#noQuorumToken -= 1;
  }

  #restartInPlace(time: Time): void {
    if (this.#twoNode.otherVoter === null) return;
    const options = {
      ...this.#config,
      state: () => this.#twoNode.stateForRestarts(),
      nextToken: () => this.#noQuorumToken--,
      emit: (effect: EngineEffect) => this.#out.effect(effect),
    };
    this.#restarts ??= new RestartController(options, time.nowMs);
    this.#restarts.tick(time);
  }

  // Messages from peers.

  #onMembership(report: MembershipReport, time: Time): void {
    const { nowMs } = time;
    this.#observations.onReport(report, nowMs);
    this.#stores.onReport(report, nowMs);
    this.liveness.onReport(report);
    this.#twoNode.peerFailover.onReport(report, nowMs);
    this.#noQuorum.onQuorum(report.connectedQuorum);
    if (report.connectedQuorum) this.#restarts = null;
    this.#outages.onQuorum(report.connectedQuorum, time);
    const { replica } = this;
    if (this.#consensus.leaderMayBeDead(report, this.#observations, { replica, nowMs }))
      this.#consensus.campaignIfDue(nowMs, () => this.#mayCampaign(nowMs));
    this.#dc.onMembership(report, time);
  }

  #onPacket(packet: Packet, time: Time): void {
    if (isLeasePacket(packet)) return; // the policy loop passes lease packets to `leases`
    const sender = senderOf(packet);
    const { nowMs } = time;
    this.#contacts.note(sender, nowMs);
    this.#levels.note(sender, packet.featureLevel);
    this.#store.checkRememberedCount(packet.remembered);
    const senderStore = this.#store.senderStoreOf(packet);
    if (senderStore !== "known") this.#stores.note(sender, senderStore, nowMs);
    if (packet.kind !== "hello") {
      const isOurs = packet.clusterId === this.clusterUuid && this.#store.isFromMember(packet);
      if (!isOurs || !this.#store.observeWriteCount(packet, nowMs))
        return this.#answerNonMember(packet);
    }
    if (senderStore === "known") this.#stores.note(sender, senderStore, nowMs);
    if (this.#twoNode.peerFailover.ignoresPeer) return;
    switch (packet.kind) {
      case "hello":
        return this.#onHello(packet.hello, nowMs);
      case "raft":
        this.#members.forget(sender);
        if (!this.#twoNode.onMessage(packet.message, nowMs)) return;
        this.#promotion.onPacket(packet);
        this.#out.raft({ kind: "message", message: packet.message });
        // Each message of a leader renews the lease during which this node refuses to vote
        if (cannotLead(this.report, sender)) this.#out.raft({ kind: "peerDead", node: sender });
        return;
      case "propose":
        if (this.#observations.leads) this.#clientRequests.acceptForwarded(packet, time);
        return;
      case "digest":
        // Compare only within one feature level, because other versions may keep more state
        if (packet.featureLevel === FEATURE_LEVEL) this.#maintenance.onDigest(packet);
        return;
    }
  }

  #onHello(hello: Extract<Packet, { kind: "hello" }>["hello"], nowMs: number): void {
    this.#store.bootstrap.receive(hello);
    // This node was removed from the cluster. Restart the engine, so that it stops following a
    // leader that was removed too
    if (this.#store.isRemovedBy(hello)) this.#end();
    else this.#twoNode.onHello(hello);
    if (!hello.initialised) this.#members.note(hello, nowMs);
    if (hello.isOld === true) this.#staleStore.note(hello.node, nowMs);
    // Answer only nodes that are looking for a cluster, or two members would exchange hellos
    // forever
    if (!hello.initialised && this.#store.isMember && hello.node !== this.#config.node)
      this.#store.sendHello(hello.node);
  }

  /** Sends the member list to a node that is not a member but behaves as if it were. */
  #answerNonMember(packet: Packet): void {
    const { tickedAtMs } = this.#observations;
    const isQuiet = tickedAtMs - this.#answeredNonMemberAtMs < this.#config.helloIntervalMs;
    const notice = removalNoticeFor(packet.clusterId, this.#store.identity);
    if (notice === null) this.#foreignContacts.note(senderOf(packet), tickedAtMs);
    if (notice === null || isQuiet) return;
    this.#answeredNonMemberAtMs = tickedAtMs;
    this.#store.sendHello(senderOf(packet), notice);
  }

  // Raft output.

  #onReady(ready: Ready, time: Time): void {
    const { hardState, install, messages, status, committed, snapshotWanted } = ready;
    if (hardState !== null) this.#staleStore.onHardState(hardState);
    this.#store.persistReady(ready);
    for (const message of messages) this.#send(message);
    if (status !== null) this.#onStatus(status);
    if (install !== null) this.#install(install, time);
    for (const entry of committed) this.#apply(entry, time);
    this.#twoNode.onApplied();
    if (status?.role === "preCandidate") this.#promotion.onCampaign();
    if (ready.rival !== undefined) this.#twoNode.onRival(ready.rival, time.nowMs);
    this.#clientRequests.answerReads(ready);
    if (snapshotWanted) this.#out.raft({ kind: "snapshot", ...this.#maintenance.createSnapshot() });
    else this.#maintenance.snapshotIfDue();
  }

  /**
   * Sends a Raft message. If the message is marked as coming from a stale store, it is not sent to
   * old versions, which would ignore the mark and count the message as a valid reply.
   */
  #send(message: Message): void {
    const isStale = "doubt" in message && message.doubt !== undefined;
    if (isStale && (this.#levels.of(message.to) ?? STALE_STORE_LEVEL) < STALE_STORE_LEVEL) return;
    const head = this.#store.head(this.clusterUuid!, message.to);
    this.#out.send(message.to, { ...head, kind: "raft", message });
  }

  #onStatus(status: RaftStatus): void {
    const isNewLeader = status.leader !== this.raftStatus.leader;
    // A leader that takes over from its peer enters a new term without stepping down
    const isTenureOver = status.role !== "leader" || status.term !== this.raftStatus.term;
    this.#observations.raft = status;
    if (isNewLeader) this.#maintenance.onLeader();
    if (status.leader !== null) this.#consensus.onLeader();
    if (isTenureOver && this.#dc.leading) this.#dc.stepDown();
    if (isTenureOver) this.#members.settled();
    this.#out.effect({ kind: "raftStatus", status });
    this.#seed();
  }

  /**
   * Installs a snapshot, and emits the events, client answers and membership changes of the entries
   * that the snapshot replaces.
   */
  #install(snapshot: Snapshot, time: Time): void {
    this.#publishedUpTo = Math.max(this.#publishedUpTo, this.replica.applied);
    const events = this.#maintenance.install(snapshot, this.#publishedUpTo);
    if (events.length > 0) this.#out.effect({ kind: "events", events });
    this.#clientRequests.settle(snapshot.index);
    // The snapshot may replace entries which show that executors have answered
    for (const node of this.replica.nodes.keys()) this.liveness.withdrawRequests(node);
    this.liveness.expectedPauses.refresh(time.nowMs);
    this.#store.applyMemberList(this.replica.roster);
    this.#seed();
  }

  #apply(entry: Entry, time: Time): void {
    const { replica } = this;
    const { index, data, term } = entry;
    assert(index === replica.applied + 1, `entry ${index} follows ${replica.applied}`);
    if (data.length === 0) replica.applied = index;
    else this.#applyCommand(entry, time);
    this.#maintenance.compare();
    const isOwnTerm = this.#observations.leads && term === this.raftStatus.term;
    if (isOwnTerm && !this.#dc.leading && !this.#witness.isWitness) this.#becomeDc(term, time);
  }

  #applyCommand({ index, data }: Entry, time: Time): void {
    const command = this.#codec.decode(data);
    this.#maintenance.onApplied(data.byteLength);
    const outcome = applyCommand(this.replica, index, command);
    if (command.kind === "members") {
      this.#members.settled();
      this.#store.applyMemberList(this.replica.roster);
    }
    if (command.kind === "attribute" && command.name === EXPECTED_PAUSE_ATTRIBUTE)
      this.liveness.expectedPauses.refresh(time.nowMs);
    if (command.kind === "joined" && !this.#dc.leading)
      this.liveness.withdrawRequests(command.node);
    const { events } = outcome;
    if (events.length > 0 && index > this.#publishedUpTo)
      this.#out.effect({ kind: "events", events });
    if ("requestId" in command && this.#clientRequests.markApplied(command.requestId))
      this.#out.answer(command.requestId, outcome);
    if (this.#dc.leading) this.#dc.onApplied(index, command, outcome, time);
    if (command.kind === "view") this.#seed();
    if (command.kind === "transitionStarted") this.#isInTransition = true;
    // A DC that is deposed records no end of its transition, and its successor begins with a view
    if (command.kind === "transitionEnded" || command.kind === "view") this.#isInTransition = false;
  }

  /** Passes the view's members to the membership service whenever the members change. */
  #seed(): void {
    const { leader } = this.raftStatus;
    const members = leader === null ? [] : this.replica.view.members.map(({ node }) => node);
    const text = members.join(" ");
    if (members.length === 0 || text === this.#seeded) return;
    this.#seeded = text;
    this.#out.effect({ kind: "seed", members });
  }

  // Leadership and recovery.

  #becomeDc(term: number, time: Time): void {
    this.#dc.lead(term, time);
    this.#beginWithLevel(time);
    if (this.replica.lastChange.atMs > 0) return;
    const { node, initialCib } = this.#config;
    const xml = initialCib ?? serializeCib(this.replica.cib);
    const operation = { kind: "replace", section: "all", xml, force: true } as const;
    const by = `the initial CIB of ${node}`;
    const requestId = INITIAL_CIB_REQUEST;
    const command = { kind: "cib", atMs: time.wallMs, requestId, by, operation } as const;
    this.#clientRequests.add(requestId, command, time.nowMs);
    this.#clientRequests.forwardDue(time);
  }

  /** Raises a new cluster to the highest feature level that all its nodes support. */
  #beginWithLevel({ wallMs }: Time): void {
    const level = this.#store.bootstrap.foundingLevel;
    if (level <= this.replica.featureLevel) return;
    const requestId = FIRST_LEVEL_REQUEST;
    const what = { kind: "featureLevel", level, by: "a new cluster" } as const;
    const data = [this.#codec.encode({ ...what, atMs: wallMs, requestId })];
    this.#out.raft({ kind: "propose", data });
  }

  #resign(): void {
    if (!this.#observations.leads) return;
    const { node } = this.#config;
    const others = this.electorate.voters.filter((name) => name !== node);
    this.#consensus.transferLeadership(others.filter((name) => !this.#witness.has(name)));
  }

  /**
   * Creates a new cluster from this node's store. Uncommitted entries are applied too: the lost
   * majority may have acknowledged those entries, and no client was told that its write had failed.
   */
  #recover(asked: Extract<EngineInput, { kind: "recover" }>, { nowMs, wallMs }: Time): void {
    const { requestId, clusterUuid, by } = asked;
    const { replica } = this;
    const { node, cluster } = this.#config;
    const refused =
      asked.cluster === cluster
        ? this.recoveryPlan(nowMs).refused
        : `${node} belongs to cluster ${cluster}, not ${asked.cluster}`;
    if (refused !== null)
      return this.#out.refuse(requestId, { code: "QUORATE_UNSAFE", message: refused });
    const next = (): Entry | null => this.#consensus.entry(replica.applied + 1);
    for (let entry = next(); entry !== null; entry = next()) {
      replica.applied = entry.index;
      if (entry.data.length > 0) applyCommand(replica, entry.index, this.#codec.decode(entry.data));
    }
    const about = { node, clusterUuid, by, atMs: wallMs };
    const identity = recoverState(replica, this.#store.identity, about);
    const term = this.#consensus.status.term + LEAP;
    const { index, data } = this.#maintenance.createSnapshot();
    const hardState = { term, votedFor: null, commit: index };
    this.#store.persist({ hardState, install: { index, term, data }, identity });
    this.#out.log("warn", replica.outbox.at(-1)!.message, { term });
    this.#out.done(requestId, index);
    this.#end();
  }
}
