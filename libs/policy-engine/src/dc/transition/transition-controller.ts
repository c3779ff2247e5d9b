/**
 * Owns the current transition, the operations still running from earlier transitions, and the
 * fencings. A new transition does not wait for those earlier operations: see adopt-running-operations.ts.
 */
import type { Cib } from "@quorate/cib";
import type { Authority, NodeName, SessionId, Time } from "@quorate/core";
import {
  CANCELLED_BY_DC,
  INTERIM_META,
  type LookAnswer,
  type Operation,
  type OperationResult,
  changesState,
  isFailure,
  hasDelayedFirstRun,
} from "@quorate/executor";
import type { FenceReply } from "@quorate/fencing-gateway";
import type { Refusal } from "@quorate/interlock";
import type { Action, Graph } from "@quorate/transition";
import {
  type Command,
  type Replica,
  configuredId,
  outdatedProbes,
  resourceIndex,
  serversOfDeadDisks,
} from "@quorate/replica";
import type { DcEffect, DecisionCause, DecisionInBrief } from "../../io/effects.ts";
import type { WorkInProgress } from "../../problems/awaited-work.ts";
import { PlanSeries } from "./plan-series.ts";
import { awaitingProbes, correctedResources } from "./corrected-resources.ts";
import type { CommandBody } from "./executor-link.ts";
import { DcFencing, type FenceCompletion } from "../fencing/dc-fencing.ts";
import type { DcFencingContext, LocalDistrust } from "../fencing/fence-operation.ts";
import { DC_CHANGED } from "../../fence-state/interrupted-fencing.ts";
import { FenceDelays } from "../fencing/fence-delays.ts";
import { mayBeInMaintenance } from "../../node-state/maintenance.ts";
import { devicesBefore } from "../fencing/implied-unfencing.ts";
import { ReadingWait } from "../fencing/reading-wait.ts";
import { type OpenOperation, withPending } from "./in-flight-operations.ts";
import { withLastNodeMarks } from "./last-node-marks.ts";
import { Looks, type LooksOptions } from "./looks.ts";
import { PendingPublisher } from "./publish-pending-operations.ts";
import { reasonsOf } from "../../explain/reasons.ts";
import { outdatesPlan } from "./unverified-states.ts";
import { type Reconciled, decidesState } from "./adopt-running-operations.ts";
import { applyGraphPasses } from "./graph-passes.ts";
import { RestartPauses } from "../../resource-state/restart-pause.ts";
import { FileWait } from "./file-wait.ts";
import { StartDelays } from "./start-delays.ts";
import { hasNewOperations } from "../../planning/settle.ts";
import { topOf } from "../../resource-state/related-resources.ts";
import { type RunEnd, TransitionRun } from "./transition-run.ts";
import { Unfencing, type UnfencingContext } from "../fencing/unfencing.ts";
import { PendingNotifications } from "./pending-notifications.ts";
import { DcInterlock, type SilentNodes } from "./dc-interlock.ts";
import { DiskSurveys } from "./disk-surveys.ts";
import { withStartNumber } from "../../resource-state/disk-terms.ts";
import { DeletionWatch } from "./deletion-watch.ts";
import { Settlement } from "./settlement.ts";
import type { LastHeartbeats } from "../fencing/watchdog-countdown.ts";

export interface TransitionControllerPorts {
  readonly emit: (effect: DcEffect) => void;
  readonly requestDecision: (why: string) => void;
  /** Requests the decision that follows a complete transition. */
  readonly requestConfirmation: () => void;
  readonly command: (node: NodeName, tag: string, body: CommandBody, time: Time) => void;
  /** Returns a token for a request to an executor. */
  readonly nextToken: () => number;
  /** Lets a node leave once its resources have moved away. */
  readonly leave: (node: NodeName, time: Time) => void;
}

