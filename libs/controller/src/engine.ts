/**
 * The policy-engine as one pure machine: bootstrap, Raft, the replica, the DC and what a node does alone.
 * `step` takes what happened and gives what is to be done, in order. The caller performs all effects of one step
 * (a `persist` is durable before anything after it is done) before it steps again; `pending` says that it should at once.
 */
import { type Cib, serializeCib } from "@quorate/cib";
import {
  DOCUMENTS_LEVEL,
  DOUBT_LEVEL,
  FEATURE_LEVEL,
  type LogIndex,
  type NodeName,
  SNAPSHOTS_LEVEL,
  assert,
  isQuorateError,
} from "@quorate/core";
import type { OperationResult } from "@quorate/execution";
import type { MembershipReport } from "@quorate/membership";
import {
  type Entry,
  type HardState,
  type Input as RaftInput,
  type Message,
  type Raft,
  type RaftStatus,
  type Ready,
  type Snapshot,
  type StoredState,
  crc32,
  createRaft,
} from "@quorate/raft";
import { Alone } from "./alone.ts";
import { INITIAL_CIB_REQUEST } from "./apply-cib.ts";
import { applyCommand } from "./apply.ts";
import { Bootstrap, type Hello, type StoredIdentity, type Surroundings } from "./bootstrap.ts";
import type { Command, CommandOutcome } from "./command.ts";
import { COMPARED_EVERY, Comparison } from "./comparison.ts";
import { Dc } from "./dc.ts";
import { DeviceWatch } from "./device-watch.ts";
import type { Time } from "./effects.ts";
import type {
  CommandCodec,
  EngineConfig,
  EngineEffect,
  EngineInput,
  EngineStored,
  PersistEffect,
} from "./engine-io.ts";
import { FIRST_LEVEL_REQUEST, KnownLevels } from "./feature-level.ts";
import { isAskedToLeave } from "./leaving.ts";
import { documentsRefusal } from "./documents.ts";
import { ownAlarm } from "./event-draft.ts";
import { LifeSigns, refusedConfirmation } from "./life-signs.ts";
import { type Outlook, outlookOf } from "./outlook.ts";
import { MemberDesk } from "./member-desk.ts";
import { OldStores, oldStoreText, whyNotCampaign } from "./old-store.ts";
import { type Promised, Promises } from "./promises.ts";
import { type Roster, hasNewStore, isFromMember, membersOf, withRoster } from "./members.ts";
import type { Packet } from "./packet.ts";
import { LEAP, recoverState, tidingsFor } from "./recovered-state.ts";
import { type RecoveryPlan, planRecovery } from "./recovery.ts";
import { type Replica, createReplica, resetNodes } from "./replica.ts";
import { restoreReplica, stateOf } from "./replica-state.ts";
import { refusalOf } from "./refusal.ts";
import { ReadDesk } from "./read-desk.ts";
import { type RequestCommand, RequestDesk } from "./request-desk.ts";
import { SNAPSHOT_LIMITS, SnapshotPlan } from "./snapshot-plan.ts";
import { type Speaker, SpokenStores, mayStillRun } from "./spoken-stores.ts";
import { Witness } from "./witness.ts";
import { Electorate, type KnownMembers, checkOwnName, unlistedNodes } from "./voters.ts";

/** A Raft group of this size moves this much per message. */
const APPEND_BYTES_MAX = 192 * 1024;
const IN_FLIGHT_MAX = 64;
/** A change travels in one message of the bus, which holds a mebibyte. */
const REQUEST_BYTES_MAX = 768 * 1024;
/** Text of `initialCib`: the rest of its change takes much less than is left here. */
export const INITIAL_CIB_BYTES_MAX: number = REQUEST_BYTES_MAX - 4 * 1024;

const NOTHING_TO_STORE = {
  hardState: null,
  install: null,
  append: [],
  forget: null,
  identity: null,
} as const;
const EMPTY_STORE: StoredState = { hardState: { term: 0, votedFor: null, commit: 0 }, entries: [] };

export interface ListedNodes extends Required<Pick<EngineConfig, "voters" | "witnesses">> {
  /** They come from the cluster, and not from a file of this node. */
  readonly isOfCluster: boolean;
}

export class Engine {
  readonly replica: Replica;
  readonly electorate: Electorate;
  /** The DC reads the same object: `list` changes it. */
  readonly #config: { -readonly [Key in keyof EngineConfig]: EngineConfig[Key] };
  readonly #codec: CommandCodec;
  readonly #startRaft: (stored: StoredState) => Raft;
  readonly #members: MemberDesk = new MemberDesk();
  #raft: Raft;
  readonly #bootstrap: Bootstrap;
  readonly #dc: Dc;
  readonly #alone: Alone;
  readonly #requests: RequestDesk;
  readonly #readers: ReadDesk;
  readonly #comparison: Comparison;
  /** Last operation of each resource on this node that is no recurring one. */
  readonly #ownResults = new Map<string, OperationResult>();
  readonly #devices: DeviceWatch = new DeviceWatch();
  readonly #signs: LifeSigns = new LifeSigns();
  /** The same of nodes that speak as members of another cluster. */
  readonly #foreignSigns: LifeSigns = new LifeSigns();
  readonly #levels: KnownLevels = new KnownLevels();
  readonly #stores: SpokenStores = new SpokenStores();
  readonly #promises: Promises;
  readonly #oldStores: OldStores;
  readonly #snapshots: SnapshotPlan;
  #report: MembershipReport | null = null;
  #status: RaftStatus;
  #saved: HardState;
  /** Newer than `#saved` by its commit index only. */
  #unsaved: HardState | null = null;
  #effects: EngineEffect[] = [];
  #raftInputs: RaftInput[] = [];
  /** Proposals that Raft did not take because leadership was about to move. */
  #rejected: Uint8Array[] = [];
  #witness: Witness;
  #helloAtMs = Number.NEGATIVE_INFINITY;
  #campaignAtMs: number | null = null;
  #aloneToken = -1;
  #seeded = "";
  #bootstrapWhy = "";
  #isRefused = false;
  #listeningSinceMs: number | null = null;
  #listWarned = false;
  /** The store is not what this engine knows any more: it does nothing, see effect `beginAgain`. */
  #isOver = false;
  #tickedAtMs = 0;
  #answeredStrangerAtMs = Number.NEGATIVE_INFINITY;
  /** Events up to this entry were told: a state that came anew makes some of them again. */
  #toldUpTo: LogIndex = 0;

