/**
 * The fencing-gateway's core. It refuses power commands from an outdated DC (decision "Authority"),
 * deduplicates requests using its ledger of past commands, and schedules concurrent attempts. The
 * caller passes in one input at a time and performs the effects in order; a `persist` must be
 * durable before the next effect.
 *
 * Invariants:
 * - No power is switched for a DC whose authority (term and view) is older than the stored one.
 * - Each target has one attempt at a time, in arrival order. An `off` ends an earlier power-on.
 * - A power command reaches a device only after its ledger entry is durable.
 * - Every request is answered once per token.
 * - `succeeded` is reported only if a device confirmed it.
 */
import { type Authority, type MonotonicMs, type NodeName, compareAuthority } from "@quorate/core";
import {
  ABORT_WAIT_MS,
  GAVE_WAY,
  givesWay,
  restoresPower,
  blocksPowerCommand,
  isProbe,
  probeReply,
} from "./preempt-power-status-queries.ts";
import {
  type Attempt,
  attemptWakeMs,
  beginAttempt,
  finishRun,
  resumeAttempt,
  startRun,
  withdrawAttempt,
} from "./attempt.ts";
import { DeviceSlots } from "./device-concurrency-limit.ts";
import type { DeviceResult, DeviceRun } from "./device-adapter-interface.ts";
import { requestTimes } from "./device-action-timeouts.ts";
import {
  type LedgerEntry,
  type StoredFencing,
  expiredEntries,
  interrupted,
} from "./power-command-ledger.ts";
import { needsPowerOn, wantedPower, withSingleOn } from "./power-command.ts";
import { UnconfirmedOns } from "./stale-off.ts";
import type { FenceReply, FenceRequest } from "../types.ts";

/** Identifies a requester that is waiting for a reply. The gateway loop assigns the token. */
export type ReplyToken = number;

export type FencingInput =
  /** The first input. Marks attempts that the previous process left unfinished as `unknown`. */
  | { readonly kind: "start" }
  /**
   * A fence request. `chance` is a random number in [0, 1), drawn for each request, that sets the
   * random part of `pcmk_delay_max`.
   */
  | {
      readonly kind: "request";
      readonly token: ReplyToken;
      readonly request: FenceRequest;
      readonly chance: number;
    }
  | { readonly kind: "deviceResult"; readonly runId: number; readonly result: DeviceResult }
  /** Time has passed; see `nextWakeMs`. */
  | { readonly kind: "tick" };

/**
 * Changes to write in one transaction. If `authority` (the DC's term and view) is null, the stored
 * one stays unchanged.
 */
export interface PersistEffect {
  readonly kind: "persist";
  readonly authority: Authority | null;
  readonly put: readonly LedgerEntry[];
  /** Fence ids of the ledger entries to delete. */
  readonly remove: readonly string[];
}

export type FencingEffect =
  | PersistEffect
  /**
   * Runs one action on a device. The caller then passes in a `deviceResult` with the same `runId`.
   */
  | { readonly kind: "runDevice"; readonly runId: number; readonly run: DeviceRun }
  /** Ends a run early; its `deviceResult` follows as usual. */
  | { readonly kind: "abortDevice"; readonly runId: number }
  | { readonly kind: "reply"; readonly token: ReplyToken; readonly reply: FenceReply }
  /** Reports the result of the power-on after a reboot, for logging. */
  | { readonly kind: "poweredOn"; readonly reply: FenceReply; readonly target: NodeName };

export interface FencingCore {
  step(input: FencingInput, nowMs: MonotonicMs): readonly FencingEffect[];
  /** Returns when the next `tick` is due, or null if no timer is pending. */
  nextWakeMs(): MonotonicMs | null;
  /** Returns the ledger entries, oldest first. */
  ledger(): readonly LedgerEntry[];
}

/** Maximum number of queued and running requests. Further requests are refused. */
const JOBS_MAX = 64;
/**
 * Maximum number of requesters waiting for the same reply. Above this limit, the requester that has
 * waited longest is dropped and gets no reply.
 */
const TOKENS_MAX = 16;
/**
 * Maximum number of identical requests from later DCs that can share the result of one fencing job.
 * Any further request runs as a separate job.
 */
