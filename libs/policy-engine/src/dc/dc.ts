/**
 * The Designated Controller (DC) runs on the Raft leader. The DC maintains the view (the agreed
 * list of members), claims each node's executor so that the executor obeys only this DC, and
 * carries out the scheduler's decisions.
 *
 * The class is pure: inputs arrive through the methods, and effects leave through `drain`. The DC
 * acts only on committed state, so views, joins, fencing and results take effect when their log
 * entry is applied. `#advance` runs after every input and calls the parts in view/, transition/ and
 * fencing/. Source: docs/architecture.md; decisions "Authority" and "Recovery".
 */
import { CLUSTER_STOP_DOCUMENT, type Cib, type DcWork } from "@quorate/cib";
import {
  LOOK_LEVEL,
  type LogIndex,
  type MonotonicMs,
  type NodeName,
  type Time,
} from "@quorate/core";
import type { ExecutorReply, ExecutorReport } from "@quorate/executor";
import type { FenceReply } from "@quorate/fencing-gateway";
import type { MembershipReport } from "@quorate/membership";
import type { Refusal } from "@quorate/interlock";
import {
  type Command,
  type CommandOutcome,
  type LostNode,
  type Replica,
  hasFenceIntent,
} from "@quorate/replica";
import type { DcEffect, DecisionInBrief } from "../io/effects.ts";
import type { WorkInProgress } from "../problems/awaited-work.ts";
import type { Liveness } from "../liveness/liveness.ts";
import { DeviceRetries } from "./fencing/device-retries.ts";
import { FailureDates } from "./transition/failure-dates.ts";
import type { LocalDistrust } from "./fencing/fence-operation.ts";
import { GatewayProbes } from "./fencing/gateway-probes.ts";
import { PlugReader, type PlugReaderOptions } from "./fencing/plug-reader.ts";
import { type PowerOnContext, PowerOnRetries } from "./fencing/power-on-retries.ts";
import { RejoiningVoters } from "./fencing/rejoining-voters.ts";
import { RecentChecks } from "./fencing/recent-checks.ts";
import { StoppedNodeWatch } from "./fencing/stopped-node-watch.ts";
import { SuspectMembers } from "./view/suspect-members.ts";
import { AttributeDampening } from "./attribute-dampening.ts";
import { Executors } from "./transition/executors.ts";
import { FencedNodeMonitor } from "./fencing/fenced-node-monitor.ts";
import { LeadershipTransfer } from "./view/leadership-transfer.ts";
import { LinkPreference } from "./view/link-preference.ts";
import { ClusterStop, type DcActivity } from "./view/cluster-stop.ts";
import { CrashLoops } from "./view/crash-loops.ts";
import { Readmission } from "./view/readmission.ts";
import { judgeRestore } from "./view/restored-cluster.ts";
import { isOtherMachine } from "../node-state/new-boot.ts";
import { SchedulerTrigger } from "./transition/scheduler-trigger.ts";
import { withFacts } from "../snapshot/facts.ts";
import { isClientChange } from "./transition/client-change.ts";
import { isClusterStopped } from "../node-state/stopped-cluster.ts";
import { isProblemNote } from "../problems/store-problems-in-attributes.ts";
import { ATTACHMENT_ATTRIBUTE } from "../node-state/attachment-report.ts";
import { mayChangePlacement } from "../resource-state/attachment.ts";
import { isPrivateNote } from "../node-state/private-attributes.ts";
import { isDeviceCheckRecord } from "../device-checks/check-schedule.ts";
import { type RunContext, TransitionController } from "./transition/transition-controller.ts";
import type { PeerStores } from "../consensus/peer-store-id-tracker.ts";
import { type ViewProposal, proposeView, viewDiffers } from "./view/view-policy.ts";
import { LastHeartbeats } from "./fencing/watchdog-countdown.ts";
import type { DcConfig } from "../io/engine-config.ts";

/**
 * How long a new DC waits for executors to accept its leadership, and for simultaneous node losses
 * to be reported.
 */
const CLAIM_GRACE_MS = 500;
/**
 * A proposed view that is not applied within this time is assumed to have been dropped, and is
 * proposed again.
 */
const PROPOSAL_TIMEOUT_MS = 3_000;