  constructor(options: {
    config: EngineConfig;
    codec: CommandCodec;
    stored: EngineStored;
    emptyCib: Cib;
    seed: number;
    hash: (text: string) => string;
    time: Time;
  }) {
    const { codec, stored, emptyCib, seed, hash, time } = options;
    const config = { ...options.config };
    this.#config = config;
    this.#codec = codec;
    checkOwnName(config.node, stored.identity);
    this.electorate = new Electorate({
      node: config.node,
      listed: config.voters,
      known: stored.identity,
    });
    this.replica = createReplica(stored.identity.founders ?? this.electorate.voters, emptyCib);
    if (stored.snapshot !== undefined)
      restoreReplica(this.replica, codec.decodeState(stored.snapshot.data));
    this.#snapshots = new SnapshotPlan(config.snapshots ?? SNAPSHOT_LIMITS, this.replica.applied);
    const { node, electionTicks, heartbeatTicks } = config;
    this.#startRaft = (state) =>
      createRaft(
        {
          node,
          voters: this.electorate.voters,
          learners: this.electorate.learners,
          electionTicks,
          heartbeatTicks,
          appendBytesMax: APPEND_BYTES_MAX,
          inFlightMax: IN_FLIGHT_MAX,
        },
        state,
        seed,
      );
    this.#bootstrap = new Bootstrap({
      node,
      voters: config.voters,
      configHash: config.configHash,
      identity: stored.identity,
      hash,
    });
    this.#raft = this.#startRaft(stored);
    this.#status = this.#raft.status();
    this.#saved = stored.hardState;
    this.#dc = new Dc({
      config,
      replica: this.replica,
      stores: this.#stores,
      startedAtMs: time.nowMs,
    });
    this.#alone = new Alone(
      {
        node: config.node,
        session: config.session,
        graceMs: config.aloneGraceMs,
        retryMs: config.commandDeadTimeMs,
      },
      time.nowMs,
    );
    this.#requests = new RequestDesk(config.requestTimeoutMs);
    this.#readers = new ReadDesk(config.requestTimeoutMs, seed);
    this.#comparison = new Comparison(config.node, config.comparedEvery ?? COMPARED_EVERY);
    this.#witness = new Witness(config.node, config.witnesses);
    this.#promises = new Promises(stored.promises);
    this.#oldStores = new OldStores(config.node);
    this.#oldStores.own = this.#saved.doubt ?? null;
    if (stored.isCopy === true && this.clusterUuid !== null) this.#doubt(0);
    this.#takeRoster(); // a snapshot may have been stored when the members that it knows were not
  }

  /** The configuration lists other nodes now. Who votes, the roster says. */
  list({ voters, witnesses, isOfCluster }: ListedNodes): void {
    this.#config.voters = voters;
    this.#config.witnesses = witnesses;
    this.electorate.list(voters, isOfCluster);
    this.#witness = new Witness(this.#config.node, witnesses);
  }

  /** Whether another step is due at once: proposals that came up while effects were made. */
  get pending(): boolean {
    return this.#raftInputs.length > 0;
  }

  get raftStatus(): RaftStatus {
    return this.#status;
  }

  get connectedQuorum(): boolean {
    return this.#report?.connectedQuorum ?? false;
  }

  get report(): MembershipReport | null {
    return this.#report;
  }

  /** What this node can say of the cluster now. */
  get outlook(): Outlook {
    const { replica } = this;
    const own = this.#ownResults.values();
    return outlookOf({ replica, node: this.#config.node, report: this.#report, own });
  }

  /** Nodes a cold start waits for, as the DC on this node sees it. */
  get awaited(): readonly NodeName[] {
    return this.#dc.awaited;
  }

  get clusterUuid(): string | null {
    return this.#bootstrap.clusterUuid;
  }

  /** Why this store has no part in a cluster; "" when it has. */
  get bootstrapWhy(): string {
    if (this.clusterUuid === null) return this.#bootstrapWhy;
    return this.#hasPart ? "" : removedText(this.#config.node);
  }

  /** The cluster goes on without this store: nobody takes a change from here. */
  get #isOutside(): boolean {
    return this.clusterUuid === null ? this.#isRefused : !this.#hasPart;
  }

  /** This store is a member, as far as is known here. */
  get #hasPart(): boolean {
    const { identity } = this.#bootstrap;
    const member = membersOf(identity)?.[this.#config.node];
    return member?.storeId === identity.storeId;
  }

  /** Nodes whose store has no part in the cluster, or not yet: they cannot vote, though they are heard. */
  get storeless(): readonly NodeName[] {
    const members = membersOf(this.#bootstrap.identity) ?? {};
    // A founder was heard without a cluster a moment ago, and has the store that is known
    const applicants = [...this.#members.applicants(this.#tickedAtMs)].filter(
      ([node, { storeId }]) => members[node]?.storeId !== storeId,
    );
    return applicants.map(([node]) => node);
  }

  /** Nodes of this recovered cluster that speak for another one: two were made of one. */
  get elsewhere(): readonly NodeName[] {
    if (this.#bootstrap.identity.former === undefined || !this.#hasPart) return [];
    return [...this.replica.nodes.keys()].filter((name) =>
      this.#foreignSigns.isSpeaking(name, this.#tickedAtMs),
    );
  }

  /** Nodes whose name another machine may have taken, while their own may still run resources. */
  get doubtful(): readonly NodeName[] {
    const heard = (this.#report?.peers ?? []).filter(({ state }) => state === "alive");
    const unproven = heard.filter(
      (peer) => peer.bootId !== null && mayStillRun(this.replica, peer),
    );
    return unproven
      .map(({ node }) => node)
      .filter((node) => this.#stores.of(node, this.#tickedAtMs) === "other");
  }

  /** What `recover` would do, and why it cannot be done now. */
  recoveryPlan(nowMs: number): RecoveryPlan {
    const { replica, bootstrapWhy, storeless } = this;
    const { cluster, node } = this.#config;
    const speaking = [...replica.nodes.keys()].filter((name) =>
      this.#signs.isSpeaking(name, nowMs),
    );
    const { leader } = this.#status;
    const listenedMs = nowMs - (this.#listeningSinceMs ?? nowMs);
    const { isWitness } = this.#witness;
    return planRecovery({
      cluster,
      node,
      isWitness,
      replica,
      bootstrapWhy,
      leader,
      report: this.#report,
      listenedMs,
      speaking,
      storeless,
    });
  }

  step(inputs: readonly EngineInput[], time: Time): readonly EngineEffect[] {
    for (const input of inputs) if (!this.#isOver) this.#take(input, time);
    if (!this.#isOver) {
      const raftInputs = this.#raftInputs;
      this.#raftInputs = [];
      if (this.clusterUuid !== null && raftInputs.length > 0)
        this.#perform(this.#raft.step(raftInputs), time);
      this.#collect();
    }
    const effects = this.#effects; // the first ones are of the start
    this.#effects = [];
    return effects;
  }

  #take(input: EngineInput, time: Time): void {
    switch (input.kind) {
      case "tick":
        this.#tick(time);
        return;
      case "packet":
        this.#onPacket(input.packet, time);
        return;
      case "membership":
        this.#onMembership(input.report, time);
        return;
      case "executorReply":
        this.#signs.note(input.node, time.nowMs);
        this.#dc.onExecutorReply(input, time);
        return;
      case "executorReport":
        this.#signs.note(input.report.node, time.nowMs);
        this.#dc.onExecutorReport(input.report, time);
        return;
      case "fenceReply":
        this.#dc.onFenceReply(input.reply, time);
        return;
      case "localResult":
        this.#alone.onResult(input.result, time);
        this.#noteOwn(input.result);
        return;
      case "scheduled":
        if (input.token < 0) this.#alone.onScheduled(input.token, input.decision, time);
        else this.#dc.onScheduled(input.token, input.decision, time);
        return;
      case "scheduleFailed":
        if (input.token < 0) this.#alone.onScheduleFailed(input.token, input.why, time);
        else this.#dc.onScheduleFailed(input.token, input.why, time);
        return;
      case "request":
        if (this.#refuse(input.requestId, input.command, time)) return;
        if (input.command.kind === "cursor")
          return this.#forwardCursor(input.requestId, input.command, time);
        if (this.#isOutside)
          return this.#answerError(input.requestId, {
            code: "QUORATE_UNSAFE",
            message: this.bootstrapWhy,
          });
        this.#requests.add(input.requestId, input.command, time.nowMs);
        this.#forward(this.#requests.due(time.nowMs, this.#status.leader), time);
        return;
      case "read":
        return this.#read(input.requestId, time);
      case "recover":
        return this.#recover(input, time);
      case "snapshotDone":
        this.#raftInputs.push({
          kind: "compact",
          index: this.#snapshots.end(input.index, input.isStored),
        });
        return;
      case "resign":
        return this.#resign();
    }
  }

  #resign(): void {
    if (this.#status.role !== "leader") return;
    const others = this.electorate.voters.filter(
      (node) => node !== this.#config.node && !this.#witness.has(node),
    );
    const next = others.find((node) => this.#raft.isUpToDate(node));
    if (next !== undefined) this.#raftInputs.push({ kind: "transfer", to: next });
  }

  /**
   * Entries that the store holds beyond what it knows to be committed are kept: the lost majority may
   * have acknowledged them, and of all others nobody was told that they would not be applied.
   */
  #recover(
    { requestId, cluster, clusterUuid, by }: Extract<EngineInput, { kind: "recover" }>,
    { nowMs, wallMs }: Time,
  ): void {
    const { replica } = this;
    const { node } = this.#config;
    const isMeant = cluster === this.#config.cluster;
    const refused = isMeant
      ? this.recoveryPlan(nowMs).refused
      : `the cluster of ${node} is ${this.#config.cluster}, not ${cluster}`;
    if (refused !== null) {
      return this.#answerError(requestId, { code: "QUORATE_UNSAFE", message: refused });
    }
    for (
      let next = this.#raft.entry(replica.applied + 1);
      next !== null;
      next = this.#raft.entry(replica.applied + 1)
    ) {
      replica.applied = next.index;
      if (next.data.length > 0) applyCommand(replica, next.index, this.#codec.decode(next.data));
    }
    const identity = recoverState(replica, this.#bootstrap.identity, {
      node,
      clusterUuid,
      by,
      atMs: wallMs,
    });
    const term = this.#raft.status().term + LEAP;
    const { index, data } = this.#makeSnapshot();
    const hardState = { term, votedFor: null, commit: index };
    this.#persist({ hardState, install: { index, term, data }, identity });
    this.#effects.push({
      kind: "log",
      level: "warn",
      message: replica.outbox.at(-1)!.message,
      fields: { term },
    });
    this.#effects.push({
      kind: "answer",
      answer: { requestId, outcome: { index, error: null, events: [] } },
    });
    this.#end();
  }

  #read(requestId: string, { nowMs }: Time): void {
    const { leader } = this.#status;
    const isOld = leader !== null && leader !== this.#config.node;
    const why = this.bootstrapWhy || (isOld && this.#levels.against(SNAPSHOTS_LEVEL, [leader]));
    if (why) return this.#answerError(requestId, { code: "QUORATE_UNSAFE", message: why });
    this.#readers.add(requestId, nowMs);
    this.#askToRead(nowMs);
  }

  #askToRead(nowMs: number): void {
    const id = this.#readers.due(nowMs);
    if (id !== null) this.#raftInputs.push({ kind: "read", id });
  }

  #answerError(requestId: string, error: NonNullable<CommandOutcome["error"]>): void {
    const outcome = { index: 0, error, events: [] };
    this.#effects.push({ kind: "answer", answer: { requestId, outcome } });
  }

  #end(): void {
    this.#isOver = true;
    this.#raftInputs = [];
    this.#effects.push({ kind: "beginAgain" });
  }

  #noteOwn(result: OperationResult): void {
    const { resource, intervalMs } = result.operation;
    if (intervalMs === 0 && result.status !== "cancelled") this.#ownResults.set(resource, result);
  }

  #tick(time: Time): void {
    this.#tickedAtMs = time.nowMs;
    if (this.clusterUuid === null) {
      this.#tickBootstrap(time);
      return;
    }
    this.#warnOfList();
    const mayCampaign = this.#whyNotCampaign(time.nowMs) === null;
    if (this.#hasPart)
      this.#raftInputs.push({ kind: "tick", ...(mayCampaign ? {} : { isPassive: true }) });
    this.#tellDoubt(time);
    // The DC made them once and waits for them to be applied: a transfer that came to nothing must not lose them.
    if (this.#rejected.length > 0 && this.#status.role === "leader")
      this.#raftInputs.push({ kind: "propose", data: this.#rejected });
    this.#rejected = [];
    if (this.#campaignAtMs !== null && time.nowMs >= this.#campaignAtMs) {
      this.#campaignAtMs = null;
      if (mayCampaign) this.#raftInputs.push({ kind: "campaign" });
    }
    if (this.#promises.isDue(time.nowMs)) {
      this.#effects.push({
        kind: "persist",
        ...NOTHING_TO_STORE,
        promises: this.#promises.toStore(),
      });
    }
    this.#forward(this.#requests.due(time.nowMs, this.#status.leader), time);
    for (const requestId of this.#requests.expire(time.nowMs)) {
      const message = `no majority took the change within ${this.#config.requestTimeoutMs} ms; it may still be applied later`;
      this.#answerError(requestId, { code: "QUORATE_NO_QUORUM", message });
    }
    for (const requestId of this.#readers.expire(time.nowMs)) {
      const message = `no majority said within ${this.#config.requestTimeoutMs} ms how far the log goes: what this node has may be old`;
      this.#answerError(requestId, { code: "QUORATE_NO_QUORUM", message });
    }
    this.#askToRead(time.nowMs);
    if (this.#status.role === "leader") this.#mendReplicas(time);
    const successor =
      this.#status.role === "leader" ? this.#witness.successor(this.#report, time.nowMs) : null;
    if (successor !== null) this.#raftInputs.push({ kind: "transfer", to: successor });
    this.#promoteLearners(time);
    this.#dc.tick(time);
    for (const message of this.#dc.leading ? this.#devices.news(this.replica.cib) : []) {
      this.#effects.push({ kind: "log", level: "warn", message, fields: {} });
    }
    if (this.#report !== null && !this.#report.connectedQuorum) this.#actAlone(this.#report, time);
  }

  #actAlone({ node, bootId }: MembershipReport, time: Time): void {
    const { cib, nodes } = this.replica;
    const isThisLife = nodes.get(node)?.bootId === bootId;
    if (this.#alone.tick(cib, this.#aloneToken, time, isThisLife)) this.#aloneToken -= 1;
  }

  #warnOfList(): void {
    if (this.#listWarned) return;
    this.#listWarned = true;
    const message = this.electorate.listWarning;
    if (message !== "") this.#effects.push({ kind: "log", level: "warn", message, fields: {} });
  }

  #tickBootstrap(time: Time): void {
    if (time.nowMs - this.#helloAtMs >= this.#config.helloIntervalMs) {
      this.#helloAtMs = time.nowMs;
      // Whoever is heard may know a cluster that this node belongs to, though its list is wrong
      const others = new Set([...this.#config.voters, ...this.#surroundings(time).strangers]);
      others.delete(this.#config.node);
      for (const to of others) this.#sendHello(to);
    }
    const step = this.#bootstrap.step(this.#surroundings(time));
    if (step.kind === "initialise") {
      this.#persist({ identity: step.identity });
      this.#found(step.identity);
      return;
    }
    this.#isRefused = step.kind === "refused";
    if (step.kind === "refused") this.#learn({ roster: step.roster });
    if (step.why !== this.#bootstrapWhy) {
      this.#bootstrapWhy = step.why;
      this.#effects.push({
        kind: "log",
        level: step.kind === "refused" ? "error" : "info",
        message: step.why,
        fields: {},
      });
    }
  }

  /** Nothing was applied or voted for yet: both begin with the roster. */
  #found(identity: StoredIdentity): void {
    this.#bootstrap.initialised(identity);
    this.#learn(identity);
    resetNodes(this.replica, identity.founders ?? this.electorate.voters);
    this.#raft = this.#startRaft(EMPTY_STORE);
  }

  /** Where this store is refused the node has no vote, and may run resources all the same. */
  #learn(known: KnownMembers): void {
    const { electorate } = this;
    if (!electorate.learn(known) || electorate.roster === null) return;
    this.#effects.push({ kind: "roster", names: electorate.roster, learners: electorate.learners });
  }

  /** A member that was made a voter catches up first, so that it holds up nobody. */
  #promoteLearners(time: Time): void {
    if (this.#status.role !== "leader" || !this.#dc.leading) return;
    // Until Raft has taken the last change it may speak of a store that is gone
    if (this.#raftInputs.some(({ kind }) => kind === "members")) return;
    const node = this.electorate.learners.find((name) => this.#raft.isUpToDate(name));
    if (node === undefined || this.#members.isChanging) return;
    const requestId = `promote-${node}-${this.replica.applied}`;
    const command = {
      kind: "members",
      atMs: time.wallMs,
      requestId,
      change: "promote",
      node,
      by: "the cluster",
    } as const;
    this.#forward([command], time);
  }

  /**
   * An entry or a snapshot has changed the members: they hold from here on. Stored at once, with the
   * commit index: after a restart this node must not go back to members that are gone.
   */
  #takeRoster(): void {
    const { roster } = this.replica;
    const { identity } = this.#bootstrap;
    if (roster === null || roster.changedAt <= (identity.changedAt ?? 0)) return;
    const next = this.#identityWith(roster);
    this.#bootstrap.initialised(next);
    this.#saved = this.#unsaved ?? this.#saved;
    this.#unsaved = null;
    this.#persist({ hardState: this.#saved, identity: next });
    this.#learn(next);
    const { voters, learners } = this.electorate;
    // What a leader knows of the log in an old store must not count for the new one
    const isSame = (name: NodeName): boolean => !hasNewStore(name, identity, next);
    const kept = { voters: voters.filter(isSame), learners: learners.filter(isSame) };
    for (const members of [kept, { voters, learners }])
      this.#raftInputs.push({ kind: "members", members });
    if (this.bootstrapWhy !== "")
      this.#effects.push({ kind: "log", level: "warn", message: this.bootstrapWhy, fields: {} });
  }

  /** A store of an older version does not say with whom its log begins: until the first change that are the voters. */
  #identityWith(roster: Roster): StoredIdentity {
    const { identity } = this.#bootstrap;
    return withRoster(
      { ...identity, founders: identity.founders ?? this.electorate.voters },
      roster,
    );
  }

  #surroundings({ nowMs }: Time): Surroundings {
    const { foundingListenMs = 0 } = this.#config;
    const listenedMs = this.#listeningSinceMs === null ? -1 : nowMs - this.#listeningSinceMs;
    return {
      strangers: unlistedNodes(this.#report, this.#config.voters),
      listened: foundingListenMs === 0 || listenedMs >= foundingListenMs,
    };
  }

  #head(clusterId: string, to: NodeName): Head {
    const { identity } = this.#bootstrap;
    const { storeId, changedAt } = identity;
    const known = membersOf(identity)?.[to];
    const remembered = known === undefined ? null : this.#promises.of(known.storeId);
    return {
      clusterId,
      featureLevel: FEATURE_LEVEL,
      storeId,
      ...(changedAt === undefined ? {} : { changedAt }),
      promises: this.#promises.made,
      ...(remembered === null ? {} : { remembered }),
    };
  }

  #sendHello(to: NodeName, more: Partial<Hello> = {}): void {
    const hello = { ...this.#bootstrap.hello(), ...more };
    this.#effects.push({
      kind: "send",
      to,
      packet: { ...this.#head(this.#config.cluster, to), kind: "hello", hello },
    });
  }

  #onPacket(packet: Packet, time: Time): void {
    this.#signs.note(senderOf(packet), time.nowMs);
    this.#levels.note(senderOf(packet), packet.featureLevel);
    this.#recall(packet.remembered);
    const isOurs = packet.clusterId === this.clusterUuid;
    const speaker = this.#speakerOf(packet);
    if (speaker !== "known") this.#stores.note(senderOf(packet), speaker, time.nowMs);
    if (packet.kind !== "hello" && !(isOurs && this.#isFromMember(packet)))
      return this.#answerStranger(packet);
    if (packet.kind !== "hello" && !this.#hearPromises(packet, time))
      return this.#answerStranger(packet);
    if (speaker === "known") this.#stores.note(senderOf(packet), speaker, time.nowMs);
    if (packet.kind === "raft") this.#members.forget(packet.message.from);
    switch (packet.kind) {
      case "hello":
        this.#bootstrap.receive(packet.hello);
        this.#noteRemoval(packet.hello);
        if (!packet.hello.initialised) this.#members.note(packet.hello, time.nowMs);
        if (packet.hello.isOld === true) this.#oldStores.note(packet.hello.node, time.nowMs);
        // Somebody who starts needs the word of a member; two running nodes have nothing to say to each other here.
        if (!packet.hello.initialised && this.#hasPart && packet.hello.node !== this.#config.node)
          this.#sendHello(packet.hello.node);
        return;
      case "raft":
        this.#raftInputs.push({ kind: "message", message: packet.message });
        return;
      case "propose":
        if (this.#status.role !== "leader") return;
        this.#takeOn(packet, time);
        return;
      case "digest":
        // Another version may keep more in its state
        if (packet.featureLevel === FEATURE_LEVEL) this.#comparison.note(packet.from, packet);
        return;
    }
  }

  /** Version 0.1.0 does not tell its store: then the name has to do. */
  #speakerOf(packet: Packet): Speaker {
    const known = membersOf(this.#bootstrap.identity)?.[senderOf(packet)]?.storeId;
    const { storeId = known } = packet.kind === "hello" ? packet.hello : packet;
    if (storeId !== known) return "other";
    const isInDoubt =
      packet.kind === "raft" && "doubt" in packet.message && packet.message.doubt !== undefined;
    return isInDoubt || (packet.kind === "hello" && packet.hello.isOld === true) ? "copy" : "known";
  }

  /** False: the sender has promised more than this packet knows. It is late, or its store is old, which the answer tells. */
  #hearPromises({ storeId, promises }: Packet, { nowMs }: Time): boolean {
    if (storeId === undefined || promises === undefined) return true;
    return this.#promises.hear({ storeId, count: promises }, nowMs);
  }

  /** Another node knows more of this store's promises than the store does. */
  #recall(remembered: Promised | undefined): void {
    const isOwn = remembered?.storeId === this.#bootstrap.identity.storeId;
    if (isOwn && remembered.count > this.#promises.made) this.#doubt(remembered.count);
  }

  /** Before anything else is answered. `count`: promises that others know of. */
  #doubt(count: number): void {
    this.#promises.leapOver(count);
    this.#raftInputs.unshift({ kind: "doubt" });
    const message = oldStoreText(this.#config.node);
    this.#effects.push({ kind: "log", level: "warn", message, fields: {} });
  }

  /** Why this node's word does not count in the cluster now; "" when it does. */
  get doubtWhy(): string {
    if (!this.#status.isInDoubt) return "";
    const why = this.#whyNotCampaign(this.#tickedAtMs);
    return `${oldStoreText(this.#config.node)}${why === null ? "" : `; ${why}`}`;
  }

  /** Nodes that say the same of theirs. */
  get inDoubt(): readonly NodeName[] {
    return this.#oldStores.among(this.electorate.voters, this.#tickedAtMs);
  }

  #whyNotCampaign(nowMs: number): string | null {
    if (!this.#status.isInDoubt) return null;
    const { voters, learners } = this.electorate;
    const { listened: hasListened } = this.#surroundings({ nowMs, wallMs: 0 });
    const { voters: listed } = this.#config;
    return whyNotCampaign({
      members: [...voters, ...learners],
      listed,
      report: this.#report,
      hasListened,
    });
  }

  #tellDoubt(time: Time): void {
    const { node } = this.#config;
    const isOld = this.#oldStores.isToTell(time.nowMs);
    if (isOld || (this.#hasPart && this.#oldStores.isToRemind(time.nowMs))) {
      for (const to of this.electorate.voters)
        if (to !== node) this.#sendHello(to, isOld ? { isOld } : {});
    }
    const alarms = this.#status.leader === null ? [] : this.#oldStores.takeAlarms(time);
    for (const alarm of alarms) this.#requests.add(alarm.requestId, alarm, time.nowMs);
  }

  #isFromMember(packet: Exclude<Packet, { readonly kind: "hello" }>): boolean {
    const { storeId, changedAt } = packet;
    const sender = {
      node: senderOf(packet),
      answers: packet.kind === "raft" && packet.message.kind.endsWith("Reply"),
      ...(storeId === undefined ? {} : { storeId }),
      ...(changedAt === undefined ? {} : { changedAt }),
    };
    return isFromMember(this.#bootstrap.identity, sender);
  }

  /** It still takes itself for a member: it is told who the members are. */
  #answerStranger(packet: Packet): void {
    const isQuiet = this.#tickedAtMs - this.#answeredStrangerAtMs < this.#config.helloIntervalMs;
    const tidings = tidingsFor(packet.clusterId, this.#bootstrap.identity);
    if (tidings === null) this.#foreignSigns.note(senderOf(packet), this.#tickedAtMs);
    if (tidings === null || isQuiet) return;
    this.#answeredStrangerAtMs = this.#tickedAtMs;
    this.#sendHello(senderOf(packet), tidings);
  }

  /**
   * The cluster goes on without this store. That is kept, or those that were cut off together would make
   * a majority again after their next start; and whoever led them leads no more.
   */
  #noteRemoval(hello: Hello): void {
    const { identity } = this.#bootstrap;
    const { changedAt = 0 } = hello;
    const members = membersOf(hello);
    const isNewer = changedAt > (identity.changedAt ?? 0);
    if (
      !this.#hasPart ||
      members === null ||
      hello.clusterUuid !== identity.clusterUuid ||
      !isNewer
    )
      return;
    if (members[this.#config.node]?.storeId === identity.storeId) return;
    const next = this.#identityWith({ changedAt, members });
    this.#bootstrap.initialised(next);
    this.#persist({ identity: next });
    this.#effects.push({ kind: "log", level: "error", message: this.bootstrapWhy, fields: {} });
    this.#end();
  }

  #onMembership(report: MembershipReport, time: Time): void {
    this.#report = report;
    this.#stores.onReport(report, time.nowMs);
    this.#listeningSinceMs ??= time.nowMs;
    this.#alone.onQuorum(report.connectedQuorum);
    this.#considerLeader(report, time);
    this.#dc.onMembership(report, time);
  }

  /** The verdict "leader dead" makes followers campaign at once, staggered by rank among those that live. */
  #considerLeader(report: MembershipReport, time: Time): void {
    const { leader, role } = this.#status;
    if (leader === null || role === "leader" || this.clusterUuid === null) return;
    const peer = report.peers.find(({ node }) => node === leader);
    if (peer === undefined || !peer.majoritySuspects || this.#campaignAtMs !== null) return;
    const heard = report.peers.filter(({ state }) => state === "alive").map(({ node }) => node);
    const alive = byRank([report.node, ...heard], {
      replica: this.replica,
      witnesses: this.#config.witnesses ?? [],
    });
    this.#campaignAtMs = time.nowMs + alive.indexOf(report.node) * this.#config.campaignStaggerMs;
    this.#raftInputs.push({ kind: "peerDead", node: leader });
    if (this.#campaignAtMs <= time.nowMs) {
      this.#campaignAtMs = null;
      if (this.#whyNotCampaign(time.nowMs) === null) this.#raftInputs.push({ kind: "campaign" });
    }
  }

  /** What clients write is checked here: an entry that cannot be written, or sent, would end this process and then every leader that has it. */
  #refuse(requestId: string, command: RequestCommand, time: Time): boolean {
    const flaw = this.#flawOf(command);
    const danger =
      flaw === null
        ? (this.#dangerOf(command, this.#config.node, time) ?? this.#unknownToLeader(command))
        : null;
    const error = danger === null ? flaw : { code: "QUORATE_UNSAFE", message: danger };
    if (error === null) return false;
    this.#answerError(requestId, error);
    return true;
  }

  /** Why a node that somebody vouches for cannot count as off, as far as this node can tell. */
  #dangerOf(command: Command, askedOn: NodeName, time: Time): string | null {
    if (command.kind !== "fenceConfirmed" || command.refused !== undefined) return null;
    const listener = { report: this.#report, leads: this.#status.role === "leader" };
    return this.#signs.against({ target: command.target, askedOn }, listener, time.nowMs);
  }

  /** An older leader does not know what is asked. */
  #unknownToLeader(command: Command): string | null {
    const { leader, role } = this.#status;
    if (role === "leader" || leader === null) return null;
    if (command.kind === "members") return this.#levels.against(SNAPSHOTS_LEVEL, [leader]);
    if (command.kind === "document" || command.kind === "letters") {
      return this.#levels.against(DOCUMENTS_LEVEL, [leader]);
    }
    return command.kind === "featureLevel" ? this.#levels.against(command.level, [leader]) : null;
  }

  #flawOf(command: RequestCommand): CommandOutcome["error"] {
    const least = command.kind === "cib" ? command.operation.xml.length : 0; // the codec has a limit of its own
    if (least > REQUEST_BYTES_MAX) return tooLarge(command, least);
    try {
      const { byteLength } = this.#codec.encode(command);
      return byteLength > REQUEST_BYTES_MAX ? tooLarge(command, byteLength) : null;
    } catch (error) {
      if (isQuorateError(error) && error.code === "QUORATE_WIRE_INVALID")
        return { code: error.code, message: error.message };
      throw error;
    }
  }

  /** Cursors are sent once and not waited for: a lost one costs a repeated delivery, never a lost event. */
  #forwardCursor(requestId: string, command: Command, time: Time): void {
    const { leader } = this.#status;
    const error =
      leader === null
        ? { code: "QUORATE_NO_QUORUM", message: "there is no leader to take the cursor" }
        : null;
    this.#forward(leader === null ? [] : [command], time);
    this.#effects.push({
      kind: "answer",
      answer: { requestId, outcome: { index: 0, error, events: [] } },
    });
  }

  #forward(commands: readonly Command[], time: Time): void {
    if (commands.length === 0 || this.clusterUuid === null) return;
    const { node } = this.#config;
    const { role, leader } = this.#status;
    if (role === "leader") {
      const checked = commands.map((command) => this.#checked(command, node, time));
      const data = checked.flatMap((command) =>
        command === null ? [] : [this.#codec.encode(command)],
      );
      if (data.length > 0) this.#raftInputs.push({ kind: "propose", data });
      return;
    }
    if (leader === null) return;
    for (const data of inMessages(commands.map((command) => this.#codec.encode(command)))) {
      const packet = {
        ...this.#head(this.clusterUuid, leader),
        kind: "propose",
        from: node,
        data,
      } as const;
      this.#effects.push({ kind: "send", to: leader, packet });
    }
  }

  /** What a follower hands over for its clients. What is not refused stays as it is, byte for byte. */
  #takeOn({ from, data }: Extract<Packet, { kind: "propose" }>, time: Time): void {
    const checked = data.flatMap((bytes) => {
      const command = this.#codec.peek?.(bytes) ?? this.#codec.decode(bytes);
      const safe = this.#checked(command, from, time);
      if (safe === null) return [];
      return [safe === command ? bytes : this.#codec.encode(safe)];
    });
    if (checked.length > 0) this.#raftInputs.push({ kind: "propose", data: checked });
  }

  /**
   * As the leader writes it. A refusal becomes an entry too: that is the answer which the client waits
   * for. Null: another leader is to write it, and the client's node asks again.
   */
  #checked(command: Command, askedOn: NodeName, time: Time): Command | null {
    if (command.kind === "members") return this.#decideMembers(command, time);
    if (command.kind === "featureLevel") {
      const refused = this.#levels.against(
        command.level,
        this.electorate.voters.filter((name) => name !== this.#config.node),
      );
      return refused === null ? command : refusalOf(command, refused);
    }
    if (command.kind === "document" || command.kind === "letters") {
      const refused = documentsRefusal(this.replica);
      return refused === null ? command : refusalOf(command, refused);
    }
    if (command.kind !== "fenceConfirmed") return command;
    const danger = this.#dangerOf(command, askedOn, time);
    return danger === null ? command : refusedConfirmation(command, danger);
  }

  /**
   * Not before an entry of this leader's own term is committed: until then it may not know the last
   * change, and two changes at once could make two majorities (members.ts of @quorate/raft).
   */
  #decideMembers(command: Extract<Command, { kind: "members" }>, { nowMs }: Time): Command | null {
    if (!this.#dc.leading) return null;
    const members = membersOf(this.#bootstrap.identity) ?? {};
    const isAnswering = command.node === this.#config.node || this.#raft.isUpToDate(command.node);
    const { node } = command;
    const bootId = this.#report?.peers.find((peer) => peer.node === node)?.bootId ?? null;
    const known = {
      members,
      isAnswering,
      mayStillRun: mayStillRun(this.replica, { node, bootId }),
    };
    return this.#members.decide(command, { ...known, replica: this.replica }, nowMs);
  }

  #perform(ready: Ready, time: Time): void {
    const { hardState, install, append, forget } = ready;
    if (hardState !== null) this.#oldStores.own = hardState.doubt ?? null;
    // A commit index alone need not be durable (see @quorate/raft): it is written with the next thing that must be.
    if (
      install !== null ||
      append.length > 0 ||
      forget !== null ||
      (hardState !== null && hasPromised(this.#saved, hardState))
    ) {
      this.#saved = hardState ?? this.#unsaved ?? this.#saved;
      this.#unsaved = null;
      this.#persist({ hardState: this.#saved, install, append, forget });
    } else if (hardState !== null) {
      this.#unsaved = hardState;
    }
    for (const message of ready.messages) {
      if (!this.#isUnderstood(message)) continue;
      const packet = {
        ...this.#head(this.clusterUuid!, message.to),
        kind: "raft",
        message,
      } as const;
      this.#effects.push({ kind: "send", to: message.to, packet });
    }
    if (ready.status !== null) this.#onStatus(ready.status);
    if (install !== null) this.#install(install);
    for (const entry of ready.committed) this.#apply(entry, time);
    this.#rejected.push(...ready.rejected);
    for (const read of ready.reads) this.#readers.answered(read);
    for (const requestId of this.#readers.ready(this.replica.applied)) {
      this.#effects.push({
        kind: "answer",
        answer: { requestId, outcome: { index: this.replica.applied, error: null, events: [] } },
      });
    }
    if (ready.snapshotWanted) this.#raftInputs.push({ kind: "snapshot", ...this.#makeSnapshot() });
    else this.#keepSnapshot();
  }

  /** A program that does not know of doubts would count the answer of this node. */
  #isUnderstood(message: Message): boolean {
    const isInDoubt = "doubt" in message && message.doubt !== undefined;
    return !isInDoubt || (this.#levels.of(message.to) ?? DOUBT_LEVEL) >= DOUBT_LEVEL;
  }

  #persist(what: Partial<Omit<PersistEffect, "kind" | "promises">>): void {
    const promises = this.#promises.withOneMore();
    this.#effects.push({ kind: "persist", ...NOTHING_TO_STORE, ...what, promises });
  }

  #makeSnapshot(): { readonly index: LogIndex; readonly data: Uint8Array } {
    return { index: this.replica.applied, data: this.#codec.encodeState(stateOf(this.replica)) };
  }

  /** From time to time, once all nodes know what to do without the entries that it replaces. */
  #keepSnapshot(): void {
    const { applied, featureLevel } = this.replica;
    if (featureLevel < SNAPSHOTS_LEVEL || !this.#snapshots.isDue(applied)) return;
    const term = this.#raft.termAt(applied);
    assert(term !== null, `entry ${applied} was applied, and is not in the log`);
    this.#snapshots.begin();
    this.#effects.push({ kind: "snapshot", snapshot: { term, ...this.#makeSnapshot() } });
  }

  #compare(): void {
    const { applied: index, featureLevel } = this.replica;
    if (featureLevel < SNAPSHOTS_LEVEL || !this.#comparison.isDue(index)) return;
    this.#comparison.made({ index, digest: crc32(this.#makeSnapshot().data) });
    this.#tellDigest();
  }

  #tellDigest(): void {
    const { leader } = this.#status;
    const { node } = this.#config;
    const { own } = this.#comparison;
    if (own === null || leader === null || leader === node) return;
    const packet = {
      ...this.#head(this.clusterUuid!, leader),
      kind: "digest",
      from: node,
      ...own,
    } as const;
    this.#effects.push({ kind: "send", to: leader, packet });
  }

  /** See comparison.ts. */
  #mendReplicas({ wallMs }: Time): void {
    const difference = this.#comparison.find(this.electorate.voters);
    if (difference === null) return;
    const { nodes, models, index, isNew } = difference;
    const isWrong = nodes.includes(this.#config.node);
    if (isWrong) {
      // Nothing is taken on while leadership moves: only to one that can have it
      const next = models.find((node) => this.#raft.isUpToDate(node));
      if (next !== undefined) this.#raftInputs.push({ kind: "transfer", to: next });
    } else for (const node of nodes) this.#raftInputs.push({ kind: "differs", node });
    if (!isNew) return;
    const names = nodes.join(", ");
    const message = `${names}: the replicated state differs from that of ${models.join(", ")} at entry ${index}, and is fetched anew. Check the memory of the machine`;
    this.#effects.push({ kind: "log", level: "error", message, fields: { index } });
    if (isWrong) return; // the next leader finds it too, and tells
    const requestId = `differs-${names}-${index}`;
    this.#forward(
      [
        {
          kind: "alarm",
          atMs: wallMs,
          requestId,
          ...ownAlarm("quorum.replica-differed", { index: String(index) }),
          severity: "error",
          node: nodes[0]!,
          resource: null,
          message,
        },
      ],
      { nowMs: this.#tickedAtMs, wallMs },
    );
  }

  /** What was missed is told as if its entries had come: events, answers, members. */
  #install({ index, data }: Snapshot): void {
    const before = this.replica.applied;
    this.#toldUpTo = Math.max(this.#toldUpTo, before);
    this.#comparison.replaced();
    restoreReplica(this.replica, this.#codec.decodeState(data));
    assert(
      this.replica.applied === index,
      `the snapshot of entry ${index} is one of ${this.replica.applied}`,
    );
    this.#snapshots.installed(index);
    const events = this.replica.outbox.filter((event) => event.index > this.#toldUpTo);
    if (events.length > 0) this.#effects.push({ kind: "events", events });
    for (const requestId of this.#requests.settled(this.replica.requests)) {
      const outcome = { index, error: this.replica.requests.get(requestId) ?? null, events: [] };
      this.#effects.push({ kind: "answer", answer: { requestId, outcome } });
    }
    this.#takeRoster();
    this.#seed();
  }

  #onStatus(status: RaftStatus): void {
    const isNewLeader = status.leader !== this.#status.leader;
    this.#status = status;
    if (isNewLeader) {
      this.#comparison.leaderChanged();
      this.#tellDigest();
    }
    if (status.leader !== null) this.#campaignAtMs = null;
    if (status.role !== "leader" && this.#dc.leading) this.#dc.stepDown();
    if (status.role !== "leader") this.#members.settled();
    this.#effects.push({ kind: "raftStatus", status });
    this.#seed();
  }

  #apply(entry: Entry, time: Time): void {
    assert(
      entry.index === this.replica.applied + 1,
      `entry ${entry.index} follows ${this.replica.applied}`,
    );
    if (entry.data.length === 0) {
      this.replica.applied = entry.index;
    } else {
      const command = this.#codec.decode(entry.data);
      this.#snapshots.onApplied(entry.data.byteLength);
      const outcome = applyCommand(this.replica, entry.index, command);
      if (command.kind === "members") {
        this.#members.settled();
        this.#takeRoster();
      }
      if (outcome.events.length > 0 && entry.index > this.#toldUpTo)
        this.#effects.push({ kind: "events", events: outcome.events });
      if ("requestId" in command && this.#requests.done(command.requestId))
        this.#effects.push({ kind: "answer", answer: { requestId: command.requestId, outcome } });
      if (this.#dc.leading) this.#dc.onApplied(entry.index, command, outcome, time);
      if (command.kind === "view") this.#seed();
    }
    this.#compare();
    if (
      this.#status.role === "leader" &&
      entry.term === this.#status.term &&
      !this.#dc.leading &&
      !this.#witness.isWitness
    )
      this.#takeOver(entry.term, time);
  }

  #takeOver(term: number, time: Time): void {
    this.#dc.lead(term, time);
    this.#beginWithLevel(time);
    if (this.replica.lastChange.atMs > 0) return;
    const { node } = this.#config;
    const operation = {
      kind: "replace",
      section: "all",
      xml: this.#config.initialCib ?? serializeCib(this.replica.cib),
      force: true,
    } as const;
    this.#requests.add(
      INITIAL_CIB_REQUEST,
      {
        kind: "cib",
        atMs: time.wallMs,
        requestId: INITIAL_CIB_REQUEST,
        by: `the initial CIB of ${node}`,
        operation,
      },
      time.nowMs,
    );
    this.#forward(this.#requests.due(time.nowMs, node), time);
  }

  /** A cluster that was just made has what its nodes have in common. */
  #beginWithLevel({ wallMs }: Time): void {
    const level = this.#bootstrap.foundingLevel;
    if (level <= this.replica.featureLevel) return;
    const command = {
      kind: "featureLevel",
      atMs: wallMs,
      requestId: FIRST_LEVEL_REQUEST,
      level,
      by: "a new cluster",
    } as const;
    this.#raftInputs.push({ kind: "propose", data: [this.#codec.encode(command)] });
  }

  #seed(): void {
    const members =
      this.#status.leader === null ? [] : this.replica.view.members.map(({ node }) => node);
    const text = members.join(" ");
    if (members.length === 0 || text === this.#seeded) return;
    this.#seeded = text;
    this.#effects.push({ kind: "seed", members });
  }

  /** Proposals become inputs of the next step; everything else goes out now. */
  #collect(): void {
    for (const effect of [...this.#dc.drain(), ...this.#alone.drain()]) {
      if (effect.kind === "transferLeadership")
        this.#raftInputs.push({ kind: "transfer", to: effect.to });
      else if (effect.kind !== "propose") this.#effects.push(effect);
      else if (this.#rejected.length > 0) this.#rejected.push(this.#codec.encode(effect.command)); // not before what waits: reports of one executor are a sequence
      else this.#raftInputs.push({ kind: "propose", data: [this.#codec.encode(effect.command)] });
    }
  }
}

type Head = Pick<
  Packet,
  "clusterId" | "featureLevel" | "storeId" | "changedAt" | "promises" | "remembered"
>;

/** Something in it was or will be told to others, and must be durable first. */
function hasPromised(before: HardState, now: HardState): boolean {
  return now.term !== before.term || now.votedFor !== before.votedFor || now.doubt !== before.doubt;
}

/** A witness, and who has left or is to leave, campaigns last: it would have to let another one lead. */
function byRank(
  nodes: readonly NodeName[],
  { replica, witnesses }: { replica: Replica; witnesses: readonly NodeName[] },
): readonly NodeName[] {
  const last = new Set(
    nodes.filter((node) => witnesses.includes(node) || isAskedToLeave(replica.cib, node)),
  );
  return nodes.toSorted((a, b) => Number(last.has(a)) - Number(last.has(b)) || (a < b ? -1 : 1));
}

/** The cluster goes on without this store, or with another one under the node's name. */
function removedText(node: NodeName): string {
  return (
    `the store of ${node} was removed from the cluster, or replaced: it takes no part. To take ${node} ` +
    "in again, stop its policy-engine, move its directory away, start it, and run on another node: " +
    `quorate node add ${node}, or replace where it is still listed`
  );
}

function tooLarge({ kind }: RequestCommand, bytes: number): CommandOutcome["error"] {
  const message = `the change is too large: it has ${bytes} bytes, and ${REQUEST_BYTES_MAX} are the most`;
  if (kind !== "cib") return { code: "QUORATE_WIRE_INVALID", message };
  return { code: "QUORATE_CIB_INVALID", message: `${message}. Make it in several steps` };
}

/** As many together as one message of the bus takes; each alone fits. */
function inMessages(encoded: readonly Uint8Array[]): Uint8Array[][] {
  const messages: Uint8Array[][] = [];
  let bytes = Number.POSITIVE_INFINITY;
  for (const one of encoded) {
    bytes += one.byteLength;
    if (bytes <= REQUEST_BYTES_MAX) messages.at(-1)!.push(one);
    else {
      messages.push([one]);
      bytes = one.byteLength;
    }
  }
  return messages;
}

function senderOf(packet: Packet): NodeName {
  switch (packet.kind) {
    case "hello":
      return packet.hello.node;
    case "raft":
      return packet.message.from;
    case "propose":
    case "digest":
      return packet.from;
  }
}
