/** Makes the components of one engine, and connects them. */
import type { Cib } from "@quorate/cib";
import type { NodeName, Time } from "@quorate/core";
import { IdleMode } from "../consensus/idle-mode.ts";
import { RaftDriver } from "../consensus/raft-driver.ts";
import { Dc } from "../dc/dc.ts";
import type { CommandCodec, EngineStored } from "../io/engine-io.ts";
import type { EngineConfig } from "../io/engine-config.ts";
import { DeviceWarningReporter } from "../device-checks/device-warning-reporter.ts";
import { PlugRecorder } from "../device-checks/plug-recorder.ts";
import { StaleStoreAlarms } from "../consensus/stale-store-alarms.ts";
import { ClusterDiscovery } from "../consensus/cluster-discovery.ts";
import { MemberChanges } from "../requests/member-changes.ts";
import { LocalStore } from "../consensus/local-store.ts";
import { PeerStores } from "../consensus/peer-store-id-tracker.ts";
import { UnfinishedPromotion } from "../consensus/unfinished-promotion.ts";
import { Witness } from "../consensus/witness.ts";
import { LeaseQuorum } from "../consensus/lease-quorum.ts";
import { ClientRequests } from "../requests/client-requests.ts";
import { LocalObservations } from "../io/local-observations.ts";
import { type Replica, createReplica, restoreReplica } from "@quorate/replica";
import { ReplicaMaintenance } from "../consensus/replica-maintenance.ts";
import { StepOutput } from "../io/step-output.ts";
import { LevelMigration } from "../migration/level-migration.ts";
import { PeerLevels } from "../migration/peer-levels.ts";
import { IsolationReaction } from "../local/isolation-reaction.ts";
import { NoQuorumController } from "../local/no-quorum-controller.ts";
import { QuorumOutages } from "../local/quorum-outages.ts";
import { Liveness } from "../liveness/liveness.ts";
import { StaleOffTimer } from "../liveness/stale-off-timer.ts";
import { RecentContacts } from "../liveness/fence-confirmation-guard.ts";
import { FenceDrills } from "../fence-drill/fence-drills.ts";
import { TwoNodeMode } from "../two-node/two-node.ts";

export interface EngineOptions {
  readonly config: EngineConfig;
  readonly codec: CommandCodec;
  readonly stored: EngineStored;
  readonly emptyCib: Cib;
  readonly seed: number;
  readonly hash: (text: string) => string;
  readonly time: Time;
}

export class EngineParts {
  readonly replica: Replica;
  readonly liveness: Liveness;
  readonly leases: LeaseQuorum;
  readonly idleMode: IdleMode;
  readonly fenceDrills: FenceDrills;
  /**
   * The configuration. The engine's components share this object, so that they see the changes that
   * `setListedNodes` makes.
   */
  readonly config: { -readonly [Key in keyof EngineConfig]: EngineConfig[Key] };
  readonly codec: CommandCodec;
  readonly out: StepOutput = new StepOutput();
  readonly observations: LocalObservations;
  readonly store: LocalStore;
  readonly discovery: ClusterDiscovery;
  readonly staleStore: StaleStoreAlarms;
  readonly consensus: RaftDriver;
  readonly clientRequests: ClientRequests;
  readonly maintenance: ReplicaMaintenance;
  readonly promotion: UnfinishedPromotion;
  readonly dc: Dc;
  readonly staleOff: StaleOffTimer;
  readonly plugs: PlugRecorder;
  readonly noQuorum: NoQuorumController;
  readonly isolation: IsolationReaction = new IsolationReaction();
  readonly outages: QuorumOutages;
  readonly twoNode: TwoNodeMode;
  readonly members: MemberChanges = new MemberChanges();
  readonly levels: PeerLevels = new PeerLevels();
  readonly migration: LevelMigration;
  readonly contacts: RecentContacts = new RecentContacts();
  /** Recent packets from nodes that belong to another cluster. */
  readonly foreignContacts: RecentContacts = new RecentContacts();
  readonly stores: PeerStores = new PeerStores();
  readonly devices: DeviceWarningReporter = new DeviceWarningReporter();
  witness: Witness;
  /**
   * The token for the next scheduler run without quorum. These tokens are negative, to distinguish
   * them from the DC's positive tokens.
   */
  noQuorumToken = -1;