interface Leading {
  readonly term: number;
  readonly sinceMs: MonotonicMs;
  readonly executors: Executors;
  readonly schedulerTrigger: SchedulerTrigger;
  readonly transfer: LeadershipTransfer;
  readonly crashLoops: CrashLoops;
  readonly readmission: Readmission;
  readonly clusterStop: ClusterStop;
  readonly dampening: AttributeDampening;
  readonly suspectMembers: SuspectMembers;
  readonly stoppedNodes: StoppedNodeWatch;
  readonly probes: GatewayProbes;
  readonly deviceRetries: DeviceRetries;
  readonly powerOns: PowerOnRetries;
  readonly plugReader: PlugReader;
  readonly failureDates: FailureDates;
  viewProposedAtMs: number | null;
}

type CommandOf<K extends Command["kind"]> = Extract<Command, { readonly kind: K }>;

export class Dc {
  readonly #config: DcConfig;
  readonly #replica: Replica;
  readonly #stores: PeerStores;
  readonly #isOutdated: (node: NodeName) => boolean | null;
  readonly #liveness: Liveness;
  readonly #plugs: Pick<PlugReaderOptions, "recorder" | "lag">;
  readonly #rejoining: RejoiningVoters;
  readonly #linkPreference: LinkPreference;
  readonly #transitions: TransitionController;
  readonly #fencedNodes: FencedNodeMonitor = new FencedNodeMonitor();
  readonly #lastHeartbeats: LastHeartbeats = new LastHeartbeats();
  readonly #recentChecks = new RecentChecks();
  #report: MembershipReport | null = null;
  #leading: Leading | null = null;
  #effects: DcEffect[] = [];
  #token = 0;
  #requestToken = 0;
  #awaited: readonly NodeName[] = [];
  /** The CIB as of the previous applied entry. Updated only while this node is the leader. */
  #cibBefore: Cib;

