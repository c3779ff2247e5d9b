/**
 * The executor's state machine. It admits commands, runs one operation per resource at a time,
 * repeats monitors and reports results to the DC. Pure: `step` takes one input and returns effects
 * to perform in order (effect.ts).
 *
 * See also command-admission.ts (command admission), restart-permits.ts (restarts without quorum),
 * resource-queues.ts (scheduling), resource-watches.ts (early monitors), early-recoveries.ts
 * (repeated attempts), agent-calls.ts (changed definitions), looks.ts (calls without a history),
 * resource-secrets.ts (`secret:NAME`) and store-records.ts (persistent state).
 * Source: decision "Authority".
 */
import type { BootId, MonotonicMs, NodeName, SessionId, Time } from "@quorate/core";
import { OCF_EXIT } from "@quorate/ocf";
import { isActivation, tiedActivation, withoutTies } from "./activations.ts";
import { singleCall } from "./agent-calls.ts";
import type {
  ExecutorEffect,
  ExecutorInput,
  RunOutcome,
  SpawnRequest,
  StoredRecord,
} from "./effect.ts";
import { DefinitionTracker } from "./definition-tracker.ts";
import { hasFoundOtherDisk, reportsNewDisk } from "./disk-grants.ts";
import { EarlyRecoveries, type NextStep } from "./early-recoveries.ts";
import { isDefinite, isFailure } from "./failure.ts";
import { FlightRecords } from "./flight-records.ts";
import { isLastingFailure } from "./lasting-failure.ts";
import { LOOK_META, Looks } from "./looks.ts";
import { isRecheck, withoutMarks } from "./marks.ts";
import { Gate, type Refusal } from "./command-admission.ts";
import { CANCELLED_BY_DC, History, changesState, isProbe, isTask } from "./history.ts";
import { digestOfResults } from "./history-digest.ts";
import { isolationStops } from "./isolation-stops.ts";
import { type Job, ResourceQueues, type Run, isOverdue } from "./resource-queues.ts";
import { RecurringMonitors } from "./recurring-monitors.ts";
import { ResourceSecrets, type AfterReading } from "./resource-secrets.ts";
import { ResourceWatches } from "./resource-watches.ts";
import { RestartPermits, isRestartStep } from "./restart-permits.ts";
import { ReportWindow } from "./unacknowledged-results.ts";
import { hasDelayedFirstRun, remainingDelayMs } from "./start-delay.ts";
import {
  type FlightRecord,
  type Stored,
  gateRecord,
  bootRecord,
  operationKey,
  readStored,
} from "./store-records.ts";
import type {
  ExecutorReply,
  ExecutorRequest,
  LocalRequest,
  Operation,
  OperationResult,
} from "./types.ts";
import { type WatchTarget, watchTargets } from "./watch-target.ts";

export interface ExecutorConfig {
  /** Maximum number of concurrent runs across all resources. Default 16. */
  readonly parallelMax: number;
  /** Quorum counts as lost when membership has sent no update for this long. Default 5000. */
  readonly membershipLossMs: number;
}

export interface ExecutorCoreOptions {
  readonly node: NodeName;
  readonly bootId: BootId;
  /** Identifies this incarnation of the executor process. Chosen by the caller. */
  readonly session: SessionId;
  readonly config: ExecutorConfig;
  /** All records in the store. */
  readonly stored: Iterable<StoredRecord>;
}

export interface ExecutorCore {
  step(input: ExecutorInput, time: Time): ExecutorEffect[];
  /** Updates the quorum state immediately, even while effects are waiting for the disk. */
  noteQuorum(connected: boolean, nowMs: MonotonicMs): void;
  /**
   * Rechecks quorum just before an agent is started, because writing the run to disk may have taken
   * seconds.
   */
  mayBegin(operation: Operation, nowMs: MonotonicMs): boolean;
  /** The core needs no tick before this time. While it has work, the time is in the past. */
  readonly nextTickMs: MonotonicMs;
  /** True while results wait for others, to be reported together. */
  readonly isGathering: boolean;
}

export function createExecutorCore(options: ExecutorCoreOptions): ExecutorCore {
  return new Core(options);
}

type Sequenced = Extract<ExecutorRequest, { sequence: number }>;

const ALLOWED_WITHOUT_QUORUM: ReadonlySet<string> = new Set(["stop", "demote", "monitor"]);
const CLOSERS_MAX = 8;
const EXIT_REASON_LENGTH_MAX = 512;
const QUORUM_LOST = "quorum was lost before the operation could start";

class Core implements ExecutorCore {
  readonly #node: NodeName;
  readonly #bootId: BootId;
  readonly #incarnation: SessionId;
  readonly #stored: Stored;
  readonly #gate: Gate;
  /** True if a stop or demotion has begun without quorum in this session and term. */
  #hasStoppedLocally = false;
  readonly #history: History;
  readonly #definitions: DefinitionTracker;
  readonly #permits: RestartPermits;
  readonly #secrets: ResourceSecrets;
  readonly #queues: ResourceQueues;
  readonly #looks: Looks;
  readonly #flights = new FlightRecords();
  readonly #recurring = new RecurringMonitors();
  readonly #watches = new ResourceWatches();
  readonly #recoveries = new EarlyRecoveries();
  readonly #reports = new ReportWindow();
  /**
   * Agent runs that were started before an executor restart and whose processes may still be alive,
   * keyed by call id.
   */
  readonly #leftovers = new Map<number, FlightRecord>();
  /**
   * Reply tokens of the `close` requests (planned departure) that are answered once the executor is
   * idle.
   */
  #closers: number[] = [];
  #hasWritten = false;
  #lastCallId: number;
  #restoredAtMs: MonotonicMs = 0;
  #effects: ExecutorEffect[] = [];