export interface TransitionControllerOptions {
  readonly node: NodeName;
  /** Identifies this policy-engine process. Transition keys contain this id and the term. */
  readonly session: SessionId;
  /** The limit of concurrent operations per node, unless the CIB sets one. */
  readonly nodeActionLimit: number;
  readonly replica: Replica;
  readonly distrusted?: LocalDistrust;
  readonly ports: TransitionControllerPorts;
}

export interface RunContext {
  readonly term: number;
  readonly authority: Authority | null;
  readonly heartbeats: LastHeartbeats;
  /** The members that can act as a fencing-gateway. Default: all. */
  readonly gateways?: readonly NodeName[];
  readonly awaitsAdmission?: DcFencingContext["awaitsAdmission"];
}

export interface NewRun extends DecisionCause {
  readonly decision: DecisionInBrief;
  readonly term: number;
}

const ALL_RESPOND: SilentNodes = { unresponsive: [], unclaimed: [] };

export class TransitionController {
  readonly #options: TransitionControllerOptions;
  readonly #fencing: DcFencing = new DcFencing();
  readonly #unfencing: Unfencing = new Unfencing();
  readonly #delays = new StartDelays();
  readonly #pauses = new RestartPauses();
  readonly #fenceDelays = new FenceDelays();
  readonly #readingWait = new ReadingWait();
  readonly #fileWait = new FileWait();
  readonly #pendingNotifications: PendingNotifications;
  readonly #deletions: DeletionWatch;
  readonly #publisher: PendingPublisher;
  #interlock: DcInterlock;
  #looks: Looks;
  #diskSurveys: DiskSurveys;
  #settlement: Settlement;
  #run: TransitionRun | null = null;
  /** Running operations that are not part of the current transition. */
  #leftover: readonly OpenOperation[] = [];
  /**
   * Operations that ended while the scheduler was running. The scheduler's decision assumes that
   * these operations are still in progress.
   */
  #ended: OpenOperation[] = [];
  /** True while the scheduler is running. */
  #asked = false;
  #transition = 0;
  /** The top-level resources whose actions in the last decision were held back. */
  #held: Reconciled["held"] = new Set();
  /** The configured resources of which the current transition deletes a history. */
  #corrected: readonly string[] = [];
  #series = new PlanSeries();
  /** Why the last transition that ran to its end has failed. Null if it succeeded. */
  #lastFailure: string | null = null;
  /** As of the previous applied entry. */
  #serversOfDeadDisks = "";

  constructor(options: TransitionControllerOptions) {
    this.#options = options;
    this.#deletions = new DeletionWatch(options.replica);
    this.#publisher = new PendingPublisher(options.replica);
    this.#interlock = new DcInterlock(options.replica);
    this.#looks = this.#newLooks();
    this.#diskSurveys = new DiskSurveys({ replica: options.replica, ...options.ports });
    this.#settlement = new Settlement(options.replica);
    this.#pendingNotifications = new PendingNotifications(options.replica);
  }

  #newLooks(): Looks {
    const { replica, ports } = this.#options;
    const inProgress = (): ReturnType<LooksOptions["inProgress"]> => [
      ...(this.#run?.inProgress ?? []),
      ...this.#leftover.map(({ node, operation }) => ({ ...operation, node })),
    ];
    return new Looks({ replica, emit: ports.emit, nextToken: ports.nextToken, inProgress });
  }

  get running(): boolean {
    return this.#run !== null;
  }

  get refusals(): readonly Refusal[] {
    return this.#interlock.refusals;
  }

  get hasDisputes(): boolean {
    const { disputed } = this.#interlock.passContext.probes;
    return disputed.length + this.#looks.findings.places.length > 0;
  }

  get series(): Pick<PlanSeries, "isEndless" | "cycling" | "interrupted"> {
    return this.#series;
  }

  /** True if no fencing is queued or in progress. */
  get fencingIdle(): boolean {
    return this.#fencing.idle;
  }

  get isFencingNeeded(): boolean {
    return this.#fencing.isNeeded;
  }

