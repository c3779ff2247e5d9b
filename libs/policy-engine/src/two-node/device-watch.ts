/**
 * Queries the peer's fence devices while one of two nodes waits for the peer. The answer "off" ends
 * the wait. The node that must lose the fence race also learns whether the peer, which reaches its
 * devices over the same network, can have fenced it by now.
 * Source: docs/adr/0029-two-nodes.md, rule 3.
 *
 * Only one query runs at a time, because the gateway serves one request per target.
 */
import type { Authority, MonotonicMs } from "@quorate/core";
import {
  type FenceLevel,
  type FenceReply,
  type FenceRequest,
  canBeChecked,
  canConfirm,
  requestTimes,
} from "@quorate/fencing-gateway";
import type { Replica } from "@quorate/replica";
import type { Suspect } from "../liveness/liveness.ts";
import { deviceQueryTimeoutMs } from "../fence-state/device-query-timeout.ts";
import { type DeviceQuery, deviceQueries } from "./device-query.ts";
import type { Setback } from "./fence-race.ts";

/** The pauses between the queries of one step. The last value repeats. */
const PAUSES_MS: readonly number[] = [1_000, 2_000, 4_000, 8_000];
/** The pause after a query that the gateway refused because a fencing had priority. */
const REFUSED_PAUSE_MS = 300;
/** Cloud APIs have rate limits. The last queries of a minute are kept for those that decide. */
const PER_MINUTE_MAX = { routine: 10, urgent: 12 };
const MINUTE_MS = 60_000;
/** A query with less time than this would not be answered. */
const TIMEOUT_MS_MIN = 200;
/** The number of queries after which a device that has timed out gets more time. */
const SHORT_QUERIES = 3;
/** The last answers before a fencing are due this long before it, and count for twice as long. */
const LEAD_MS = 1_000;

interface Step extends DeviceQuery {
  readonly key: string;
  queries: number;
  dueAtMs: MonotonicMs;
  /** The result of the last query, if the device answered. */
  answer: {
    readonly atMs: MonotonicMs;
    readonly tookMs: number;
    readonly offBy: string | null;
    readonly isOn: boolean;
  } | null;
  /** The longest time that an answer has taken. */
  slowestMs: number;
  /** The error of the last query, if it failed. */
  error: string | null;
}

interface Watch {
  readonly episode: number;
  plan: readonly FenceLevel[];
  /** The steps of each level that can switch the peer. Other devices say nothing about the race. */
  readonly levels: readonly (readonly Step[])[];
  /** The same steps by position in `plan`; empty for a level that only observes. */
  readonly stepsOfPlan: readonly (readonly Step[])[];
  pending: {
    readonly step: Step;
    readonly request: FenceRequest;
    readonly sentAtMs: MonotonicMs;
  } | null;
}

export interface WatchRound {
  readonly suspect: Suspect;
  /** True if this node must lose the race, and therefore needs answers before it may fence. */
  readonly yields: boolean;
  /** True if this node waits for the second round, and must know by then which devices are dead. */
  readonly isLate: boolean;
  /** The state at the end of the log. */
  readonly replica: Replica;
  readonly authority: Authority;
}

export class DeviceWatch {
  readonly #name: string;
  #watch: Watch | null = null;
  /** The times of each step's queries in the last minute. */
  readonly #askedAtMs = new Map<string, readonly MonotonicMs[]>();
  /**
   * For each step that has failed since the nodes last worked together: how long a fencing by the
   * peer may be stuck in such a step.
   */
  readonly #stuckMs = new Map<string, number>();
  #count = 0;
  #hasStalled = false;

  /** `name` must be unique to this policy-engine. */
  constructor(name: string) {
    this.#name = name;
  }

  /** True if every step of some level answered its last query. */
  get isAnswering(): boolean {
    return this.#answering !== undefined;
  }