  constructor({ node, bootId, session, config, stored }: ExecutorCoreOptions) {
    this.#node = node;
    this.#bootId = bootId;
    this.#incarnation = session;
    this.#stored = readStored(stored);
    const sameBoot = this.#stored.bootId === bootId;
    this.#gate = new Gate({
      record: this.#stored.gate,
      incarnation: session,
      membershipLossMs: config.membershipLossMs,
    });
    const results = sameBoot ? this.#stored.history : [];
    this.#history = new History(results.map(({ held: _held, ...result }) => result));
    this.#definitions = new DefinitionTracker(results);
    this.#permits = new RestartPermits(sameBoot ? this.#stored.permits : [], this.#history);
    this.#secrets = new ResourceSecrets(sameBoot ? this.#stored.secrets : [], (records) =>
      this.#persist(records),
    );
    this.#queues = new ResourceQueues(config.parallelMax, (run) => this.#recoveries.isPaused(run));
    this.#looks = new Looks({
      parallelMax: config.parallelMax,
      emit: (effect) => this.#emit(effect),
      begin: (operation) => this.#beginLook(operation),
    });
    this.#lastCallId = Math.max(
      0,
      ...[...this.#stored.history, ...this.#stored.flights].map(({ callId }) => callId),
    );
  }

  step(input: ExecutorInput, time: Time): ExecutorEffect[] {
    if (this.#gate.hasQuorum(time.nowMs)) this.#revokePermits();
    this.#handle(input, time);
    this.#resumePaused(time);
    this.#startRunnable(time);
    this.#report(time);
    this.#answerClosers();
    const effects = this.#effects;
    this.#effects = [];
    return effects;
  }

  get nextTickMs(): MonotonicMs {
    const isIdle = this.#queues.isEmpty() && this.#reports.isEmpty && this.#leftovers.size === 0;
    return isIdle && this.#looks.isIdle ? this.#recurring.nextDueMs : Number.NEGATIVE_INFINITY;
  }

  get isGathering(): boolean {
    return this.#reports.isGathering;
  }

  noteQuorum(connected: boolean, nowMs: MonotonicMs): void {
    this.#gate.quorum(connected, nowMs);
  }

  mayBegin(operation: Operation, nowMs: MonotonicMs): boolean {
    if (ALLOWED_WITHOUT_QUORUM.has(operation.task) || isRestartStep(operation)) return true;
    return this.#gate.hasQuorum(nowMs);
  }

  #handle(input: ExecutorInput, time: Time): void {
    switch (input.kind) {
      case "restored":
        return this.#restore(time);
      case "request":
        return this.#request(input, time);
      case "spawned":
        return this.#spawned(input);
      case "withheld":
        return this.#withheld(input.callId, time);
      case "secretsRead":
        return this.#follow(input.callId, this.#secrets.onRead(input.callId, input.readings), time);
      case "ended": {
        const outcome = this.#secrets.afterAgent(input.callId, input.outcome);
        this.#looks.onEnded(input.callId, outcome, input.lingering, time.nowMs);
        return this.#ended({ ...input, outcome }, time);
      }
      case "gone":
        this.#looks.onGone(input.callId);
        return this.#gone(input.callId);
      case "noticed":
        return this.#noticed(input, time);
      case "diskInDoubt":
        return this.#flights.distrust();
      case "tick":
        return this.#expire(time);
    }
  }

  /**
   * Recovers from the stored state. After a reboot nothing is running, so all state except the DC's
   * authority (term and view) is discarded. If only the executor restarted, interrupted agent runs
   * are killed and the recurring monitors resume.
   */
  #restore(time: Time): void {
    if (this.#stored.bootId !== this.#bootId) {
      this.#persist([
        bootRecord(this.#bootId),
        ...this.#stored.volatileKeys.map((key) => ({ key, value: null })),
      ]);
      return;
    }
    this.#restoredAtMs = time.nowMs;
    this.#effects.push({ kind: "reapLooks", session: this.#lookSession });
    for (const flight of this.#stored.flights) {
      this.#leftovers.set(flight.callId, flight);
      this.#queues.block(flight.operation.resource, flight.callId);
      const { callId, session, operation, pid, startTime } = flight;
      this.#effects.push({ kind: "reap", callId, session, operation, pid, startTime });
    }
    for (const { operation } of this.#history.all())
      if (operation.intervalMs > 0) this.#recurring.set(operation, time.nowMs);
  }

  #request(
    { token, from, request }: Extract<ExecutorInput, { kind: "request" }>,
    time: Time,
  ): void {
    const reply = this.#answer(request, { token, from }, time);
    if (from === "bus") this.#proveDisk();
    if (reply !== null) this.#effects.push({ kind: "reply", token, reply });
  }

  /**
   * The end of a leftover needs a write, so on a full disk this process is about to exit. If it
   * answered first, the DC would begin its wait anew. Source: docs/adr/0034-liveness-record.md.
   */
  #proveDisk(): void {
    if (this.#leftovers.size > 0 && !this.#hasWritten) this.#persist([bootRecord(this.#bootId)]);
  }

  /** Returns the reply to a request, or null if the reply will be sent later. */
  #answer(
    request: ExecutorRequest,
    { token, from }: { token: number; from: "bus" | "local" },
    time: Time,
  ): ExecutorReply | null {
    switch (request.kind) {
      case "claim":
        return this.#claim(request);
      case "executeLocal":
      case "restartLocal":
      case "repeatResults":
      case "stopIsolated":
        return this.#answerLocal(request, from, time);
      case "look":
        this.#looks.onRequest(token, request.operations, time.nowMs);
        return null;
      case "acknowledge":
      case "close": {
        const refusal = this.#gate.check(request);
        if (refusal !== null) return this.#refused(refusal);
        if (request.kind === "close") return this.#close(token, time);
        this.#reports.acknowledge(request.reportSequence);
        return this.#accepted();
      }
      case "execute":
      case "cancel":
      case "forget":
        return this.#command(request, time);
    }
  }

  #claim({
    authority,
    dc,
    loggedDigest,
  }: Extract<ExecutorRequest, { kind: "claim" }>): ExecutorReply {
    const { record, session } = this.#gate;
    const refusal = this.#gate.claim(authority, dc);
    if (refusal !== null) return this.#refused(refusal);
    if (JSON.stringify(record) !== JSON.stringify(this.#gate.record))
      this.#persist([gateRecord(this.#gate.record)]);
    this.#revokePermits();
    // A new DC reads the open operations. Within a term, only a new session makes it do so
    if (authority.term > record.authority.term) this.#hasStoppedLocally = false;
    this.#reports.restart(session !== this.#gate.session);
    if (record.closed) this.#dismissClosers();
    const running = this.#queues
      .runs()
      .filter((run) => !run.repeat && !run.cancelled)
      .map(({ operation }) => operation);
    const leftover = [...this.#leftovers.values()]
      .map(({ operation }) => operation)
      .filter(({ intervalMs }) => intervalMs === 0);
    const history = this.#history.relevant();
    const isLogged =
      loggedDigest !== undefined && loggedDigest === digestOfResults(this.#gate.session, history);
    return {
      kind: "claimed",
      node: this.#node,
      bootId: this.#bootId,
      session: this.#gate.session,
      authority: this.#gate.record.authority,
      ...(isLogged ? { history: [], loggedDigest } : { history }),
      inFlight: [...leftover, ...running, ...this.#queues.waiting()],
    };
  }

  #command(request: Sequenced, time: Time): ExecutorReply {
    const refusal = this.#gate.check(request);
    if (refusal !== null) return this.#refused(refusal);
    const order = this.#gate.order(request.sequence);
    if (order === "taken") return this.#accepted();
    if (order !== "next") return this.#refused(order);
    if (this.#gate.record.closed)
      return this.#refused({ reason: "closed", message: "this node is leaving the cluster" });
    if (!this.#gate.hasQuorum(time.nowMs))
      return this.#refused({ reason: "no-quorum", message: "this node has no quorum" });
    if (request.kind === "execute" && this.#queues.isFull(request.operation.resource))
      return this.#refused(overload(request.operation));
    if (request.kind === "execute" && isActivation(request.operation) && this.#hasStoppedLocally)
      return this.#demandClaim();
    this.#gate.take();
    if (request.kind === "execute")
      this.#submit(request.operation, time.nowMs + request.budgetMs, time);
    if (request.kind === "cancel") this.#cancelForDc(request, time);
    if (request.kind === "forget") this.#forget(request.resource, time);
    return this.#accepted();
  }

  /** A DC that has kept its term may have planned this start before it knew of such a stop. */
  #demandClaim(): ExecutorReply {
    this.#hasStoppedLocally = false;
    this.#gate.endSession();
    this.#reports.restart(true);
    return this.#refused({ reason: "not-claimed", message: "this node has acted without quorum" });
  }

  #answerLocal(request: LocalRequest, from: "bus" | "local", time: Time): ExecutorReply {
    if (from !== "local")
      return this.#refused({
        reason: "invalid",
        message: "local operations are accepted only on the node's unix socket",
      });
    if (request.kind === "repeatResults") return this.#repeatResults();
    if (request.kind === "stopIsolated") return this.#stopIsolated(request.bootId, time);
    const { operation } = request;
    if (this.#gate.record.closed)
      return this.#refused({ reason: "closed", message: "this node is leaving the cluster" });
    if (this.#gate.hasQuorum(time.nowMs))
      return this.#refused({
        reason: "invalid",
        message: "local operations are not accepted while this node has quorum",
      });
    if (request.kind === "restartLocal") return this.#restartLocal(operation, time);
    if (!ALLOWED_WITHOUT_QUORUM.has(operation.task))
      return this.#refused({
        reason: "no-quorum",
        message: `${operation.task} requires quorum`,
      });
    if (this.#queues.isFull(operation.resource)) return this.#refused(overload(operation));
    if (changesState(operation.task)) this.#cancelProbes(time);
    const running = this.#queues.runs().map((run) => run.operation);
    const awaited = tiedActivation(operation, running);
    if (awaited !== null)
      return this.#refused({ reason: "overloaded", message: `${awaited.resource} is busy` });
    if (changesState(operation.task)) this.#hasStoppedLocally = true;
    this.#submit(withoutTies(operation), null, time);
    return this.#accepted();
  }

  /** A probe may hang, and must not delay the stops of a node without quorum. */
  #cancelProbes(time: Time): void {
    for (const job of this.#queues.remove(({ operation }) => isProbe(operation)))
      this.#drop(job, QUORUM_LOST, time);
    for (const run of this.#queues.runs()) if (isProbe(run.operation)) this.#kill(run);
  }

  #stopIsolated(bootId: BootId, time: Time): ExecutorReply {
    if (bootId !== this.#bootId)
      return this.#refused({
        reason: "invalid",
        message: "another boot of this node was isolated",
      });
    for (const stop of isolationStops(this.#history.all(), this.#openOperations()))
      this.#submit(stop, time.nowMs + stop.timeoutMs, time);
    return this.#accepted();
  }

  #restartLocal(operation: Operation, time: Time): ExecutorReply {
    const { resource, task } = operation;
    if (!isRestartStep(operation))
      return this.#refused({ reason: "invalid", message: "not the transition key of a restart" });
    const open = this.#openOperations().filter((other) => other.resource === resource);
    if (open.some((other) => isSame(other, operation))) return this.#accepted();
    const last = this.#history.last(operation);
    if (last !== null && isSame(last.operation, operation)) {
      this.#effects.push({ kind: "repeat", results: [last] });
      return this.#accepted();
    }
    if (this.#queues.isFull(resource) || open.some(({ intervalMs }) => intervalMs === 0))
      return this.#refused({ reason: "overloaded", message: `${resource} is busy` });
    const objection = this.#permits.objection(operation);
    if (objection !== null) {
      const message = `${task} of ${resource} is not allowed without quorum: ${objection}`;
      const outcome = { status: "cancelled", exitReason: message } as const;
      this.#effects.push({ kind: "result", result: this.#withoutRun(operation, outcome, time) });
      return this.#refused({ reason: "no-quorum", message });
    }
    this.#persist(this.#permits.admit(operation));
    this.#submit(operation, null, time);
    return this.#accepted();
  }

  /** Call before a DC can learn anything, or command anything. */
  #revokePermits(): void {
    const { records, stops } = this.#permits.revoke();
    this.#persist(records);
    for (const stop of stops) this.#reports.add(stop);
  }

  /** A start that is no longer queued for the DC may still be missing from this node's log. */
  #repeatResults(): ExecutorReply {
    const notable = this.#history
      .all()
      .filter((one) => isFailure(one) || isRestartStep(one.operation));
    const activations = this.#history.newestOfEach().filter((one) => isActivation(one.operation));
    const all = new Set([...this.#reports.results, ...notable, ...activations]);
    const results = [...all].filter(({ status }) => status !== "cancelled");
    this.#effects.push({ kind: "repeat", results: results.sort((a, b) => a.callId - b.callId) });
    this.#effects.push({ kind: "repeatEnd" });
    return this.#accepted();
  }

  /** The operations that are queued or running, also those of a previous executor process. */
  #openOperations(): Operation[] {
    const runs = this.#queues.runs().filter(({ cancelled }) => !cancelled);
    const begun = [...this.#leftovers.values(), ...runs].map(({ operation }) => operation);
    return [...begun, ...this.#queues.waiting()];
  }

  /**
   * Queues an operation, unless the same operation (by transition key) is already known. A DC that
   * opens a new command session may resend operations.
   */
  #submit(operation: Operation, expiresAtMs: number | null, time: Time): void {
    if (this.#openOperations().some((other) => isSame(other, operation))) return;
    const last = this.#history.last(operation);
    if (last !== null && isSame(last.operation, operation)) return this.#reportAgain(last);
    const problem = validationError(operation);
    if (problem !== null) return this.#failInvalid(operation, problem, time);
    const dueAtMs = this.#firstDueAtMs(operation, time);
    if (operation.intervalMs > 0)
      this.#endRecurring(
        (other) =>
          other.resource === operation.resource && operationKey(other) === operationKey(operation),
      );
    if (changesState(operation.task)) this.#killMonitor(operation.resource, () => true);
    else if (operation.intervalMs > 0)
      this.#killMonitor(
        operation.resource,
        (other) => operationKey(other) === operationKey(operation),
      );
    if (dueAtMs > time.nowMs) return this.#delayFirstRun(operation, dueAtMs);
    this.#queues.add({ operation, acceptedAtMs: time.nowMs, expiresAtMs });
  }

  /**
   * Returns when an operation may first run. Resubmitting an operation that is already waiting does
   * not restart its delay.
   */
  #firstDueAtMs(operation: Operation, { nowMs, wallMs }: Time): MonotonicMs {
    if (!hasDelayedFirstRun(operation)) return nowMs;
    const changedAtMs = this.#history.lastChangeAtMs(operation.resource);
    const waiting =
      this.#history.last(operation) === null ? this.#recurring.dueAtMs(operation) : null;
    return Math.min(
      waiting ?? Number.POSITIVE_INFINITY,
      nowMs + remainingDelayMs(operation, { changedAtMs, wallMs }),
    );
  }

  /**
   * Schedules a monitor's first run for later; the DC does not wait for it. Clears the monitor's
   * history so that its first result counts as a change and is reported.
   */
  #delayFirstRun(operation: Operation, dueAtMs: MonotonicMs): void {
    this.#persist(this.#history.forget((other) => operationKey(other) === operationKey(operation)));
    this.#recurring.set(operation, dueAtMs);
  }

  /**
   * Ends an invalid operation with an error result. The command that carried the operation is
   * accepted rather than refused, because commands are accepted in sequence and a permanent refusal
   * would block all later commands.
   */
  #failInvalid(operation: Operation, problem: string, time: Time): void {
    const result = this.#withoutRun(operation, { status: "error", exitReason: problem }, time);
    // Do not store an invalid recurring operation: an executor restart would resume it.
    if (operation.intervalMs === 0) this.#persist(this.#history.put(result));
    this.#reports.add(result);
    this.#effects.push({ kind: "result", result });
  }

  /** Returns the result of an operation whose agent was never started. */
  #withoutRun(
    operation: Operation,
    outcome: Pick<OperationResult, "status" | "exitReason">,
    { wallMs }: Time,
  ): OperationResult {
    const times = { startedAtMs: wallMs, rcChangedAtMs: wallMs, execMs: 0, queueMs: 0 };
    return { operation, callId: this.#nextCallId(), rc: 1, ...outcome, ...times };
  }

  #reportAgain(result: OperationResult): void {
    const { transitionKey, resource } = result.operation;
    if (!this.#reports.has(transitionKey, resource)) this.#reports.add(result);
    this.#effects.push({ kind: "result", result });
  }

  /**
   * Reports the cancellation, which removes the operation from the CIB. The scheduler would
   * otherwise take it for active, and not start it again, for example after maintenance mode.
   */
  #cancelForDc(which: Pick<Operation, "resource" | "task" | "intervalMs">, time: Time): void {
    const last = this.#history.last(which);
    this.#cancel((operation) => operationKey(operation) === operationKey(which), time);
    if (last === null || which.intervalMs === 0) return;
    this.#reports.add({ ...last, status: "cancelled", rc: 1, exitReason: CANCELLED_BY_DC });
  }

  /** Cancels matching recurring operations, whether scheduled, queued or running. */
  #cancel(which: (operation: Operation) => boolean, time: Time): void {
    const recurs = (operation: Operation): boolean => operation.intervalMs > 0 && which(operation);
    this.#endRecurring(recurs);
    for (const job of this.#queues.remove(({ operation }) => recurs(operation)))
      this.#drop(job, "cancelled before it started", time);
    for (const run of this.#queues.runs()) if (recurs(run.operation)) this.#kill(run);
    this.#persist(this.#history.forget(recurs));
  }

  /** Unschedules the matching recurring operations, and ends their watches. */
  #endRecurring(which: (operation: Operation) => boolean): void {
    this.#recurring.remove(which);
    for (const resource of this.#watches.remove(which))
      this.#effects.push({ kind: "unwatch", resource });
  }

  #noticed({ resource, event }: Extract<ExecutorInput, { kind: "noticed" }>, time: Time): void {
    const early = this.#watches.notice(resource, event, time.nowMs);
    if (early !== null) this.#recurring.advance(early.monitor, early.atMs);
  }

  #forget(resource: string, time: Time): void {
    this.#watches.forget(resource);
    this.#recoveries.forget(resource);
    this.#definitions.forget(resource);
    this.#secrets.forget(resource);
    this.#cancel((operation) => operation.resource === resource, time);
    this.#persist(this.#history.forget((operation) => operation.resource === resource));
  }

  #close(token: number, time: Time): null {
    if (!this.#gate.record.closed) {
      this.#gate.close();
      this.#persist([gateRecord(this.#gate.record)]);
    }
    this.#cancel(() => true, time);
    for (const job of this.#queues.remove(() => true))
      this.#drop(job, "this node is leaving the cluster", time);
    this.#closers = [...this.#closers, token].slice(-CLOSERS_MAX);
    return null;
  }

  #answerClosers(): void {
    // Once the node has left, the DC would never learn of a result that it has not committed
    if (!this.#queues.isEmpty() || !this.#reports.isEmpty || this.#leftovers.size > 0) return;
    for (const token of this.#closers)
      this.#effects.push({ kind: "reply", token, reply: this.#accepted() });
    this.#closers = [];
  }

  #dismissClosers(): void {
    const reply = this.#refused({
      reason: "stale-authority",
      message: "a newer authority has claimed the executor",
    });
    for (const token of this.#closers) this.#effects.push({ kind: "reply", token, reply });
    this.#closers = [];
  }

  #spawned({ callId, pid, startTime }: Extract<ExecutorInput, { kind: "spawned" }>): void {
    const run = this.#queues.run(callId);
    if (run !== null && !run.repeat)
      this.#persist([this.#flights.put({ ...this.#flight(run), pid, startTime })]);
  }

  #withheld(callId: number, time: Time): void {
    const run = this.#queues.run(callId);
    if (run === null) return;
    run.cancelled = true;
    const outcome = { status: "error", rc: 1, exitReason: QUORUM_LOST } as const;
    this.#handle({ kind: "ended", callId, outcome, lingering: false }, time);
  }

  #ended(
    { callId, outcome, lingering }: Extract<ExecutorInput, { kind: "ended" }>,
    time: Time,
  ): void {
    const run = this.#queues.run(callId);
    if (run === null) return;
    if (hasFoundOtherDisk(run.operation, outcome)) run.cancelled = true;
    const step = this.#definitions.afterAgent(run, outcome);
    if ("call" in step) return this.#spawnAgain(run, step.call, time);
    const next = this.#recoveries.afterAgent(run, step.outcome, lingering, time.nowMs);
    this.#advance(run, next, lingering, time);
  }

  #resumePaused(time: Time): void {
    for (const run of this.#queues.runs()) {
      if (!this.#recoveries.isPaused(run)) continue;
      const hasSlot = this.#queues.hasFreeSlot(false);
      const mustYield = this.#gate.record.closed || this.#queues.hasWaiting(run.operation.resource);
      const next = this.#recoveries.resume(run, { mustYield, hasSlot }, time.nowMs);
      this.#advance(run, next, false, time);
    }
  }

  #advance(run: Run, next: NextStep, lingering: boolean, time: Time): void {
    if (next.kind === "wait") return;
    if (next.kind === "spawn") {
      const step = this.#definitions.begin(run, next.operation);
      if ("call" in step) return this.#spawnAgain(run, step.call, time);
      return this.#finish(run, step.outcome, false, time);
    }
    if (next.kind === "cancel") run.cancelled = true;
    this.#finish(run, next.outcome, lingering, time);
  }

  #spawnAgain(run: Run, call: Operation, time: Time): void {
    this.#persist([this.#flights.put(this.#flight(run))]);
    // The history does not show the failed start that a stop may have to undo
    this.#spawn(run, call, call.task !== "start", time);
  }

  #finish(run: Run, outcome: RunOutcome, lingering: boolean, time: Time): void {
    this.#queues.end(run, lingering);
    const result = this.#resultOf(run, outcome, time);
    if (run.repeat) return this.#repeated(run, result, time);
    this.#store(run, result);
    const isAbsent = isProbe(run.operation) && result.rc === OCF_EXIT.notRunning;
    if (isAbsent || isRecheck(run.operation)) this.#cancelOutdatedMonitors(result, time);
    const forgone = this.#permits.forgoneStop(result);
    if (forgone !== null) this.#reports.add(forgone);
    if (!this.#permits.withholds(result)) this.#reports.add(result);
    this.#effects.push({ kind: "result", result });
    if (run.operation.intervalMs === 0) return;
    if (run.cancelled) this.#endRecurring((other) => isSame(other, run.operation));
    else this.#recurring.set(run.operation, this.#nextRunMs(result, time));
  }

  /**
   * Monitors keep running for an unmanaged resource, and through a cleanup. They would report what
   * the probe has already found as a new failure, perhaps after a start elsewhere.
   */
  #cancelOutdatedMonitors({ operation: probe, status, rc }: OperationResult, time: Time): void {
    if (status !== "done" || !isDefinite(rc)) return;
    for (const monitor of this.#recurring.of(probe.resource))
      if (isFailure({ operation: monitor, status, rc })) this.#cancelForDc(monitor, time);
  }

  /** The flight record stays for processes that linger, and is renewed for a monitor's repeats. */
  #store(run: Run, result: OperationResult): void {
    const { resource, intervalMs } = run.operation;
    const held = intervalMs === 0 ? this.#definitions.of(resource) : undefined;
    const secrets = held === undefined ? [] : this.#secrets.afterResult(result, held);
    const history = [...this.#history.put(result, held), ...secrets];
    if (this.#queues.isBlocked(resource)) return this.#persist(history);
    const willRepeat = intervalMs > 0 && !run.cancelled;
    const flight = willRepeat
      ? this.#flights.put(this.#flight(run))
      : this.#flights.remove(resource);
    this.#persist([...history, flight]);
  }

  #nextRunMs(result: OperationResult, { nowMs }: Time): MonotonicMs {
    return this.#watches.end(result.operation, isFailure(result), nowMs);
  }

  /** Handles a repeat run of a monitor. The result is stored and reported only if it changed. */
  #repeated(run: Run, result: OperationResult, time: Time): void {
    const wanted = this.#recurring.has(run.operation);
    const regularAtMs = this.#watches.regularAfter(run.operation, run.startedNowMs);
    if (wanted && regularAtMs !== null && isFailure(result)) {
      if (isLastingFailure(run.operation, result.rc))
        return this.#recurring.reschedule(run.operation, regularAtMs);
      this.#recoveries.open(run.operation, regularAtMs);
    }
    this.#recurring.reschedule(run.operation, this.#nextRunMs(result, time));
    if (!wanted || run.cancelled) return;
    const last = this.#history.last(run.operation);
    // After an upgrade, a monitor is the first operation to report the disk
    const hasNewDisk = reportsNewDisk(result, last) && !isFailure(result);
    if (last !== null && last.rc === result.rc && last.status === result.status && !hasNewDisk) {
      // This run's call id is not on disk, so later results may have lower ones after a crash
      this.#effects.push({ kind: "result", result: { ...result, callId: last.callId } });
      return;
    }
    this.#store(run, result);
    this.#reports.add(result);
    this.#effects.push({ kind: "result", result });
  }

  #resultOf(run: Run, outcome: RunOutcome, time: Time): OperationResult {
    // Only a monitor can report "degraded"; the scheduler takes it for a failure of any other task
    const isMisplaced =
      outcome.status === "done" &&
      outcome.rc === OCF_EXIT.degraded &&
      changesState(run.operation.task);
    const ended = isMisplaced ? "error" : outcome.status;
    const status = run.cancelled ? "cancelled" : ended;
    const rc = status === "done" || status === "error" ? outcome.rc : 1;
    const last = run.operation.intervalMs > 0 ? this.#history.last(run.operation) : null;
    // If the DC resubmitted the operation, treat its result as changed. A repeated failure then
    // gets a new timestamp, so the scheduler does not take it for an old failure that has expired.
    const isOld = last?.operation.transitionKey === run.operation.transitionKey;
    const unchanged = isOld && last !== null && last.rc === rc && last.status === status;
    const hasFailed = isFailure({ operation: run.operation, status, rc });
    const cause = hasFailed ? this.#watches.causeOf(run.operation) : null;
    const reasons = [cause ?? "", outcome.exitReason].filter((reason) => reason !== "");
    const { disk, diskNumber } = outcome;
    const showsDisk =
      disk !== undefined && (!run.cancelled || hasFoundOtherDisk(run.operation, outcome));
    return {
      operation: this.#definitions.reported(run),
      callId: run.callId,
      status,
      rc,
      exitReason: reasons.join("; ").slice(0, EXIT_REASON_LENGTH_MAX),
      startedAtMs: run.startedAtMs,
      rcChangedAtMs: unchanged ? last.rcChangedAtMs : run.startedAtMs,
      execMs: Math.max(0, Math.round(time.nowMs - run.startedNowMs)),
      queueMs: run.queueMs,
      ...(outcome.reload === undefined ? {} : { reload: outcome.reload }),
      ...(showsDisk && { disk }),
      ...(showsDisk && diskNumber !== undefined && { diskNumber }),
      ...(hasFailed && outcome.cause !== undefined && { cause: outcome.cause }),
    };
  }

  #gone(callId: number): void {
    const resource = this.#queues.release(callId);
    if (resource === null) return;
    const removal = this.#flights.remove(resource);
    const flight = this.#leftovers.get(callId);
    this.#leftovers.delete(callId);
    const lost = flight === undefined ? [] : this.#reportLost(flight);
    this.#persist([...lost, removal]);
  }

  /**
   * Reports a run whose outcome was lost in an executor restart. Returns the records to persist.
   */
  #reportLost({ callId, operation, startedAtMs, queueMs }: FlightRecord): readonly StoredRecord[] {
    if (operation.intervalMs > 0 || this.#history.last(operation)?.callId === callId) return [];
    // A read-only operation can simply be repeated. Any other operation leaves the resource in an
    // unknown state.
    const status = changesState(operation.task) ? "lost" : "cancelled";
    const times = { startedAtMs, rcChangedAtMs: startedAtMs, execMs: 0, queueMs };
    const result: OperationResult = {
      operation,
      callId,
      status,
      rc: 1,
      exitReason: "the executor exited while the operation was running",
      ...times,
    };
    this.#reports.add(result);
    this.#effects.push({ kind: "result", result });
    this.#definitions.onResultWithoutRun(result);
    return this.#history.put(result);
  }

  #expire(time: Time): void {
    for (const job of this.#queues.remove((one) => this.#hasExpired(one, time)))
      this.#drop(job, "the operation timed out in the queue before it could start", time);
    // An overdue notification holds up its transition, whereas a monitor will run again
    for (const run of this.#queues.runs())
      if (run.repeat && this.#queues.hasOverdue(run.operation.resource, time.nowMs))
        this.#kill(run);
    // A process stuck on a dead disk may never exit. Report the run after its timeout so that the
    // DC can continue and fence this node if needed. No new operation starts for the resource until
    // the process exits.
    for (const flight of this.#leftovers.values()) {
      if (time.nowMs - this.#restoredAtMs < flight.operation.timeoutMs) continue;
      this.#leftovers.delete(flight.callId);
      this.#persist(this.#reportLost(flight));
    }
  }

  /**
   * The DC plans a dropped operation again, but not a notification. So a notification outwaits the
   * runs before it, which all have timeouts, and expires only behind processes that do not exit.
   */
  #hasExpired(job: Job, { nowMs }: Time): boolean {
    const { task, resource } = job.operation;
    return isOverdue(job, nowMs) && (task !== "notify" || this.#queues.isBlocked(resource));
  }

  #startRunnable(time: Time): void {
    for (let job = this.#queues.takeNext(); job !== null; job = this.#queues.takeNext()) {
      const { operation } = job;
      if (this.#hasExpired(job, time))
        this.#drop(job, "the operation timed out in the queue before it could start", time);
      else if (!this.mayBegin(operation, time.nowMs)) this.#drop(job, QUORUM_LOST, time);
      else
        this.#begin(
          operation,
          { repeat: false, queueMs: Math.max(0, Math.round(time.nowMs - job.acceptedAtMs)) },
          time,
        );
    }
    this.#looks.advance(this.#gate.hasQuorum(time.nowMs), time.nowMs);
    for (const operation of this.#recurring.due(time.nowMs)) {
      if (!this.#queues.hasFreeSlot(true)) return;
      if (this.#queues.isIdle(operation.resource) && !this.#looks.isRunning(operation.resource))
        this.#begin(operation, { repeat: true, queueMs: 0 }, time);
    }
  }

  /** A look only reads, so a crash may leave its agent untracked. */
  #beginLook(asked: Operation): number | null {
    const { resource } = asked;
    if (!this.#queues.isIdle(resource)) return null;
    const monitors = asked.intervalMs > 0 ? this.#recurring.of(resource) : [];
    const own = monitors.find(
      ({ task, intervalMs }) => task === "monitor" && intervalMs === asked.intervalMs,
    );
    const held = this.#definitions.of(resource);
    const call = withoutMarks(singleCall(own ?? asked, held));
    const operation = { ...call, meta: { ...call.meta, [LOOK_META]: "true" } };
    const callId = this.#nextCallId();
    const request: SpawnRequest = {
      kind: "spawn",
      callId,
      session: this.#lookSession,
      authority: this.#gate.record.authority,
      operation,
      active: this.#history.isStarted(resource),
    };
    this.#effects.push(this.#secrets.begin({ request, operation, held }));
    return callId;
  }

  get #lookSession(): SessionId {
    return `looks-${this.#node}-${this.#bootId}`;
  }

  /** A record of the run precedes its spawn, so that a crash cannot leave an untracked agent. */
  #begin(
    operation: Operation,
    { repeat, queueMs }: { repeat: boolean; queueMs: number },
    time: Time,
  ): void {
    this.#looks.yieldTo(operation, time.nowMs);
    const callId = this.#nextCallId();
    const run: Run = {
      callId,
      operation,
      repeat,
      startedAtMs: time.wallMs,
      startedNowMs: time.nowMs,
      queueMs,
      cancelled: false,
    };
    const active = this.#history.isStarted(operation.resource);
    const ended = changesState(operation.task)
      ? this.#history.forgetRecurring(operation.resource)
      : [];
    if (changesState(operation.task))
      this.#endRecurring((other) => other.resource === operation.resource);
    this.#queues.begin(run);
    const isRecorded = repeat && this.#flights.covering(operation) !== null;
    if (!isRecorded) this.#persist([this.#flights.put(this.#flight(run)), ...ended]);
    if (operation.task === "stop") this.#recoveries.onStop(operation, time.nowMs);
    const step = this.#definitions.begin(run, operation);
    if ("call" in step) this.#spawn(run, step.call, active, time);
    else this.#finish(run, step.outcome, false, time);
  }

  #spawn({ callId }: Run, operation: Operation, active: boolean, time: Time): void {
    const watch = operation.intervalMs > 0 ? this.#watchBefore(operation, time) : [];
    const recordedAs = this.#flights.covering(operation) ?? callId;
    const request: SpawnRequest = {
      kind: "spawn",
      callId,
      ...(recordedAs === callId ? {} : { recordedAs }),
      session: this.#incarnation,
      authority: this.#gate.record.authority,
      operation: this.#history.forAgent(withoutMarks(operation)),
      active,
      ...(watch.length === 0 ? {} : { watch }),
    };
    const held = this.#definitions.of(operation.resource);
    this.#effects.push(this.#secrets.begin({ request, operation, held }));
  }

  /** Continues a call whose secrets have been read. Another DC may have claimed the executor. */
  #follow(callId: number, next: AfterReading, time: Time): void {
    if ("outcome" in next) this.#handle({ kind: "ended", callId, ...next, lingering: false }, time);
    else this.#effects.push({ ...next.request, authority: this.#gate.record.authority });
  }

  #emit(effect: ExecutorEffect): void {
    if (effect.kind === "kill") this.#secrets.onKill(effect.callId);
    this.#effects.push(effect);
  }

  #watchBefore(operation: Operation, { nowMs }: Time): readonly WatchTarget[] {
    const targetsOf = (): WatchTarget[] =>
      watchTargets(operation, this.#history.launches(operation.resource));
    return this.#watches.begin(operation, targetsOf, nowMs);
  }

  /**
   * Reports a queued command that never started, normally as cancelled. A state-changing command
   * that was blocked by processes of an earlier run is reported as a timeout instead. Otherwise the
   * DC would resend the command forever and never fence a node with a dead disk.
   */
  #drop({ operation, acceptedAtMs }: Job, why: string, time: Time): void {
    const queueMs = Math.max(0, Math.round(time.nowMs - acceptedAtMs));
    const hung = changesState(operation.task) && this.#queues.isBlocked(operation.resource);
    const outcome = hung
      ? ({
          status: "timeout",
          exitReason: "processes of an earlier operation on this resource have not exited",
        } as const)
      : ({ status: "cancelled", exitReason: why } as const);
    const result = { ...this.#withoutRun(operation, outcome, time), queueMs };
    this.#persist(this.#history.put(result));
    this.#reports.add(result);
    this.#effects.push({ kind: "result", result });
  }

  /**
   * Kills the resource's running monitor so that it does not delay a command. A monitor can hang
   * for as long as its resource hangs.
   */
  #killMonitor(resource: string, which: (operation: Operation) => boolean): void {
    const run = this.#queues.running(resource);
    if (run !== null && run.operation.intervalMs > 0 && which(run.operation)) this.#kill(run);
  }

  #kill(run: Run): void {
    if (run.cancelled) return;
    run.cancelled = true;
    this.#emit({ kind: "kill", callId: run.callId });
  }

  #report({ nowMs }: Time): void {
    const { dc } = this.#gate;
    const batch =
      dc === null ? null : this.#reports.due(nowMs, this.#queues.expectedResults(nowMs));
    if (dc === null || batch === null) return;
    const { session, record } = this.#gate;
    this.#effects.push({
      kind: "report",
      to: dc,
      report: {
        node: this.#node,
        bootId: this.#bootId,
        session,
        authority: record.authority,
        ...batch,
      },
    });
  }

  #flight({ callId, operation, startedAtMs, queueMs }: Run): FlightRecord {
    return {
      callId,
      session: this.#incarnation,
      operation,
      pid: null,
      startTime: null,
      startedAtMs,
      queueMs,
    };
  }

  #nextCallId(): number {
    this.#lastCallId += 1;
    return this.#lastCallId;
  }

  #persist(records: readonly StoredRecord[]): void {
    if (records.length === 0) return;
    this.#hasWritten = true;
    this.#effects.push({ kind: "persist", records });
  }

  #accepted(): ExecutorReply {
    return { kind: "accepted", sequence: this.#gate.taken };
  }

  #refused({ reason, message }: Refusal): ExecutorReply {
    const { record, session, taken } = this.#gate;
    return {
      kind: "refused",
      reason,
      authority: record.authority,
      session,
      expected: taken + 1,
      message,
    };
  }
}

function isSame(a: Operation, b: Operation): boolean {
  return a.transitionKey === b.transitionKey && a.resource === b.resource && a.task === b.task;
}

function validationError({ task, intervalMs, timeoutMs }: Operation): string | null {
  // An agent may have recurring actions of its own, which count like monitors
  if (!isTask(task) && intervalMs === 0) return `unknown task: ${task}`;
  if (intervalMs > 0 && isTask(task) && task !== "monitor")
    return `${task} cannot be a recurring operation`;
  return timeoutMs > 0 ? null : "the operation has no timeout";
}

function overload({ resource }: Operation): Refusal {
  return { reason: "overloaded", message: `too many operations are queued for ${resource}` };
}