  constructor(options: {
    config: DcConfig;
    replica: Replica;
    stores: PeerStores;
    isOutdated: (node: NodeName) => boolean | null;
    liveness: Liveness;
    plugs: Pick<PlugReaderOptions, "recorder" | "lag">;
    distrusted: LocalDistrust;
  }) {
    this.#config = options.config;
    this.#replica = options.replica;
    this.#stores = options.stores;
    this.#isOutdated = options.isOutdated;
    this.#liveness = options.liveness;
    this.#plugs = options.plugs;
    this.#cibBefore = options.replica.cib;
    const { node, session, nodeActionLimit } = options.config;
    this.#rejoining = new RejoiningVoters(this.#replica, this.#config.initialDeadTimeMs);
    this.#linkPreference = new LinkPreference(node, this.#replica);
    this.#transitions = new TransitionController({
      node,
      session,
      nodeActionLimit,
      replica: options.replica,
      distrusted: options.distrusted,
      ports: {
        emit: (effect) => this.#emit(this.#probedFirst(effect)),
        requestDecision: this.#requestDecision,
        requestConfirmation: () => this.#leading?.schedulerTrigger.requestConfirmation(),
        command: (to, tag, body, time) =>
          this.#leading?.executors.send({ node: to, tag, body }, time),
        nextToken: () => ++this.#requestToken,
        // A leaving DC must transfer leadership first: see leadership-transfer.ts
        leave: (leaver, time) => {
          if (leaver !== node) this.#leading?.executors.close(leaver, time);
        },
      },
    });
  }

  /** Returns the effects since the last call, to be performed in order. */
  drain(): readonly DcEffect[] {
    const effects = this.#effects;
    this.#effects = [];
    return effects;
  }

  /** The nodes that a cold start is waiting for. Empty if there are none. */
  get awaited(): readonly NodeName[] {
    return this.#leading === null ? [] : this.#awaited;
  }

  /** True if this node is the DC, and every member's executor has accepted it. */
  get hasClaimedAll(): boolean {
    const executors = this.#leading?.executors;
    return (
      executors !== undefined && executors.authority !== null && executors.unclaimed.length === 0
    );
  }

  get refusals(): readonly Refusal[] {
    return this.#transitions.refusals;
  }

  get queuedOperations(): Executors["unaccepted"] {
    return this.#leading?.executors.unaccepted ?? [];
  }

  get leading(): boolean {
    return this.#leading !== null;
  }

  /**
   * Becomes the DC. Call once the term's first entry is applied, so that the replica is current.
   */
  lead(term: number, time: Time): void {
    const { node, session } = this.#config;
    const replica = this.#replica;
    const emit = this.#emit;
    this.#cibBefore = replica.cib;
    const liveness = this.#liveness;
    const rules = this.#config;
    const recentChecks = this.#recentChecks;
    const name = this.#transitions.nameOf(term);
    const nextToken = (): number => ++this.#requestToken;
    const isGivenUp = (member: NodeName): boolean =>
      this.#leading?.crashLoops.givesUp(member) === true;
    const ports = {
      emit,
      requestDecision: this.#requestDecision,
      transitions: this.#transitions,
      nextToken,
      isGivenUp,
    };
    const executors = new Executors({ node, term, replica, liveness, rules, ports });
    this.#leading = {
      term,
      sinceMs: time.nowMs,
      executors,
      clusterStop: new ClusterStop({ name, replica, executors, rules, emit }),
      crashLoops: new CrashLoops({
        node,
        replica,
        liveness,
        links: executors.links,
        input: () => this.#transitions.forecastInput(),
        emit,
        nextToken: () => ++this.#token,
      }),
      readmission: new Readmission(node, nextToken),
      suspectMembers: new SuspectMembers({
        node,
        name,
        replica,
        liveness,
        recentChecks,
        emit,
      }),
      stoppedNodes: new StoppedNodeWatch({ node, name, replica, recentChecks, emit }),
      probes: new GatewayProbes(),
      deviceRetries: new DeviceRetries({ name, replica }),
      powerOns: new PowerOnRetries({ node, name, replica, emit }),
      plugReader: new PlugReader({ node, name, replica, recentChecks, emit, ...this.#plugs }),
      failureDates: new FailureDates(),
      schedulerTrigger: new SchedulerTrigger({ session, emit, nextToken: () => ++this.#token }),
      transfer: new LeadershipTransfer({ session, replica, liveness, rules, emit }),
      dampening: new AttributeDampening(),
      viewProposedAtMs: null,
    };
    this.#linkPreference.reset();
    this.#transitions.closeOpenFences(time);
    this.#advance(time);
  }

  stepDown(): void {
    this.#liveness.suspendRequests();
    this.#leading = null;
    this.#transitions.abandon();
  }

  onMembership(report: MembershipReport, time: Time): void {
    this.#report = report;
    this.#fencedNodes.onReport(report, this.#replica, time.nowMs);
    this.#lastHeartbeats.onReport(report, time.nowMs);
    this.#advance(time);
  }

  /** True if this node is the DC, has no work, and all executors answer. */
  get isSettled(): boolean {
    if (this.#leading === null || this.#transitions.running) return false;
    const { schedulerTrigger, executors, viewProposedAtMs } = this.#leading;
    const isDecided = !schedulerTrigger.isRequested || isClusterStopped(this.#replica);
    return isDecided && viewProposedAtMs === null && executors.isSettled;
  }

  /** True if this node is the DC, and the last run of its scheduler has failed. */
  get isUndecided(): boolean {
    return this.#leading?.schedulerTrigger.hasFailed === true;
  }

  /** True if this node is the DC, has no work or due decision, and no timer alters its input. */
  get isIdle(): boolean {
    const leading = this.#leading;
    const { running, series, hasDisputes } = this.#transitions;
    if (leading === null || running || this.#activity(leading) !== "idle") return false;
    const { dampening, failureDates } = leading;
    return dampening.isEmpty && failureDates.isEmpty && !hasDisputes && !series.isEndless;
  }

  get series(): TransitionController["series"] {
    return this.#transitions.series;
  }

  get workInProgress(): WorkInProgress {
    return this.#transitions.workInProgress;
  }

  /** True if a node has yet to be fenced, or an operation that `counts` is in progress. */
  isWorking(counts: (node: NodeName, resource: string) => boolean): boolean {
    const { isFencingNeeded, runningOperations } = this.#transitions;
    return (
      isFencingNeeded || runningOperations.some(({ node, resource }) => counts(node, resource))
    );
  }

  /** Null unless this node is the DC, and has decided on every change that it has applied. */
  get work(): DcWork | null {
    if (this.#leading === null) return null;
    // A new cluster that still waits for its nodes has started nothing, and plans nothing
    const isNew = this.#transitions.nextTransition === 1 && !this.#mayDecide(this.#leading);
    const isDormant = isNew || isClusterStopped(this.#replica);
    if (!this.#leading.schedulerTrigger.isIdle && !isDormant) return null;
    const resources = this.#transitions.busyResources;
    const isIdle = resources.length === 0 && this.#activity(this.#leading) === "idle";
    return { version: this.#replica.cib.version, resources, isIdle };
  }

  tick(time: Time, isInIdleMode: boolean): void {
    const leading = this.#leading;
    if (leading === null) return;
    leading.executors.tick(time, isInIdleMode);
    for (const command of leading.deviceRetries.tick(time))
      this.#emit({ kind: "propose", command });
    leading.powerOns.tick(this.#powerOnContext(leading), time);
    this.#watchStoppedNodes(leading, time);
    this.#readPlugs(leading, time);
    leading.schedulerTrigger.tick(time);
    if (leading.failureDates.isClockSetBack(time))
      leading.schedulerTrigger.request("the clock was set back");
    const [settled] = leading.dampening.settled(time.nowMs);
    if (settled !== undefined) this.#requestDecision(`attribute ${settled} changed`);
    const proposedAtMs = leading.viewProposedAtMs ?? time.nowMs;
    if (time.nowMs - proposedAtMs > PROPOSAL_TIMEOUT_MS) leading.viewProposedAtMs = null;
    this.#advance(time);
    this.#preferBetterLinks(leading, time);
  }

  onExecutorReply(
    reply: { readonly node: NodeName; readonly token: number; readonly reply: ExecutorReply },
    time: Time,
  ): void {
    if (reply.reply.kind === "looked") {
      this.#transitions.onLooked({ ...reply, answers: reply.reply.answers }, time);
    } else {
      this.#leading?.executors.onReply(reply, time);
      this.#leading?.readmission.onReply(reply.node, reply.token, reply.reply, time.nowMs);
    }
    this.#advance(time);
  }

  onExecutorReport(report: ExecutorReport, time: Time): void {
    this.#leading?.executors.onReport(report, time);
  }

  onFenceReply(reply: FenceReply, time: Time): void {
    const leading = this.#leading;
    if (leading === null) return;
    leading.powerOns.onReply(reply, time);
    leading.plugReader.onReply(reply, time);
    const probe = leading.probes.onReply(reply, this.#replica);
    if (probe?.kind === "answered") {
      if (this.#transitions.awaitsFenceReply(probe.order.request.fenceId)) this.#emit(probe.order);
      return;
    }
    this.#transitions.onFenceReply(probe?.reply ?? reply, this.#context(leading), time);
    leading.stoppedNodes.onFenceReply(reply, time);
    if (leading.suspectMembers.onFenceReply(reply, time)) this.#advance(time);
  }

  /**
   * Returns the effect unchanged, unless it is a power-off request for a gateway that might be
   * paused. Such a request is held back, and a liveness probe for the gateway is returned instead
   * (gateway-probes.ts).
   */
  #probedFirst(effect: DcEffect): DcEffect {
    if (effect.kind !== "fenceRequest" || this.#leading === null) return effect;
    const { gateway, request } = effect;
    const cutsPower = request.action === "off" || request.action === "reboot";
    const mayBePaused = gateway !== this.#config.node && this.#liveness.allowsPauses;
    return cutsPower && mayBePaused ? this.#leading.probes.hold(effect) : effect;
  }

  onScheduled(token: number, decision: DecisionInBrief, time: Time): void {
    const leading = this.#leading;
    leading?.crashLoops.onScheduled(token, decision.graph, time);
    const cause = leading?.schedulerTrigger.onDecision(token, decision) ?? null;
    if (leading === null || cause === null) return;
    this.#transitions.renewDelays();
    leading.stoppedNodes.onDecision();
    // Discard the decision if the state changed while the scheduler was running
    if (leading.schedulerTrigger.reason === null) {
      this.#transitions.start({ decision, ...cause, term: leading.term }, time);
      leading.readmission.onDecision();
    }
    this.#advance(time);
  }

  onScheduleFailed(token: number, why: string, time: Time): void {
    this.#leading?.crashLoops.onScheduled(token, null, time);
    this.#leading?.schedulerTrigger.onFailure(token, why, time);
  }

  /** Call for every applied entry, after the replica has changed. */
  onApplied(index: LogIndex, command: Command, outcome: CommandOutcome, time: Time): void {
    const leading = this.#leading;
    if (leading === null) return;
    leading.powerOns.onApplied(command, outcome, this.#powerOnContext(leading), time);
    const before = this.#cibBefore;
    this.#cibBefore = this.#replica.cib;
    this.#transitions.onApplied(command, time);
    if (isClientChange(before, this.#replica.cib)) this.#transitions.onConfigured();
    switch (command.kind) {
      case "view":
        this.#onView(leading, index, command, time);
        break;
      case "joined":
        leading.executors.onJoined(command.node, outcome.error === null);
        break;
      case "results":
        this.#onResults(leading, command, time);
        break;
      case "fenceStarted":
        leading.plugReader.giveWay();
        this.#transitions.onFenceStarted(command.fenceId, this.#context(leading), time);
        break;
      case "fenceEnded":
        this.#transitions.onFenceEnded(command, time);
        break;
      case "fenceConfirmed":
        if (outcome.error === null)
          this.#transitions.onFenceConfirmed(command, this.#context(leading), time);
        this.#onChange(leading, command, outcome, time);
        break;
      case "featureLevel":
        this.#requestDecision("the feature level was raised");
        break;
      case "cibPatch":
        if (command.isLast) this.#onChange(leading, command, outcome, time);
        break;
      case "cleanup":
        leading.executors.onCleanup({ resource: command.resource, before }, time);
        this.#onChange(leading, command, outcome, time);
        break;
      case "cib":
        this.#onChange(leading, command, outcome, time);
        break;
      case "attribute": {
        if (outcome.error === null) leading.suspectMembers.onAttribute(command, time);
        if (isPrivateNote(command)) break;
        if (command.name === ATTACHMENT_ATTRIBUTE) {
          if (mayChangePlacement(before, this.#replica))
            this.#requestDecision(`the networks of ${command.node} changed`);
          break;
        }
        const change = { ...command, dampenMs: command.dampenMs ?? 0 };
        const isStored = outcome.error === null;
        if (isStored && leading.dampening.note(change, before, time.nowMs)) break;
        this.#onChange(leading, command, outcome, time);
        break;
      }
      case "document":
        if (command.name === CLUSTER_STOP_DOCUMENT && outcome.error === null)
          this.#requestDecision(
            `${command.by} ${command.text === "" ? "started" : "stopped"} the cluster`,
          );
        break;
      case "rolling":
        if (this.#replica.cib !== before) this.#requestDecision("the rolling run advanced");
        break;
      case "members":
        if (command.change === "remove" && outcome.error === null)
          this.#requestDecision(`${command.by} removed ${command.node}`);
        break;
      case "drill":
      case "plugs":
      case "transitionStarted":
      case "transitionEnded":
      case "alarm":
      case "letters":
      case "cursor":
        break;
    }
    this.#advance(time);
  }

  #onView(leading: Leading, index: LogIndex, command: CommandOf<"view">, time: Time): void {
    leading.viewProposedAtMs = null;
    if (command.dc !== this.#config.node) return;
    // Further view changes may delay the next decision, and no action may precede the fencing
    if (command.gone.some(({ how }) => how === "lost"))
      this.#transitions.abort(reasonOf(command.gone), time);
    this.#transitions.onView(this.#context(leading));
    // First, because `executors.onView` drops the links of lost nodes
    leading.readmission.onView(command.gone, this.#replica, leading.executors.links.values());
    leading.executors.onView(index, command.members, time);
    leading.clusterStop.onView();
    this.#requestDecision(reasonOf(command.gone));
  }

  #onResults({ executors }: Leading, command: CommandOf<"results">, time: Time): void {
    const { node, session, reportSequence: sequence, results } = command;
    executors.acknowledge({ node, session, sequence });
    for (const result of results) this.#transitions.onResult(node, result, time);
  }

  #onChange(
    leading: Leading,
    command: CommandOf<"cib" | "cibPatch" | "cleanup" | "attribute" | "fenceConfirmed">,
    outcome: CommandOutcome,
    time: Time,
  ): void {
    if (isDeviceCheckRecord(command) || isProblemNote(command)) return;
    const mine = command.requestId.startsWith(`${this.#transitions.nameOf(leading.term)}/`);
    if (mine && this.#transitions.onProposalApplied(command.requestId, time)) return;
    if (outcome.error !== null) return;
    if (mine) this.#requestDecision(`${command.kind} of an earlier transition`);
    else if (command.kind === "cib" || command.kind === "cibPatch")
      leading.schedulerTrigger.onChange(
        `${command.by} changed the CIB`,
        this.#transitions.running,
        time,
      );
    else this.#requestDecision(`${command.kind} by request`);
  }

  /**
   * The DC's main step, run after every input: updates the view, advances the transition, and calls
   * the scheduler if needed.
   */
  #advance(time: Time): void {
    const leading = this.#leading;
    const report = this.#report;
    if (leading === null) return;
    const { schedulerTrigger, executors, suspectMembers, readmission, clusterStop } = leading;
    const liveness = this.#liveness;
    const { unclaimed } = executors;
    if (report === null || !report.connectedQuorum || liveness.clock.isReportStale) return;
    liveness.update();
    const { isRestored, awaited } = judgeRestore(this.#replica, report, liveness.isColdStart);
    this.#awaited = awaited;
    if (awaited.length > 0) return;
    // A DC is always in its own view, which would free the resources of the previous machine
    if (!isRestored && isOtherMachine(this.#replica, report))
      return leading.transfer.handOverAsOutsider(report, time);
    leading.crashLoops.update(time);
    const emptyView = clusterStop.advance(report, this.#activity(leading), time);
    if (clusterStop.needsSuccessor(report)) leading.transfer.handOverAsOutsider(report, time);
    if (emptyView !== null) return void this.#changeView(leading, emptyView, time);
    this.#considerTransfer(leading, report, time);
    const proposal = proposeView({
      replica: this.#replica,
      report,
      liveness,
      isOutdated: this.#isOutdated,
      storeOf: (node) => this.#stores.of(node, time.nowMs),
      isUndecided: (node) => leading.crashLoops.isUndecided(node),
      ownView: executors.authority !== null,
      answered: readmission.answered,
      contradicted: this.#fencedNodes.contradicted,
      closed: clusterStop.holdsMembers ? new Set() : executors.closed,
      rules: this.#config,
      isRestored,
    });
    this.#awaited = proposal.awaited;
    const change = suspectMembers.update(report, unclaimed, time);
    if (change !== null) schedulerTrigger.request(change);
    const isViewChanging = this.#changeView(leading, proposal, time);
    if (!isViewChanging) {
      if (schedulerTrigger.reason !== null) this.#transitions.abort(schedulerTrigger.reason, time);
      this.#transitions.advance(this.#context(leading), time);
      if (this.#activity(leading) === "idle") this.#transitions.onIdle(time);
    }
    const authority = executors.authority ?? { term: leading.term, view: 0 };
    suspectMembers.checkPower(authority, this.#transitions.devicesInUse, time);
    if (isViewChanging) return;
    for (const request of readmission.ask(proposal.candidates, authority, time.nowMs))
      this.#emit({ kind: "executorRequest", ...request });
    if (this.#transitions.running || !schedulerTrigger.isDue(time) || !this.#mayDecide(leading))
      return;
    if (clusterStop.isGathering(report, this.#stores, time.nowMs)) return;
    const transition = this.#transitions.nextTransition;
    const known = this.#transitions.schedulerInput(time, suspectMembers.unresponsive.view);
    const interrupted = schedulerTrigger.isOnlyConfirming ? this.series.interrupted : [];
    const needsLooks = this.#replica.featureLevel >= LOOK_LEVEL;
    const input = leading.dampening.asBefore(withFacts(known, { interrupted, needsLooks }));
    const cib = leading.failureDates.corrected(input, this.#replica.nodes.keys(), time);
    schedulerTrigger.ask({ cib, transition }, time);
  }

  #watchStoppedNodes(leading: Leading, time: Time): void {
    if (this.#report?.connectedQuorum !== true || leading.executors.authority === null) return;
    const { devicesInUse } = this.#transitions;
    const context = { ...this.#powerOnContext(leading), devicesInUse };
    leading.stoppedNodes.advance(this.#report, context, time);
  }

  #readPlugs(leading: Leading, time: Time): void {
    const { executors, suspectMembers, plugReader } = leading;
    if (executors.authority === null) return;
    const members = suspectMembers.responsive;
    const hasSuspects = this.#liveness.suspects.some(({ symptom }) => symptom === "silent");
    plugReader.tick({ members, hasSuspects, isSettled: this.#activity(leading) === "idle" }, time);
  }

  /** Transfers leadership if another node would be a better DC. */
  #considerTransfer(
    { executors, transfer, sinceMs }: Leading,
    report: MembershipReport,
    time: Time,
  ): void {
    const isOver = hasFenceIntent(this.#replica, report);
    const mustBeFenced = isOver && this.#transitions.fencingIdle;
    const leaves = this.#transitions.isLeaving(report.node);
    const isDue = executors.isUrgent && time.nowMs - sinceMs > CLAIM_GRACE_MS;
    const missing = isDue ? executors.missing : [];
    if (executors.authority !== null && executors.missing.length === 0) transfer.onAllAnswered();
    transfer.consider({ report, mustBeFenced, leaves, missing }, time);
  }

  /** A transfer would delay a failover, so it waits until the cluster has no work at all. */
  #preferBetterLinks({ transfer }: Leading, time: Time): void {
    const successors = this.#linkPreference.successors(time.nowMs);
    const report = this.#report;
    if (successors.length === 0 || report === null || !this.isIdle || !this.isSettled) return;
    const { drills, unreached } = this.#replica;
    const isWaiting = this.#liveness.suspects.length > 0 || unreached.size > 0;
    if (isWaiting || this.#transitions.isFencingNeeded || drills.current !== null) return;
    if (transfer.handOverTo(successors, report, time)) this.#linkPreference.onTransfer(time.nowMs);
  }

  #changeView(leading: Leading, proposal: ViewProposal, time: Time): boolean {
    if (leading.viewProposedAtMs !== null) return true;
    const { node: dc } = this.#config;
    const { members, gone, isRestored, onOtherMachines } = proposal;
    const isOwn = leading.executors.authority !== null;
    const isNeeded = !isOwn || leading.clusterStop.needsView || leading.executors.needsView;
    if (!isNeeded && !viewDiffers(proposal, this.#replica, dc)) return false;
    leading.viewProposedAtMs = time.nowMs;
    this.#emit({
      kind: "propose",
      command: {
        kind: "view",
        atMs: time.wallMs,
        dc,
        members,
        gone,
        ...(isRestored && { isRestored }),
        ...(onOtherMachines && { onOtherMachines }),
      },
    });
    return true;
  }

  /**
   * True if the scheduler may run. False while a cold start waits for nodes, or a responsive member
   * has not reported its operation history.
   */
  #mayDecide({ executors, suspectMembers }: Leading): boolean {
    if (executors.authority === null || this.#awaited.length > 0) return false;
    return executors.missing.every((node) => suspectMembers.unresponsive.has(node));
  }

  #activity({ schedulerTrigger, executors, viewProposedAtMs }: Leading): DcActivity {
    if (!this.#transitions.isIdle) return "acting";
    const isDecided = schedulerTrigger.isIdle && viewProposedAtMs === null;
    return isDecided && executors.unclaimed.length === 0 ? "idle" : "deciding";
  }

  #context({ term, executors, suspectMembers }: Leading): RunContext {
    const { authority } = executors;
    return {
      term,
      authority,
      heartbeats: this.#lastHeartbeats,
      gateways: suspectMembers.responsive,
      awaitsAdmission: (node, { nowMs }) =>
        this.#report !== null && this.#rejoining.isAwaited(node, this.#report, nowMs),
    };
  }

  #powerOnContext({ term, suspectMembers }: Leading): PowerOnContext {
    return {
      authority: { term, view: this.#replica.view.id },
      members: suspectMembers.responsive,
    };
  }

  readonly #emit = (effect: DcEffect): void => {
    this.#effects.push(effect);
  };

  readonly #requestDecision = (why: string): void => {
    this.#leading?.schedulerTrigger.request(why);
  };
}

/** Describes a view change as the trigger for the next scheduler run. */
function reasonOf(gone: readonly LostNode[]): string {
  const lost = gone.filter(({ how }) => how === "lost").map(({ node }) => node);
  if (lost.length > 0) return `${lost.join(", ")} ${lost.length > 1 ? "were" : "was"} lost`;
  return gone.length > 0 ? `${gone.map(({ node }) => node).join(", ")} left` : "a new view";
}