  constructor({ config: given, codec, stored, emptyCib, seed, hash, time }: EngineOptions) {
    const config = { ...given };
    const out = this.out;
    this.config = config;
    this.codec = codec;
    const store = new LocalStore({ config, stored, hash, out });
    this.store = store;
    const replica = createReplica(stored.identity.founders ?? store.electorate.voters, emptyCib);
    this.replica = replica;
    if (stored.snapshot !== undefined)
      restoreReplica(replica, codec.decodeState(stored.snapshot.data));
    const stores = this.stores;
    const liveness = new Liveness({ node: config.node, replica, rules: config, stores });
    this.liveness = liveness;
    this.staleOff = new StaleOffTimer(replica);
    liveness.expectedPauses.refresh(time.nowMs);
    const consensus = new RaftDriver({ config, store, stored, seed, out });
    this.consensus = consensus;
    const observations = new LocalObservations(consensus.status);
    this.observations = observations;
    this.discovery = new ClusterDiscovery({ config, store, observations, out });
    const { hardState: saved } = stored;
    this.staleStore = new StaleStoreAlarms({
      config,
      store,
      discovery: this.discovery,
      observations,
      saved,
    });
    const shared = { config, codec, replica, store, consensus, observations, out };
    this.maintenance = new ReplicaMaintenance(shared);
    const { levels, contacts } = this;
    this.migration = new LevelMigration({ ...shared, levels, contacts });
    this.promotion = new UnfinishedPromotion(shared);
    const nextSchedulerToken = (): number => this.noQuorumToken--;
    const twoNode = new TwoNodeMode({ ...shared, liveness, stores, nextSchedulerToken });
    this.twoNode = twoNode;
    this.leases = new LeaseQuorum({ ...shared, twoNode });
    this.idleMode = new IdleMode({ ...shared, hasWork: () => this.#hasWork });
    this.clientRequests = new ClientRequests({
      ...shared,
      twoNode,
      levels,
      migration: this.migration,
      contacts,
      stores,
      liveness,
      members: this.members,
      seed,
      isDc: () => this.dc.leading,
    });
    this.plugs = new PlugRecorder({
      name: `${config.session}/${Math.round(time.nowMs)}`,
      replica,
      lag: this.staleOff,
      nowMs: () => observations.tickedAtMs,
      askBoot: (node, id) => this.#askBoot(node, id),
      submit: (command) =>
        this.clientRequests.add(command.requestId, command, observations.tickedAtMs),
    });
    this.dc = new Dc({
      config,
      replica,
      stores,
      liveness,
      isOutdated: (node) => levels.isOutdated(node),
      plugs: { recorder: this.plugs, lag: this.staleOff },
      distrusted: (target) => twoNode.distrusted(target),
    });
    this.fenceDrills = new FenceDrills({
      ...shared,
      liveness,
      isDc: () => this.dc.leading,
      hasClaimedAll: () => this.dc.hasClaimedAll,
      isReadyPair: () => twoNode.status()?.phase === "ready",
      submit: (command) =>
        this.clientRequests.add(command.requestId, command, observations.tickedAtMs),
    });
    const { node, session, noQuorumGraceMs: graceMs, commandDeadTimeMs: retryMs } = config;
    this.noQuorum = new NoQuorumController(
      { node, session, graceMs, retryMs, featureLevel: () => this.replica.featureLevel },
      time.nowMs,
    );
    this.outages = new QuorumOutages({ node, session });
    this.witness = new Witness(node, config.witnesses);
    if (stored.isCopy === true && store.clusterUuid !== null) store.doubt(0);
    // The node may have crashed between storing a snapshot and storing its member list
    store.applyMemberList(replica.roster);
  }

  mayCampaign(nowMs: number): boolean {
    return this.staleStore.whyNotCampaign(nowMs) === null && this.twoNode.mayCampaign(nowMs);
  }

  answerBootQuery({ from: to, id }: { readonly from: NodeName; readonly id: string }): void {
    const { config, store, observations, out } = this;
    if (observations.report === null) return;
    const answer = { from: config.node, id, bootId: observations.report.bootId };
    if (to === config.node) return this.plugs.onBootAnswer(answer);
    const head = store.head(store.clusterUuid!, to);
    out.effect({ kind: "send", to, packet: { ...head, kind: "bootAnswer", ...answer } });
  }

  #askBoot(to: NodeName, id: string): void {
    const { config, store, out } = this;
    const query = { from: config.node, id };
    if (to === config.node) return this.answerBootQuery(query);
    const head = store.head(store.clusterUuid!, to);
    out.effect({ kind: "send", to, packet: { ...head, kind: "bootQuery", ...query } });
  }

  get #hasWork(): boolean {
    if (this.clientRequests.hasPending || this.store.electorate.learners.length > 0) return true;
    if (this.replica.drills.current !== null || this.maintenance.isBusy) return true;
    return this.observations.leads && !this.dc.isSettled;
  }
}