const MERGED_MAX = 16;
/** Timeout of the power-on after a reboot, if neither the device nor the request sets one. */
const POWER_ON_MS = 30_000;

interface MergedRequest {
  readonly fenceId: string;
  readonly tokens: readonly ReplyToken[];
}

interface Job {
  readonly request: FenceRequest;
  readonly receivedMs: MonotonicMs;
  readonly chance: number;
  tokens: readonly ReplyToken[];
  /** Identical requests from later DCs, which get this job's result too. */
  merged: readonly MergedRequest[];
  /** Null while the job is queued behind an earlier job for the same target. */
  attempt: Attempt | null;
  runId: number | null;
  /** The latest device run. */
  run?: DeviceRun;
  /** If this job is the power-on after a reboot, the fence id of that reboot. Otherwise null. */
  readonly rebootId: string | null;
}

export function createFencingCore(options: {
  readonly node: NodeName;
  readonly stored: StoredFencing;
}): FencingCore {
  const core = new Core(options.node, options.stored);
  return {
    step: (input, nowMs) => core.step(input, nowMs),
    nextWakeMs: () => core.nextWakeMs(),
    ledger: () => core.ledger(),
  };
}

class Core {
  readonly #node: NodeName;
  readonly #ledger: Map<string, LedgerEntry>;
  readonly #slots = new DeviceSlots();
  readonly #unconfirmedOns = new UnconfirmedOns();
  #authority: Authority | null;
  #sequence: number;
  #lastRun = 0;
  /**
   * Device runs that were aborted but have not ended yet. Maps each run id to the time at which the
   * run's device counts as free.
   */
  readonly #aborted = new Map<number, MonotonicMs>();
  /** The queued and running jobs, in order of arrival. */
  #jobs: Job[] = [];
  #effects: FencingEffect[] = [];

  constructor(node: NodeName, stored: StoredFencing) {
    this.#node = node;
    this.#authority = stored.authority;
    this.#ledger = new Map(stored.ledger.map((entry) => [entry.fenceId, entry]));
    this.#sequence = Math.max(0, ...stored.ledger.map((entry) => entry.sequence));
  }

  step(input: FencingInput, nowMs: MonotonicMs): readonly FencingEffect[] {
    this.#effects = [];
    switch (input.kind) {
      case "start":
        this.#closeInterrupted();
        break;
      case "request":
        this.#receive(input, nowMs);
        break;
      case "deviceResult":
        this.#finishRun(input.runId, input.result, nowMs);
        break;
      case "tick":
        break;
    }
    this.#advance(nowMs);
    return this.#effects;
  }

  nextWakeMs(): MonotonicMs | null {
    const wakes = this.#jobs.map((job) =>
      job.attempt === null ? job.receivedMs + job.request.timeoutMs : attemptWakeMs(job.attempt),
    );
    const known = [...wakes.filter((wake) => wake !== null), ...this.#aborted.values()];
    return known.length === 0 ? null : Math.min(...known);
  }

  ledger(): readonly LedgerEntry[] {
    return [...this.#ledger.values()].sort((a, b) => a.sequence - b.sequence);
  }

  #closeInterrupted(): void {
    const closed = this.ledger()
      .filter((entry) => entry.reply === null)
      .map(interrupted);
    if (closed.length > 0) this.#record(closed);
  }