  /** The number that the next transition will get. */
  get nextTransition(): number {
    return 1 + Math.max(this.#transition, this.#options.replica.transition);
  }

  /** True if a fencing of this node is in progress. */
  isFencing(node: NodeName): boolean {
    return this.#fencing.isFencing(node);
  }

  /** Ids of the fence devices that are being used to fence a node. */
  get devicesInUse(): ReadonlySet<string> {
    return this.#fencing.devicesInUse;
  }

  /** Whether a fencing still waits for the answer to this request. */
  awaitsFenceReply(fenceId: string): boolean {
    return this.#fencing.awaits(fenceId);
  }

  /** True if the node has stopped its resources and is about to leave the cluster. */
  isLeaving(node: NodeName): boolean {
    return this.#run?.isLeaving(node) ?? false;
  }

  /** True if nothing is in progress, apart from the DC's own leave, which it cannot complete. */
  get isIdle(): boolean {
    const run = this.#run;
    const isRunning = run !== null && (!run.isLeaving(this.#options.node) || run.open.length > 0);
    return !isRunning && this.#leftover.length === 0 && this.#fencing.idle;
  }

  /** The node and the configured resource id of each operation in progress. */
  get runningOperations(): readonly { readonly node: NodeName; readonly resource: string }[] {
    const open = [...this.#leftover, ...(this.#run?.open ?? [])];
    return open.map(({ node, operation }) => ({
      node,
      resource: configuredId(operation.resource),
    }));
  }

  get workInProgress(): WorkInProgress {
    return { run: this.#run, leftover: this.#leftover, held: this.#held };
  }

  /** The configured ids of the resources that have a running, planned or postponed action. */
  get busyResources(): readonly string[] {
    const open = this.#leftover.map(({ operation }) => operation.resource);
    const planned = (this.#run?.unfinished ?? []).flatMap(({ resource }) => resource ?? []);
    const held = [...resourceIndex(this.#options.replica).topOf].flatMap(([id, top]) =>
      this.#held.has(top) ? [id] : [],
    );
    return [...new Set([...open, ...planned, ...held].map(configuredId))];
  }

  /** Call when this node stops being the DC. */
  abandon(): void {
    this.#lastFailure = null;
    this.#run = null;
    this.#leftover = [];
    this.#ended = [];
    this.#asked = false;
    this.#transition = 0;
    this.#held = new Set();
    this.#series = new PlanSeries();
    this.#interlock = new DcInterlock(this.#options.replica);
    this.#looks = this.#newLooks();
    this.#diskSurveys = new DiskSurveys({ replica: this.#options.replica, ...this.#options.ports });
    this.#settlement = new Settlement(this.#options.replica);
    this.#fencing.abandon();
    this.#unfencing.abandon();
    this.#fenceDelays.forget();
    this.#pendingNotifications.forget();
  }

  /** Returns the planner's input, with running operations added as pending. */
  schedulerInput({ wallMs }: Time, silent: SilentNodes = ALL_RESPOND): Cib {
    this.#asked = true;
    this.#ended = [];
    this.#deletions.onInput();
    this.#series.onInput();
    this.#settlement.onInput();
    const view = {
      ...silent,
      found: this.#looks.findings.places,
      skippedRetries: this.#looks.skippedRetries,
    };
    return withPending(this.#interlock.nextInput(view, wallMs), this.#leftover, wallMs);
  }

  /** Returns the input for a decision that will not be executed. */
  forecastInput(): Cib {
    return this.#interlock.input(ALL_RESPOND);
  }

  /** Call for every new scheduler decision, even if the decision is discarded. */
  renewDelays(): void {
    this.#delays.renew();
  }

  /**
   * Returns the session name for transition keys. The name includes the term, because a later term
   * may reuse transition numbers whose entries were never committed.
   */
  nameOf(term: number): string {
    return `${this.#options.session}-${term}`;
  }

  start({ decision, trigger, isConfirmation, term }: NewRun, time: Time): void {
    const { replica, ports, nodeActionLimit } = this.#options;
    const ended = this.#ended;
    this.#ended = [];
    this.#asked = false;
    if (this.#overlooksOwnFencing(decision.graph)) return;
    const plan = applyGraphPasses(decision, {
      ...this.#interlock.passContext,
      open: [...this.#leftover, ...ended],
      ended,
      pendingNotifications: this.#pendingNotifications,
      found: this.#looks.findings.places,
      diskSurveys: this.#diskSurveys,
    });
    if ("outdatedBy" in plan)
      return ports.requestDecision(`${textOf(plan.outdatedBy.operation)} ended`);
    const { graph } = plan;
    const postponed = (decision.postponed ?? []).map((id) => topOf(replica, id));
    this.#held = new Set([...plan.held, ...postponed]);
    this.#settlement.onPlan(decision, plan);
    const isBusy = this.#leftover.length + ended.length > 0;
    const isNew = this.#series.onPlan(graph, { isConfirmation, isBusy, cycling: decision.cycling });
    this.#interlock.onPlan(plan.refusals, !isNew && hasNewOperations(graph, []));
    if (!isNew) {
      this.#settlement.onUnfinished(graph.actions.filter(({ kind }) => kind !== "pseudo"));
      if (this.#held.size === 0) this.#lastFailure = null;
      return;
    }
    this.#leftover = plan.left;
    this.#transition = this.nextTransition;
    const transition = this.#transition;
    const reasons = newReasons(decision, plan, replica);
    const session = this.nameOf(term);
    const grants = this.#interlock.openGrants(plan, { transition, session });
    const command = {
      atMs: time.wallMs,
      transition,
      trigger,
      reasons,
      ...(grants.length > 0 && { grants }),
    };
    ports.emit({ kind: "propose", command: { kind: "transitionStarted", ...command } });
    const run = new TransitionRun({
      transition,
      trigger,
      graph: withLastNodeMarks(graph, decision.assignments),
      adopted: plan.adopted,
      nodeActionLimit,
      session,
      replica,
      ports: {
        check: (action, key) => this.#interlock.check(action, key),
        hasLooked: (action, now) => this.#looks.allows(action, now.nowMs),
        command: (node, tag, body, now) => {
          if (body.kind !== "execute") return ports.command(node, tag, body, now);
          const operation = withStartNumber(body.operation, replica);
          this.#interlock.onSent(operation);
          this.#looks.onSent({ ...operation, node });
          ports.command(node, tag, { ...body, operation }, now);
        },
        leave: (node, now) => this.#leave(node, now),
        fence: (action) => this.#fence(action),
        emit: ports.emit,
        waitMs: (action, now) => this.#waitMs(action, now),
      },
    });
    this.#run = run;
    this.#corrected = correctedResources(graph, replica);
    this.#interlock.guard(run, plan.heldProbes, () => this.#leftover);
    this.#looks.onPlan(decision.looks ?? [], graph, session, time.nowMs);
    for (const { node, operation } of plan.adopted.values())
      this.#looks.onSent({ ...operation, node });
    run.begin(time);
    for (const [id, adopted] of plan.adopted)
      if (ended.includes(adopted)) run.actionSucceeded(id, time);
  }

  /**
   * A cleanup can remove the reason for which this node is being fenced. Any other node has left
   * the view by then. If the fencing fails, the DC decides again.
   */
  #overlooksOwnFencing({ actions }: Graph): boolean {
    const own = this.#options.node;
    const isPlanned = actions.some(({ kind, node }) => kind === "fence" && node === own);
    return this.isFencing(own) && !isPlanned;
  }

  /**
   * Advances the transition, fencing and unfencing. Proposes the outcome of a finished transition.
   */
  advance(context: RunContext, time: Time): void {
    const { ports } = this.#options;
    this.#run?.tick(time);
    this.#looks.advance(time.nowMs);
    const transition = this.#run?.transition ?? this.#transition;
    this.#follow(this.#fencing.advance(this.#context(context), time, transition), time);
    this.#follow(this.#unfencing.advance(this.#unfencingContext(context), time), time, "unfenced");
    const run = this.#run;
    const open = (): readonly OpenOperation[] => [...this.#leftover, ...(run?.open ?? [])];
    for (const command of this.#publisher.tick(this.nameOf(context.term), open, time))
      ports.emit({ kind: "propose", command });
    const doubt = this.#interlock.advance(time);
    if (doubt !== null) this.#decideAgain(doubt, time);
    const surveyed = this.#diskSurveys.advance(time.nowMs);
    if (surveyed !== null) this.#decideAgain(`the nodes have read the disk of ${surveyed}`, time);
    const corrected = this.#run?.end === null ? awaitingProbes(this.#corrected, this.#run) : null;
    if (corrected !== null) this.#decideAgain(`the history of ${corrected} was deleted`, time);
    if (this.#deletions.outdatesPlan()) ports.requestDecision("a deleted resource stopped");
    if (run !== null && run.end !== null) this.#finish(run.graph, run.end, time);
    if (this.#run === null && !this.#asked && this.#series.takeDue(time.nowMs))
      ports.requestConfirmation();
  }

  #finish(graph: Graph, end: RunEnd, time: Time): void {
    const { outcome, detail, hasCycle = false } = end;
    const isRepeated = outcome === "failed" && detail === this.#lastFailure;
    this.#lastFailure = outcome === "failed" ? detail : null;
    // One cause raises one warning, however often the transition is retried
    this.#close(isRepeated ? { outcome: "aborted", detail: `failed again: ${detail}` } : end, time);
    // The same input would give the same cycle, at once and without end
    if (outcome === "failed" && !(isRepeated && hasCycle))
      this.#options.ports.requestDecision(detail);
    if (outcome !== "failed") this.#series.confirm(graph.actions, time.nowMs);
  }

  /**
   * Call while nothing is in progress and no decision is due. An empty transition carries the
   * report, which has no command of its own.
   */
  onIdle({ wallMs: atMs }: Time): void {
    this.#looks.onIdle();
    const settled = this.#settlement.take();
    if (settled === null) return;
    this.#transition = this.nextTransition;
    const entry = { atMs, transition: this.#transition };
    const detail = "the cluster has settled, and the removed orders no longer apply";
    const commands: readonly Command[] = [
      { kind: "transitionStarted", ...entry, trigger: "orders were removed", reasons: [] },
      { kind: "transitionEnded", ...entry, outcome: "complete", detail, settled },
    ];
    for (const command of commands) this.#options.ports.emit({ kind: "propose", command });
  }

  /** Aborts the transition. Commands already sent to executors and gateways keep running. */
  abort(why: string, time: Time): void {
    if (this.#run === null) return;
    this.#leftover = [...this.#leftover, ...this.#run.open];
    this.#fencing.detach();
    this.#unfencing.detach();
    this.#close({ outcome: "aborted", detail: why }, time);
  }

  /** A transition that has just ended keeps its outcome. */
  #decideAgain(why: string, time: Time): void {
    this.#options.ports.requestDecision(why);
    if (this.#run?.end === null) this.abort(why, time);
  }

  /** Call for every applied entry, before the DC acts on it. */
  onApplied(command: Command, time: Time): void {
    if (command.kind === "results")
      for (const result of command.results) this.#looks.onResult(command.node, result, time.nowMs);
    if (command.kind === "cleanup") this.#diskSurveys.forgetVerdicts();
    const why = this.#interlock.onApplied(command, time);
    if (why !== null) this.#decideAgain(why, time);
    // The transition may just have mounted such a disk, and would start its server next
    const servers = serversOfDeadDisks(this.#options.replica).join(" ");
    if (servers === this.#serversOfDeadDisks) return;
    this.#serversOfDeadDisks = servers;
    this.#decideAgain("the disk of a PVFS2 server has died, or that was acknowledged", time);
  }

  /** Call when a client has changed the configuration. */
  onConfigured(): void {
    this.#looks.onChange();
    this.#diskSurveys.forgetVerdicts();
  }

  onLooked(
    reply: { node: NodeName; token: number; answers: readonly LookAnswer[] },
    time: Time,
  ): void {
    this.#diskSurveys.onAnswers(reply.node, reply.answers);
    const why = this.#looks.onAnswers(reply, time);
    if (why !== null) this.#decideAgain(why, time);
  }

  /** Records the operations that an executor is still running when it accepts this DC. */
  onFound(node: NodeName, operations: readonly Operation[], time: Time): void {
    // The entry of the claim ends the node's grants, so none may be used before it is applied
    if (this.#run !== null) this.#decideAgain(`${node} joined`, time);
    const known = [...this.#leftover, ...(this.#run?.open ?? [])];
    const found = operations.map((operation) => ({ node, operation, tag: null }));
    const completions = found.filter((open) => !known.some((other) => isSame(open, other)));
    this.#leftover = [...this.#leftover, ...completions];
  }

  /** Handles a committed result: continues the transition, or requests a new decision. */
  onResult(node: NodeName, result: OperationResult, time: Time): void {
    const { replica } = this.#options;
    const { requestDecision } = this.#options.ports;
    const what = `${textOf(result.operation)} on ${node}`;
    if (outdatesPlan(result)) {
      const why = `${result.operation.resource} was probed on ${node}`;
      requestDecision(why);
      this.abort(why, time);
    }
    // The start of a provider makes the probes of its dependents due
    const provides = result.operation.task === "start" && outdatedProbes(replica, node).length > 0;
    if (provides || INTERIM_META in result.operation.meta) this.#decideAgain(`${what} ended`, time);
    // A failed notification changes nothing, and a new transition would only repeat it
    if (isFailure(result) && result.operation.task !== "notify") {
      requestDecision(`${what} failed`);
      this.#pendingNotifications.onFailure(node, result);
    }
    if (this.#run?.onResult(result, time) === true) return;
    const open = this.#takeLeftover(node, result);
    if (open === null && result.status === "cancelled") {
      // A decision that was made meanwhile took the monitor for active, and may need it again
      const isUnforeseen =
        result.exitReason === CANCELLED_BY_DC && !this.#isCancelling(node, result);
      return isUnforeseen ? requestDecision(`${what} was cancelled`) : undefined;
    }
    if (open === null) return requestDecision(`${what} returned a late result`);
    // The scheduler cancels monitors in maintenance mode, but only those that have a result
    if (open.operation.intervalMs > 0 && mayBeInMaintenance(replica.cib, node))
      return requestDecision(`${what} began in maintenance mode`);
    if (!decidesState(open.operation)) return this.#series.confirm([], time.nowMs);
    if (this.#asked && result.status !== "cancelled") this.#ended.push(open);
    else requestDecision(`${what} ended`);
  }

  /** True if the running transition cancels a recurring operation of this resource on the node. */
  #isCancelling(node: NodeName, { operation }: OperationResult): boolean {
    return (this.#run?.graph.actions ?? []).some(
      (action) =>
        action.task === "cancel" && action.node === node && action.resource === operation.resource,
    );
  }

  #takeLeftover(node: NodeName, { operation }: OperationResult): OpenOperation | null {
    const open = this.#leftover.find((other) => isSame(other, { node, operation }));
    if (open === undefined) return null;
    this.#leftover = this.#leftover.filter((other) => other !== open);
    return open;
  }

  onTaken(tag: string, time: Time): void {
    this.#run?.onTaken(tag, time);
    // Stop tracking a monitor with a start-delay, because the monitor's first result may never
    // arrive
    this.#leftover = this.#leftover.filter(
      (open) => open.tag !== tag || !hasDelayedFirstRun(open.operation),
    );
  }

  onRefused(tag: string, detail: string, time: Time): void {
    this.#run?.onRefused(tag, detail, time);
    const refused = this.#leftover.find((open) => open.tag === tag);
    if (refused === undefined) return;
    this.#leftover = this.#leftover.filter((open) => open !== refused);
    this.#options.ports.requestDecision(`${textOf(refused.operation)} was refused`);
  }

  /**
   * Call when the node leaves the view or its executor restarts. The node's running operations will
   * then never report a result.
   */
  onNodeGone(node: NodeName, time: Time): void {
    // The transition would continue past a failed notification, with commands that get lost
    if (this.#run?.open.some((open) => open.node === node) === true)
      this.abort(`the operations on ${node} were interrupted`, time);
    this.#leftover = this.#leftover.filter((open) => open.node !== node);
    this.#run?.onNodeGone(node, time);
  }

  /**
   * Call when one of this DC's proposals is applied. Returns true if an action was waiting for the
   * proposal.
   */
  onProposalApplied(requestId: string, time: Time): boolean {
    const unfenced = this.#unfencing.onApplied(requestId);
    if (unfenced !== null) {
      for (const item of unfenced) this.#onFenceCompletion(item, time, "unfenced");
      return true;
    }
    return this.#run?.onProposalApplied(requestId, time) === true;
  }

  onFenceReply(reply: FenceReply, context: RunContext, time: Time): void {
    const { authority } = this.#context(context);
    const effects = this.#fencing.onReply(reply, authority, time);
    for (const effect of effects) this.#options.ports.emit(effect);
    const step = this.#unfencing.onReply(reply, this.#unfencingContext(context), time);
    this.#follow(step, time, "unfenced");
  }

  onFenceStarted(fenceId: string, context: RunContext, time: Time): void {
    const effects = this.#fencing.onFenceStarted(fenceId, this.#context(context), time);
    for (const effect of effects) this.#options.ports.emit(effect);
  }

  onView(context: RunContext): void {
    for (const effect of this.#fencing.onView(this.#context(context)))
      this.#options.ports.emit(effect);
  }

  onFenceConfirmed(
    command: Extract<Command, { kind: "fenceConfirmed" }>,
    context: RunContext,
    time: Time,
  ): void {
    const effects = this.#fencing.onConfirmed(command, this.#context(context), time);
    for (const effect of effects) this.#options.ports.emit(effect);
  }

  onFenceEnded(command: Extract<Command, { kind: "fenceEnded" }>, time: Time): void {
    for (const completions of this.#fencing.onFenceEnded(command, time))
      this.#onFenceCompletion(completions, time);
  }

  /**
   * Records the outcome `unknown` for every fencing that a previous DC left pending. The scheduler
   * then plans those fencings again.
   */
  closeOpenFences({ wallMs }: Time): void {
    const { replica, ports } = this.#options;
    const detail = DC_CHANGED;
    for (const fencing of replica.fences) {
      const { fenceId, outcome } = fencing;
      if (outcome !== "pending") continue;
      this.#fencing.inherit(fencing);
      const command = { atMs: wallMs, fenceId, outcome: "unknown", device: null, detail } as const;
      ports.emit({ kind: "propose", command: { kind: "fenceEnded", ...command } });
    }
  }

  #close({ outcome, detail }: RunEnd, { wallMs: atMs }: Time): void {
    const transition = this.#run?.transition ?? 0;
    if (this.#run !== null) this.#pendingNotifications.onEnd(this.#run);
    this.#series.onClose(this.#run?.sent ?? []);
    this.#settlement.onUnfinished([...(this.#run?.unfinished ?? []), ...this.refusals]);
    this.#run = null;
    const revoked = this.#interlock.closeGrants();
    const command = { atMs, transition, outcome, detail, ...(revoked.length > 0 && { revoked }) };
    this.#options.ports.emit({ kind: "propose", command: { kind: "transitionEnded", ...command } });
  }

  #leave(node: NodeName, time: Time): void {
    const { ports } = this.#options;
    const doubt = this.#interlock.doubtBeforeLeave(node);
    if (doubt === null) ports.leave(node, time);
    else ports.requestDecision(doubt);
  }

  #waitMs(action: Action, time: Time): number {
    const { replica, ports } = this.#options;
    const context = { replica, time, emit: ports.emit };
    if (action.kind === "fence") return this.#fenceDelays.before(action, context);
    const pauseMs = this.#pauses.before(action, context, this.#run?.graph.actions);
    // A reading changes a node attribute, so a new transition then replaces this one
    const devices = devicesBefore(action, replica);
    const unreadMs = devices.length === 0 ? 0 : this.#readingWait.leftMs(devices, time.nowMs);
    const filesMs = this.#fileWait.waitMs(action, replica, time.nowMs);
    return Math.max(this.#delays.waitMs(action, time.nowMs), pauseMs, unreadMs, filesMs);
  }

  #fence(order: Action): void {
    const { node, task, id, timeoutMs, reason } = order;
    if (task === "on") return this.#unfencing.request(order, this.#options.replica);
    const target = node!;
    const bootId = this.#options.replica.nodes.get(target)?.bootId ?? null;
    const action = task === "off" ? task : "reboot";
    this.#fencing.request({ target, bootId, action, actionId: id, timeoutMs, reason });
  }

  #follow(
    { effects, completions }: ReturnType<Unfencing["advance"]>,
    time: Time,
    done: "fenced" | "unfenced" = "fenced",
  ): void {
    for (const effect of effects) this.#options.ports.emit(effect);
    for (const item of completions) this.#onFenceCompletion(item, time, done);
  }

  #onFenceCompletion(
    { target, actionId, succeeded, detail }: FenceCompletion,
    time: Time,
    done: "fenced" | "unfenced" = "fenced",
  ): void {
    const { requestDecision } = this.#options.ports;
    if (!succeeded)
      requestDecision(`${done === "fenced" ? "fencing" : "unfencing"} failed: ${detail}`);
    else if (actionId === null) requestDecision(`${target} was ${done}`);
    if (actionId === null) return;
    if (this.#run?.graph.actions[actionId]?.meta[INTERIM_META] !== undefined && succeeded)
      return this.#decideAgain(`${target} was ${done}`, time);
    if (succeeded) this.#run?.actionSucceeded(actionId, time);
    else this.#run?.actionFailed(actionId, detail, time);
  }

  #context({ term, authority, gateways, ...rest }: RunContext): DcFencingContext {
    const { replica, node, distrusted } = this.#options;
    const members = gateways ?? replica.view.members.map((member) => member.node);
    return {
      replica,
      authority: authority ?? { term, view: 0 },
      node,
      members,
      distrusted,
      ...rest,
    };
  }

  #unfencingContext(context: RunContext): UnfencingContext {
    const isFencing = (node: NodeName): boolean => this.#fencing.isFencing(node);
    return { ...this.#context(context), name: this.nameOf(context.term), isFencing };
  }
}

/**
 * Returns the explanations to record for `quorate why`. Omits operations that were already running,
 * and resources whose actions are held back.
 */
function newReasons(
  decision: DecisionInBrief,
  { adopted, held }: Reconciled,
  replica: Replica,
): ReturnType<typeof reasonsOf> {
  const changes = [...adopted.values()].filter(({ operation }) => changesState(operation.task));
  const known = new Set(changes.map(({ operation }) => operation.resource));
  return reasonsOf(decision).filter(
    ({ resource }) => !known.has(resource) && !held.has(topOf(replica, resource)),
  );
}

type Place = Pick<OpenOperation, "node" | "operation">;

function isSame(a: Place, b: Place): boolean {
  const { transitionKey, resource } = a.operation;
  const same = b.operation.transitionKey === transitionKey && b.operation.resource === resource;
  return same && a.node === b.node;
}

function textOf({ task, resource }: Operation): string {
  return `${task} of ${resource}`;
}