  /** The error of a device, if every level has a step that failed its last query. */
  get failure(): string | null {
    const errors = (this.#watch?.levels ?? []).map(errorOf);
    return errors.includes(null) ? null : (errors[0] ?? null);
  }

  /** The levels of the plan, without those that failed their last query if any other is left. */
  get usableLevels(): readonly FenceLevel[] {
    const { plan, stepsOfPlan } = this.#watch!;
    if (this.failure !== null) return plan;
    return plan.filter((_, at) => errorOf(stepsOfPlan[at]!) === null);
  }

  /**
   * How the failures of devices may have held up the peer. If the answering level has never failed,
   * the peer is delayed only by the levels before it. Otherwise its attempt may fail altogether.
   */
  get setback(): Setback {
    const levels = this.#watch?.levels ?? [];
    const stuck = levels.map((level) =>
      Math.max(...level.map(({ key }) => this.#stuckMs.get(key) ?? 0)),
    );
    const at = levels.findIndex(isAnswering);
    const needsRetry = at === -1 ? stuck.some((ms) => ms > 0) : stuck[at]! > 0;
    const ahead = needsRetry ? stuck : stuck.slice(0, at);
    return { stuckMs: ahead.reduce((sum, ms) => sum + ms, 0), needsRetry };
  }

  /** The longest time that one query of each step of the answering level has taken. */
  get slowestRoundMs(): number {
    return (this.#answering ?? []).reduce((sum, { slowestMs }) => sum + slowestMs, 0);
  }

  /** True if every step of the first level has just reported "on". */
  reportsOn(nowMs: MonotonicMs): boolean {
    const level = this.#watch?.levels[0];
    const isOn = (step: Step): boolean =>
      step.answer?.isOn === true && !isOutdated(step, level!, nowMs);
    return level?.every(isOn) ?? false;
  }

  /** True if every step of some level has just answered. */
  isCurrent(nowMs: MonotonicMs): boolean {
    const level = this.#answering;
    return level?.every((step) => !isOutdated(step, level, nowMs)) ?? false;
  }

  /** Call in every step of a wait, first. A new silence or plan discards all earlier answers. */
  follow(
    { node, episode }: Pick<Suspect, "node" | "episode">,
    plan: readonly FenceLevel[],
    replica: Replica,
  ): void {
    const known = this.#watch?.episode === episode ? this.#watch.plan : null;
    if (known === plan) return;
    // The plan is computed again for every new log entry
    if (JSON.stringify(known) === JSON.stringify(plan)) return void (this.#watch!.plan = plan);
    const stepsOfPlan = plan.map((level) => deviceQueries(replica, node, level).map(newStep));
    const levels = stepsOfPlan.filter((steps) => steps.length > 0);
    this.#watch = { episode, plan, levels, stepsOfPlan, pending: null };
  }

  /**
   * Returns true, once, after an answer that took far longer than all earlier ones. The peer's
   * command may have been held up just as long, and is only now being executed.
   */
  takeStall(): boolean {
    const hasStalled = this.#hasStalled;
    this.#hasStalled = false;
    return hasStalled;
  }

  /** Discards all answers, also those that have yet to arrive. */
  stop(): void {
    this.#watch = null;
  }

  /** Call when the nodes work together again, so that the peer has no fencing in progress. */
  forgetFailures(): void {
    this.#stuckMs.clear();
  }

  /** Returns the query to send now, or null. Call after `follow`. */
  nextQuery(round: WatchRound, nowMs: MonotonicMs): FenceRequest | null {
    const watch = this.#watch!;
    if (watch.pending !== null) return null;
    const byDueTime = watch.levels.flat().toSorted((a, b) => a.dueAtMs - b.dueAtMs);
    const urgent = this.#urgent(round.suspect, nowMs);
    for (const step of [...urgent, ...byDueTime.filter(({ dueAtMs }) => dueAtMs <= nowMs)]) {
      const limitMs = this.#limitMs(step, round);
      const recent = (this.#askedAtMs.get(step.key) ?? []).filter((at) => nowMs - at <= MINUTE_MS);
      const isUrgent = urgent.includes(step) || step.queries === 0;
      const isAllowed = recent.length < PER_MINUTE_MAX[isUrgent ? "urgent" : "routine"];
      if (!isAllowed || limitMs < TIMEOUT_MS_MIN) continue;
      this.#askedAtMs.set(step.key, [...recent, nowMs]);
      const request = this.#request(step, round, { limitMs, nowMs });
      watch.pending = { step, request, sentAtMs: nowMs };
      return request;
    }
    return null;
  }

  /** If the reply shows that the peer is off, returns the silence and the reporting devices. */
  onReply(
    reply: FenceReply,
    nowMs: MonotonicMs,
  ): { readonly episode: number; readonly devices: string } | null {
    const watch = this.#watch;
    if (watch?.pending?.request.fenceId !== reply.fenceId) return null;
    const { step, request, sentAtMs } = watch.pending;
    watch.pending = null;
    step.dueAtMs = nowMs + REFUSED_PAUSE_MS;
    if (reply.outcome === "refused") return null;
    step.dueAtMs = nowMs + PAUSES_MS[Math.min(step.queries, PAUSES_MS.length - 1)]!;
    step.queries += 1;
    // A device with a changed host key has answered, and a fencing would log in to it
    if (reply.outcome !== "succeeded" && reply.hasChangedHostKey !== true) {
      const tookMs = Math.max(nowMs - sentAtMs, 1);
      // A command and its verification fail like two queries. A timeout shows no limit at all
      const stuckMs = tookMs < request.timeoutMs ? 2 * tookMs : step.fenceMs;
      this.#onFailure(step, reply.detail, Math.min(stuckMs, step.fenceMs));
      return null;
    }
    const offBy = reply.powered === false ? (reply.device ?? "its fence device") : null;
    const isOn = reply.powered === true;
    // The threshold doubles each time, so that an erratic device cannot delay the fencing forever
    this.#hasStalled ||= step.answer !== null && reply.elapsedMs > 2 * step.slowestMs + LEAD_MS;
    step.slowestMs = Math.max(step.slowestMs, reply.elapsedMs);
    // Use the gateway's measurement, because the reply may have waited while this process paused
    step.answer = { atMs: sentAtMs + reply.elapsedMs, tookMs: reply.elapsedMs, offBy, isOn };
    step.error = null;
    const reports = watch.levels.map((level) => level.map(({ answer }) => answer?.offBy ?? null));
    const off = reports.find((devices) => !devices.includes(null));
    return off === undefined ? null : { episode: watch.episode, devices: off.join(", ") };
  }

  get #answering(): readonly Step[] | undefined {
    return this.#watch?.levels.find(isAnswering);
  }

  #onFailure(step: Step, error: string, stuckMs: number): void {
    // The other devices may have become unreachable at the same time
    if (this.#answering?.includes(step) === true)
      for (const other of this.#watch!.levels.flat()) other.answer = null;
    step.answer = null;
    step.error = error;
    this.#stuckMs.set(step.key, Math.max(this.#stuckMs.get(step.key) ?? 0, stuckMs));
  }

  /** Returns the steps that must answer once more, because the fencing is about to begin. */
  #urgent({ leftMs }: Suspect, nowMs: MonotonicMs): readonly Step[] {
    const level = this.#answering ?? [];
    if (leftMs > LEAD_MS + roundMs(level)) return [];
    return level.filter((step) => isOutdated(step, level, nowMs + leftMs));
  }

  /** Returns how long a query may take without delaying the fencing. 0: do not ask. */
  #limitMs(step: Step, { suspect: { leftMs }, yields, isLate }: WatchRound): number {
    const showsPower = step.devices.some(canConfirm);
    if (step.action === "none") return 0;
    // A query that is cut short would only discard the previous answer
    if (!yields) return (showsPower || isLate) && leftMs > (step.answer?.tookMs ?? 0) ? leftMs : 0;
    const level = this.#answering;
    if (level === undefined || level.includes(step)) return Number.POSITIVE_INFINITY;
    // A dead device would block the queries of the level that answers
    return showsPower && step.error === null ? leftMs - LEAD_MS - roundMs(level) : 0;
  }

  #request(
    step: Step,
    { suspect, replica, authority, yields }: WatchRound,
    { limitMs, nowMs }: { readonly limitMs: number; readonly nowMs: MonotonicMs },
  ): FenceRequest {
    const hasFailed = yields && this.#stuckMs.has(step.key);
    const isMonitor =
      step.action === "monitor" || (step.action === "status or monitor" && hasFailed);
    const action = isMonitor ? "monitor" : "status";
    const target = isMonitor ? null : suspect.node;
    const devices = isMonitor ? step.devices : step.devices.filter(canBeChecked);
    // A device that keeps timing out may just be slow, and would get more time in a fencing
    const isSlow = step.queries >= SHORT_QUERIES && this.#stuckMs.get(step.key) === step.fenceMs;
    const deviceTimeoutMs = isSlow ? step.fenceMs : deviceQueryTimeoutMs(replica.cib);
    const { timeoutMs } = requestTimes(devices, { action, target, deviceTimeoutMs });
    this.#count += 1;
    return {
      authority,
      fenceId: `power/${this.#name}/${this.#count}/${Math.round(nowMs)}`,
      action,
      target,
      targetBootId: target === null ? null : (replica.nodes.get(target)?.bootId ?? null),
      devices,
      ...(limitMs < timeoutMs
        ? { timeoutMs: Math.floor(limitMs) }
        : { timeoutMs, deviceTimeoutMs }),
      isAdvisory: true,
    };
  }
}

function newStep(query: DeviceQuery): Step {
  const key = query.devices.map(({ id }) => id).join(" ");
  const unasked = { queries: 0, slowestMs: 0, answer: null, error: null };
  return { ...query, key, dueAtMs: Number.MIN_SAFE_INTEGER, ...unasked };
}

function isAnswering(level: readonly Step[]): boolean {
  return level.every(({ action, answer }) => action === "none" || answer !== null);
}

function errorOf(level: readonly Step[]): string | null {
  return level.find(({ error }) => error !== null)?.error ?? null;
}

/** The time that one query of each of the level's steps takes. */
function roundMs(level: readonly Step[]): number {
  return level.reduce((sum, { answer }) => sum + (answer?.tookMs ?? 0), 0);
}

function isOutdated({ answer }: Step, level: readonly Step[], atMs: MonotonicMs): boolean {
  return answer !== null && atMs - answer.atMs > 2 * LEAD_MS + roundMs(level);
}