  #receive(
    input: { token: ReplyToken; request: FenceRequest; chance: number },
    nowMs: MonotonicMs,
  ): void {
    const { token, request } = input;
    if (request.isCancellation === true) {
      this.#cancel(request, nowMs);
      return this.#reply([token], probeReply(request));
    }
    if (request.isWithdrawal === true) {
      this.#withdraw(request, nowMs);
      return this.#reply([token], probeReply(request));
    }
    if (isProbe(request)) {
      this.#preempt((job) => givesWay(job.request), nowMs);
      return this.#reply([token], probeReply(request));
    }
    const known = this.#ledger.get(request.fenceId)?.reply ?? null;
    if (known !== null) return this.#reply([token], known);
    const running = this.#jobs.find(
      (job) => job.request.fenceId === request.fenceId && job.rebootId === null,
    );
    if (running !== undefined) {
      running.tokens = [...running.tokens, token].slice(-TOKENS_MAX);
      return;
    }
    if (this.#joinMerged(request, token)) return;
    const refusal = this.#refusal(request);
    if (refusal !== null) return this.#reply([token], refuse(request, refusal));
    if (
      isPower(request) &&
      (this.#authority === null || compareAuthority(request.authority, this.#authority) > 0)
    ) {
      this.#authority = request.authority;
      this.#persist({ authority: request.authority, put: [], remove: [] });
    }
    if (this.#deduplicate(request, token)) return;
    this.#jobs.push({
      request,
      receivedMs: nowMs,
      chance: input.chance,
      tokens: [token],
      merged: [],
      attempt: null,
      runId: null,
      rebootId: null,
    });
  }

  /**
   * Handles a retry of a request that was merged into another DC's job: the requester is added to
   * those waiting for that job's reply. Returns false if the request is not such a retry.
   */
  #joinMerged({ fenceId }: FenceRequest, token: ReplyToken): boolean {
    const job = this.#jobs.find(({ merged }) => merged.some((other) => other.fenceId === fenceId));
    if (job === undefined) return false;
    job.merged = job.merged.map((other) =>
      other.fenceId === fenceId
        ? { fenceId, tokens: [...other.tokens, token].slice(-TOKENS_MAX) }
        : other,
    );
    return true;
  }

  /**
   * Handles a new DC that repeats a fencing ordered by the previous DC. The fencing must not run
   * twice, because a second power-off could hit the node after it has rebooted. Returns true if the
   * request was merged into a running job or answered from the ledger.
   */
  #deduplicate(request: FenceRequest, token: ReplyToken): boolean {
    const { fenceId, isUnshared } = request;
    if (isUnshared === true) return false;
    const job = this.#jobs.find(
      (one) =>
        one.attempt !== null && one.rebootId === null && isRepeatByLaterDc(one.request, request),
    );
    if (job !== undefined && job.merged.length < MERGED_MAX) {
      job.merged = [...job.merged, { fenceId, tokens: [token] }];
      this.#record([this.#entryOf(request, null)]);
      return true;
    }
    const past = this.ledger().findLast((entry) => isRebooted(entry, request));
    if (past === undefined || past.reply === null) return false;
    const reply: FenceReply = { ...past.reply, fenceId };
    this.#record([this.#entryOf(request, reply)]);
    this.#reply([token], reply);
    return true;
  }

  #entryOf(request: FenceRequest, reply: FenceReply | null): LedgerEntry {
    const { fenceId, authority, action, target, targetBootId } = request;
    this.#sequence += 1;
    const devices = request.devices.map((device) => device.id);
    const order = { fenceId, sequence: this.#sequence, authority, action, target: target! };
    const sharing = request.isUnshared === true ? { isUnshared: request.isUnshared } : {};
    return { ...order, ...sharing, targetBootId, devices, reply, powerOn: null };
  }

  #refusal(request: FenceRequest): string | null {
    if (this.#isStale(request))
      return `authority ${name(request.authority)} is older than ${name(this.#authority)}`;
    if (request.target === null && (isPower(request) || request.action === "status"))
      return `${request.action} needs a target`;
    if (this.#jobs.length >= JOBS_MAX) return `too many requests in progress (limit ${JOBS_MAX})`;
    return null;
  }

  /**
   * True for a power command from a DC with an outdated term or view. Queries are never stale: a
   * recurring monitor must not fail just because the DC has changed.
   */
  #isStale(request: FenceRequest): boolean {
    return (
      isPower(request) &&
      this.#authority !== null &&
      compareAuthority(request.authority, this.#authority) < 0
    );
  }

  #finishRun(runId: number, result: DeviceResult, nowMs: MonotonicMs): void {
    if (this.#aborted.delete(runId)) return this.#slots.release(runId);
    const job = this.#jobs.find((one) => one.runId === runId);
    // A run that timed out no longer belongs to a job, and no longer counts against its device's
    // concurrency limit.
    if (job === undefined || job.attempt === null) return;
    this.#slots.release(runId);
    this.#forgetRun(job, result, nowMs);
    job.attempt = finishRun(job.attempt, result, nowMs);
  }

  #forgetRun(job: Job, result: DeviceResult | null, nowMs: MonotonicMs): void {
    this.#unconfirmedOns.onRunEnded({ run: job.run!, request: job.request }, result, nowMs);
    job.runId = null;
  }

  /**
   * Starts queued jobs whose target is free, completes finished jobs, and starts runs on free
   * devices.
   */
  #advance(nowMs: MonotonicMs): void {
    for (const [runId, freeAtMs] of this.#aborted) {
      if (nowMs >= freeAtMs && this.#aborted.delete(runId)) this.#slots.release(runId);
    }
    this.#makeWayForPower(nowMs);
    for (let job = this.#nextEnded(nowMs); job !== null; job = this.#nextEnded(nowMs)) {
      this.#end(job, nowMs);
      this.#makeWayForPower(nowMs);
    }
    for (const job of this.#jobs) this.#startRun(job, nowMs);
  }

  /**
   * Aborts the advisory requests that would delay a power command, and each power-on that an `off`
   * is waiting for. A check that has not started yet and concerns a different node is not aborted;
   * `#startRun` makes it wait instead.
   */
  #makeWayForPower(nowMs: MonotonicMs): void {
    const isInTheWay = ({ request, runId }: Job): boolean =>
      this.#jobs.some(
        ({ request: other }) =>
          blocksPowerCommand(request, other) &&
          (runId !== null || isPower(request) || request.target === other.target),
      );
    const isOverruled = ({ request }: Job, at: number): boolean =>
      restoresPower(request) &&
      this.#jobs
        .slice(at + 1)
        .some(
          ({ request: other }) =>
            other.target === request.target &&
            wantedPower(other.action) === false &&
            !this.#isStale(other),
        );
    this.#preempt((job, at) => isInTheWay(job) || isOverruled(job, at), nowMs);
  }

  #preempt(mustEnd: (job: Job, at: number) => boolean, nowMs: MonotonicMs): void {
    for (const job of this.#jobs.filter(mustEnd)) {
      const what = isPower(job.request) ? "power-on" : "power check";
      this.#abort(job, `the ${what} ${GAVE_WAY}`, nowMs);
    }
  }

  /**
   * Ends every attempt to switch off or to reboot the given boot. An administrator has confirmed
   * that the machine is off, and may be repairing or starting it.
   */
  #cancel({ target, targetBootId }: FenceRequest, nowMs: MonotonicMs): void {
    const ending = this.#jobs.filter(
      ({ request }) =>
        (wantedPower(request.action) === false || restoresPower(request)) &&
        request.target === target &&
        request.targetBootId === targetBootId,
    );
    for (const job of ending) this.#abort(job, "cancelled", nowMs);
  }

  /** Keeps the attempts to fence a boot that has ended from switching off the next one. */
  #withdraw({ target, targetBootId }: FenceRequest, nowMs: MonotonicMs): void {
    const needless = this.#jobs.filter(
      ({ request }) =>
        wantedPower(request.action) === false &&
        request.target === target &&
        request.targetBootId === targetBootId,
    );
    for (const job of needless) {
      if (job.attempt === null) this.#abort(job, "the target rebooted before the attempt", nowMs);
      else job.attempt = withdrawAttempt(job.attempt, nowMs);
    }
  }

  #abort(job: Job, detail: string, nowMs: MonotonicMs): void {
    this.#jobs = this.#jobs.filter((one) => one !== job);
    const outcome = isPower(job.request) ? "unknown" : "refused";
    const reply: FenceReply = { ...refuse(job.request, detail), outcome };
    if (job.runId !== null) {
      this.#abortRun(job.runId, nowMs);
      this.#forgetRun(job, null, nowMs);
    }
    if (job.rebootId === null) this.#answer(job, reply);
    else this.#endPowerOn(job, job.rebootId, reply);
  }

  #abortRun(runId: number, nowMs: MonotonicMs): void {
    this.#slots.markAborted(runId);
    this.#aborted.set(runId, nowMs + ABORT_WAIT_MS);
    this.#effects.push({ kind: "abortDevice", runId });
  }

  /** Advances the jobs in order and returns the first one that has ended, or null. */
  #nextEnded(nowMs: MonotonicMs): Job | null {
    const busy = new Set<NodeName>();
    for (const job of this.#jobs) {
      const { target } = job.request;
      const taken = target !== null && busy.has(target);
      if (target !== null) busy.add(target);
      const over = job.attempt === null && nowMs >= job.receivedMs + job.request.timeoutMs;
      if (job.attempt === null && (!taken || over)) {
        // Complete the power-on half of a reboot even if the DC that ordered the reboot is outdated
        // by now. Otherwise a membership change could leave the node powered off.
        if (!over && job.rebootId === null && this.#isStale(job.request)) return job;
        this.#begin(job, nowMs);
      }
      if (job.attempt === null) continue;
      job.attempt = resumeAttempt(job.attempt, nowMs);
      if (job.runId !== null && job.attempt.phase.kind !== "running") {
        // Abort an optional status check that timed out: it may still occupy the device's only
        // login session, and nothing else would abort it.
        if (givesWay(job.request)) this.#abortRun(job.runId, nowMs);
        else this.#slots.release(job.runId);
        this.#forgetRun(job, null, nowMs);
      }
      if (job.attempt.phase.kind === "ended") return job;
    }
    return null;
  }

  #begin(job: Job, nowMs: MonotonicMs): void {
    const { request, rebootId, receivedMs, chance } = job;
    const informed = this.#unconfirmedOns.addTo(request, receivedMs);
    job.attempt = beginAttempt(informed, { receivedMs, nowMs, chance });
    if (rebootId !== null || request.target === null || !isPower(request)) return;
    this.#record([this.#entryOf(request, null)]);
  }

  #end(job: Job, nowMs: MonotonicMs): void {
    this.#jobs = this.#jobs.filter((one) => one !== job);
    // The job never started, because a request with a newer term or view arrived while it was
    // queued.
    if (job.attempt === null)
      return this.#reply(
        job.tokens,
        refuse(
          job.request,
          `authority ${name(job.request.authority)} is older than ${name(this.#authority)}`,
        ),
      );
    if (job.attempt.phase.kind !== "ended") return;
    if (job.rebootId !== null) return this.#endPowerOn(job, job.rebootId, job.attempt.phase.reply);
    const reply = this.#distrustSelfFencing(job.request, job.attempt.phase.reply);
    this.#answer(job, reply);
    if (job.request.action === "reboot" && reply.outcome === "succeeded")
      this.#followWithPowerOn(job.request, reply, nowMs);
  }

  /** Records the result in the ledger, and replies to all requesters that wait for the job. */
  #answer(job: Job, reply: FenceReply): void {
    const answers = [{ fenceId: job.request.fenceId, tokens: job.tokens }, ...job.merged];
    const entries = answers.flatMap(({ fenceId }) => this.#ledger.get(fenceId) ?? []);
    if (entries.length > 0)
      this.#record(entries.map((one) => ({ ...one, reply: { ...reply, fenceId: one.fenceId } })));
    for (const { fenceId, tokens } of answers) this.#reply(tokens, { ...reply, fenceId });
  }

  /**
   * Downgrades success to `unknown` if this gateway's own node was the target. The node is
   * evidently still running, so the device may have powered off another machine.
   */
  #distrustSelfFencing(request: FenceRequest, reply: FenceReply): FenceReply {
    if (
      request.target !== this.#node ||
      wantedPower(request.action) !== false ||
      reply.outcome !== "succeeded"
    )
      return reply;
    return {
      ...reply,
      outcome: "unknown",
      detail: `this node is the target and is still running | ${reply.detail}`,
    };
  }

  /** Queues the power-on after a reboot, ahead of all other jobs for the same target. */
  #followWithPowerOn(request: FenceRequest, reply: FenceReply, nowMs: MonotonicMs): void {
    const device = request.devices.find((one) => one.id === reply.device);
    if (device === undefined || !needsPowerOn(device)) return;
    const { deviceTimeoutMs = POWER_ON_MS } = request;
    const asked = { action: "on", target: request.target, deviceTimeoutMs } as const;
    const follow: FenceRequest = {
      ...request,
      action: "on",
      devices: [withSingleOn(device)],
      ...requestTimes([device], asked),
    };
    this.#jobs = [
      {
        request: follow,
        receivedMs: nowMs,
        chance: 0,
        tokens: [],
        merged: [],
        attempt: null,
        runId: null,
        rebootId: request.fenceId,
      },
      ...this.#jobs,
    ];
  }

  #endPowerOn(job: Job, fenceId: string, reply: FenceReply): void {
    const entry = this.#ledger.get(fenceId);
    const powerOn = reply.outcome === "refused" ? "failed" : reply.outcome;
    if (entry !== undefined) this.#record([{ ...entry, powerOn }]);
    if (job.request.target !== null)
      this.#effects.push({ kind: "poweredOn", reply, target: job.request.target });
  }

  #startRun(job: Job, nowMs: MonotonicMs): void {
    if (job.attempt === null || job.attempt.phase.kind !== "ready") return;
    if (this.#jobs.some(({ request }) => blocksPowerCommand(job.request, request))) return;
    const started = startRun(job.attempt, nowMs);
    const urgency = isPower(job.request) ? "power" : "question";
    if (
      started === null ||
      !this.#slots.take({ runId: this.#lastRun + 1, device: started.run.device, urgency })
    )
      return;
    this.#lastRun += 1;
    job.attempt = started.attempt;
    job.runId = this.#lastRun;
    job.run = started.run;
    this.#effects.push({ kind: "runDevice", runId: this.#lastRun, run: started.run });
  }

  #record(entries: readonly LedgerEntry[]): void {
    for (const entry of entries) this.#ledger.set(entry.fenceId, entry);
    const expired = expiredEntries(this.#ledger.values());
    for (const entry of expired) this.#ledger.delete(entry.fenceId);
    this.#persist({ authority: null, put: entries, remove: expired.map((entry) => entry.fenceId) });
  }

  /**
   * Emits a persist effect, merged into the previous effect if that is also a persist, to save an
   * fsync.
   */
  #persist(change: Omit<PersistEffect, "kind">): void {
    const last = this.#effects.at(-1);
    if (last?.kind !== "persist") return void this.#effects.push({ kind: "persist", ...change });
    const put = [
      ...last.put.filter((entry) => !change.put.some((newer) => newer.fenceId === entry.fenceId)),
      ...change.put,
    ];
    const joined: PersistEffect = {
      kind: "persist",
      authority: change.authority ?? last.authority,
      put,
      remove: [...last.remove, ...change.remove],
    };
    this.#effects = [...this.#effects.slice(0, -1), joined];
  }

  #reply(tokens: readonly ReplyToken[], reply: FenceReply): void {
    for (const token of tokens) this.#effects.push({ kind: "reply", token, reply });
  }
}

/**
 * True if `other` comes from a later DC and has the same power action, target, boot id and devices
 * as `one`.
 */
function isRepeatByLaterDc(one: FenceRequest, other: FenceRequest): boolean {
  const devices = ({ devices: all }: FenceRequest): string => all.map(({ id }) => id).join(" ");
  return (
    isPower(one) &&
    one.isUnshared !== true &&
    one.authority.term < other.authority.term &&
    one.action === other.action &&
    one.target === other.target &&
    one.targetBootId !== null &&
    one.targetBootId === other.targetBootId &&
    devices(one) === devices(other)
  );
}

/**
 * True if the ledger entry shows that the target's boot `targetBootId` was already ended by a
 * reboot, so the target may be starting up now. An entry for a plain power-off never counts: that
 * command may have cut only one of two power supplies, and that supply may be on again.
 */
function isRebooted(
  entry: LedgerEntry,
  { action, target, targetBootId, devices }: FenceRequest,
): boolean {
  const { reply } = entry;
  return (
    action === "reboot" &&
    entry.action === "reboot" &&
    entry.isUnshared !== true &&
    reply?.outcome === "succeeded" &&
    entry.target === target &&
    targetBootId !== null &&
    entry.targetBootId === targetBootId &&
    devices.some(({ id }) => id === reply.device)
  );
}

function isPower(request: FenceRequest): boolean {
  return wantedPower(request.action) !== null;
}

function refuse(request: FenceRequest, detail: string): FenceReply {
  return {
    fenceId: request.fenceId,
    outcome: "refused",
    device: null,
    detail,
    powered: null,
    targets: [],
    elapsedMs: 0,
  };
}

function name(authority: Authority | null): string {
  return authority === null ? "none" : `${authority.term}.${authority.view}`;
}
