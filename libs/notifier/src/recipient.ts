/**
 * One recipient's way through the outbox: reads on while there is room, delivers one event at a
 * time in order, does what retry-policy.ts says about one that was not taken, and commits how far
 * it came. Recipients know nothing of each other, so that one that hangs holds up none.
 *
 * What comes later, as a summary, passes here: see holding.ts.
 *
 * Invariants: events are delivered in order, but for one that the recipient refuses while it takes
 * the next, and those that it has lost again; the cursor never passes an event that is wanted and
 * neither delivered nor given up; at most `queueMax` events are held.
 */
import type { ClusterEvent, MonotonicMs, WallMs } from "@quorate/core";
import {
  type Alarm,
  deadLetterAlarm,
  endedAlarm,
  failingAlarm,
  recoveredAlarm,
  repeatedAlarm,
} from "./alarm.ts";
import { type CommitEffect, Cursor } from "./cursor.ts";
import { GivenUp, type LetterEffect } from "./given-up.ts";
import { Holding } from "./holding.ts";
import { BEGINNING, type Position, comparePositions, positionOf } from "./position.ts";
import {
  type Failure,
  REFUSED_MAX,
  type RetryLimits,
  type Verdict,
  verdictOn,
} from "./retry-policy.ts";
import { type Route, isAddressed, isEndFor, toldTo, wants } from "./routing.ts";
import type { Silence } from "./silence.ts";
import type { DeliveryOutcome } from "./sink.ts";

export interface DeliveryLimits extends RetryLimits {
  /**
   * When an event waits for so long `notifier.delivery-failing` is raised; a wrong setting raises
   * it at once.
   */
  readonly failingAfterMs: number;
  /** Events held in memory per recipient. */
  readonly queueMax: number;
  /** Least time between two commits of a cursor. */
  readonly commitIntervalMs: number;
}

export type RecipientEffect =
  /**
   * Read the outbox on from the recipient's `position()`, live, until told otherwise; what is read
   * carries the id.
   */
  | { readonly kind: "follow"; readonly recipient: string; readonly followId: number }
  | { readonly kind: "unfollow"; readonly recipient: string }
  /** Answered by `answered` with the same id. */
  | {
      readonly kind: "deliver";
      readonly recipient: string;
      readonly deliveryId: number;
      readonly event: ClusterEvent;
      /** Everything up to here is settled. */
      readonly after: Position;
      /** See Delivery. */
      readonly next?: readonly ClusterEvent[];
    }
  | CommitEffect
  | LetterEffect
  | { readonly kind: "raiseAlarm"; readonly alarm: Alarm };

export interface RecipientStatus {
  readonly name: string;
  /** Everything up to here is settled or was not wanted. */
  readonly done: Position;
  readonly waiting: number;
  readonly deadLetters: number;
  readonly failures: number;
  /** Null when the last delivery worked. */
  readonly lastError: string | null;
}

/**
 * Of a copy, which knows itself where it ends: nothing comes twice, and each commit is work for all
 * nodes.
 */
const COPY_COMMIT_MS = 1_000;
/** Events that a copy may take at once. */
const TOGETHER_MAX = 64;
/**
 * A copy that has just got something gets what follows together: each time is work for all servers
 * that keep it. Nobody waits for news that are worth a warning.
 */
const COPY_PAUSE_MS = 250;
/** Alarms repeat it, and must be delivered themselves. */
const REASON_LENGTH_MAX = 512;

export class Recipient {
  #route: Route;
  readonly #limits: DeliveryLimits;
  readonly #nextId: () => number;
  readonly #cursor: Cursor;
  readonly #holding: Holding;
  readonly #givenUp = new GivenUp();
  /** It begins here. Events before are read only where some of them may still have to be told. */
  #first: Position;
  /** Last event seen in the outbox. */
  #read: Position;
  #done: Position;
  #queue: ClusterEvent[] = [];
  /** The reading of the outbox that counts; null while the queue is full. */
  #followId: number | null = null;
  #draining = false;
  /** It wants no more events: they pass. */
  #ended = false;
  #deliveryId: number | null = null;
  /** It has lost events up to here, and has taken none since it said so. */
  #lostUntil: Position | null = null;
  #isLossExpected = false;
  /** Another event is tried, to see whether it is only the head that is not taken. */
  #isOvertaking = false;
  /** Which one: its place in the queue. */
  #overtaker = 1;
  /** Of the event at the head. */
  #tries = 0;
  #overtaken = 0;
  /** Failures, and events refused and given up, since the last delivery that worked. */
  #failures = 0;
  #refused = 0;
  /** Begin of the first try after that. */
  #sinceMs: MonotonicMs = 0;
  #retryAtMs: MonotonicMs = 0;
  /** From then on a new event makes it try again at once. */
  #newsAtMs: MonotonicMs = 0;
  /** What waits is gathered until then. */
  #gathersUntilMs: MonotonicMs = 0;
  #alarmed = false;
  #lastError: string | null = null;
  #deadLetters = 0;

  constructor(options: {
    readonly route: Route;
    readonly limits: DeliveryLimits;
    readonly cursor: Position;
    readonly silences: readonly Silence[];
    readonly nextId: () => number;
  }) {
    const { route, limits, cursor: position, silences } = options;
    this.#route = route;
    this.#limits = limits;
    this.#nextId = options.nextId;
    const mayHold = route.hold !== undefined || (silences.length > 0 && route.isCopy !== true);
    this.#holding = new Holding(route, silences);
    this.#read = mayHold ? BEGINNING : position;
    this.#first = position;
    this.#done = position;
    const intervalMs = route.isCopy === true ? COPY_COMMIT_MS : limits.commitIntervalMs;
    this.#cursor = new Cursor({ name: route.name, position, intervalMs });
  }

  position(): Position {
    return this.#read;
  }

  /** Of the same name. What was read already is not asked for again. */
  useRoute(route: Route): void {
    this.#route = route;
    this.#holding.useRoute(route);
  }

  useSilences(silences: readonly Silence[]): void {
    this.#holding.useSilences(silences);
  }

  /** Everything up to here is settled or was not wanted. */
  get done(): Position {
    return this.#givenUp.settled(this.#done);
  }

  /**
   * Events of one reading come in outbox order without a gap, and may come again. What a reading
   * still brings after it was ended is ignored: taking it would leave out what was ignored between.
   */
  take(followId: number, event: ClusterEvent, wallMs: WallMs): void {
    if (followId !== this.#followId || comparePositions(positionOf(event), this.#read) <= 0) return;
    this.#read = positionOf(event);
    const isWanted = !this.#ended && this.#isForNow(event, wallMs);
    if (comparePositions(this.#read, this.#first) <= 0) return;
    if (isWanted) {
      this.#queue.push(event);
      this.#retryAtMs = Math.min(this.#retryAtMs, this.#newsAtMs);
      if (this.#gathersUntilMs > 0 && this.#isPressing()) this.#gathersUntilMs = 0;
    } else if (this.#queue.length === 0) this.#done = this.#read;
  }

  /** It asks for the event, and gets it now. */
  #isForNow(event: ClusterEvent, wallMs: WallMs): boolean {
    if (!wants(this.#route, event)) return false;
    if (event.type === "notifier.summary") this.#holding.told(event);
    if (isAddressed(event) || isEndFor(this.#route, event)) return true;
    return !this.#holding.holds(event, wallMs);
  }

  answered(
    deliveryId: number,
    outcome: DeliveryOutcome,
    nowMs: MonotonicMs,
  ): readonly RecipientEffect[] {
    const [event] = this.#queue;
    if (deliveryId !== this.#deliveryId || event === undefined) return [];
    this.#deliveryId = null;
    const hasOvertaken = this.#isOvertaking;
    this.#isOvertaking = false;
    if (outcome.kind === "behind") {
      this.#isLossExpected = outcome.isExpected === true;
      return this.#goBack(event, outcome.after, nowMs);
    }
    if (outcome.kind === "off") {
      this.#passHead();
      this.#failures = 0;
      this.#lastError = outcome.reason.slice(0, REASON_LENGTH_MAX);
      return [];
    }
    if (outcome.kind !== "delivered") {
      if (!hasOvertaken || outcome.kind === "gone") return this.#failed(event, outcome, nowMs);
      this.#overtaker += 1;
      return [];
    }
    const repeated = this.#tellRepeated(event);
    if (hasOvertaken) this.#passOvertaker(nowMs);
    else for (let count = outcome.more ?? 0; count >= 0; count -= 1) this.#passHead();
    const isGathering = this.#route.isCopy === true && !this.#isPressing();
    this.#gathersUntilMs = isGathering ? nowMs + COPY_PAUSE_MS : 0;
    return [...repeated, ...this.#recovered()];
  }

  /** Whether the log keeps an event that was given up. */
  recorded(letterId: number, ok: boolean, nowMs: MonotonicMs): void {
    this.#givenUp.recorded(letterId, ok, nowMs);
  }

  /** Others know that it gets nothing, from another instance. */
  noteAlarm(): void {
    this.#alarmed = true;
  }

  /** It took something else: it is tried again at once, also one that wanted no more events. */
  worked(): readonly RecipientEffect[] {
    this.#ended = false;
    this.#retryAtMs = 0;
    return this.#recovered();
  }

  committed(position: Position, ok: boolean, nowMs: MonotonicMs): void {
    this.#cursor.committed(position, ok, nowMs);
  }

  /**
   * From now on nothing is begun; what is under way may end, and how far it came is committed at
   * once.
   */
  drain(): void {
    this.#draining = true;
    this.#cursor.hurry();
  }

  /** What can be done now. */
  advance(nowMs: MonotonicMs, wallMs: WallMs): readonly RecipientEffect[] {
    const recipient = this.#route.name;
    const { queueMax } = this.#limits;
    const effects: RecipientEffect[] = [];
    if (this.#followId !== null && (this.#draining || this.#queue.length >= queueMax)) {
      this.#followId = null;
      effects.push({ kind: "unfollow", recipient });
    } else if (this.#followId === null && !this.#draining && this.#queue.length <= queueMax / 2) {
      this.#followId = this.#nextId();
      effects.push({ kind: "follow", recipient, followId: this.#followId });
    }
    const event = this.#queue[this.#isOvertaking ? this.#overtaker : 0];
    if (event !== undefined && this.#mayDeliver() && nowMs >= this.#dueAtMs()) {
      const deliveryId = this.#nextId();
      this.#deliveryId = deliveryId;
      if (this.#failures === 0) this.#sinceMs = nowMs;
      const told = toldTo(this.#route, event);
      const next = this.#nextTogether();
      effects.push({
        kind: "deliver",
        recipient,
        deliveryId,
        event: told,
        after: this.#done,
        ...(next.length === 0 ? {} : { next }),
      });
    }
    const summaries = this.#draining ? [] : this.#holding.due(wallMs).map(raise);
    effects.push(...this.#givenUp.advance(nowMs));
    const commits = this.#cursor.advance(this.done, nowMs);
    return [...effects, ...summaries, ...this.#missAnswer(nowMs), ...commits];
  }

  /** Others deliver from now on, maybe by other rules: what is held is told at once. */
  flush(wallMs: WallMs): readonly RecipientEffect[] {
    return this.#holding.flush(wallMs).map(raise);
  }

  /** `aheadMs`: of the wall clock. */
  nextWakeMs(aheadMs: number): MonotonicMs | null {
    const wakes = [this.#cursor.wakeMs(this.done), this.#givenUp.nextWakeMs()];
    const dueMs = this.#draining ? null : this.#holding.nextDueMs();
    if (dueMs !== null) wakes.push(dueMs - aheadMs);
    if (this.#queue.length > 0 && this.#mayDeliver()) wakes.push(this.#dueAtMs());
    if (this.#isUnanswered()) wakes.push(this.#sinceMs + this.#limits.failingAfterMs);
    const known = wakes.filter((wake) => wake !== null);
    return known.length === 0 ? null : Math.min(...known);
  }

  status(): RecipientStatus {
    return {
      name: this.#route.name,
      done: this.done,
      waiting: this.#queue.length,
      deadLetters: this.#deadLetters,
      failures: this.#failures,
      lastError: this.#lastError,
    };
  }

  #nextTogether(): readonly ClusterEvent[] {
    const isOne = this.#route.isCopy !== true || this.#isOvertaking || this.#lostUntil !== null;
    if (isOne) return [];
    const waiting = this.#queue.slice(1, TOGETHER_MAX);
    // What is brought again has another place
    const end = waiting.findIndex((event) => toldTo(this.#route, event) !== event);
    return end < 0 ? waiting : waiting.slice(0, end);
  }

  #mayDeliver(): boolean {
    return !this.#draining && this.#deliveryId === null && !this.#givenUp.isFull;
  }

  #dueAtMs(): MonotonicMs {
    return this.#isOvertaking ? 0 : Math.max(this.#retryAtMs, this.#gathersUntilMs);
  }

  /** What waits is too much, or too important, to wait longer. */
  #isPressing(): boolean {
    const isSerious = this.#queue.some(({ severity }) => severity !== "info");
    return isSerious || this.#queue.length >= TOGETHER_MAX;
  }

  /** Others need not wait until a try is over, which may take minutes. */
  #missAnswer(nowMs: MonotonicMs): readonly RecipientEffect[] {
    const [event] = this.#queue;
    const isLate = nowMs - this.#sinceMs >= this.#limits.failingAfterMs;
    if (event === undefined || !this.#isUnanswered() || !isLate) return [];
    this.#alarmed = true;
    const trouble = { event, failures: this.#failures, reason: "it has not answered yet" };
    return [{ kind: "raiseAlarm", alarm: failingAlarm(this.#route, trouble) }];
  }

  /** The first try since the last delivery that worked is under way, and nobody was told of it. */
  #isUnanswered(): boolean {
    return this.#deliveryId !== null && this.#failures === 0 && !this.#alarmed;
  }

  /**
   * The outbox is read again from there. One that says so twice, and takes nothing between, would
   * have it read for ever.
   */
  #goBack(event: ClusterEvent, place: Position, nowMs: MonotonicMs): readonly RecipientEffect[] {
    if (this.#lostUntil !== null || comparePositions(place, this.#done) >= 0) {
      const reason = "it lacks earlier events, and does not take them";
      return this.#failed(event, { kind: "failed", reason }, nowMs);
    }
    this.#lostUntil = this.#done;
    this.#queue = [];
    this.#first = place;
    this.#read = place;
    this.#done = place;
    this.#followId = null;
    this.#beginHead();
    return [];
  }

  /** Nothing is told where only events followed that are not for it. */
  #tellRepeated(event: ClusterEvent): readonly RecipientEffect[] {
    const lostUntil = this.#lostUntil;
    this.#lostUntil = null;
    if (lostUntil === null || comparePositions(positionOf(event), lostUntil) > 0) return [];
    return this.#isLossExpected ? [] : [raise(repeatedAlarm(this.#route, event))];
  }

  /** It took an event. */
  #recovered(): readonly RecipientEffect[] {
    const failures = this.#failures;
    const wasAlarmed = this.#alarmed;
    this.#failures = 0;
    this.#refused = 0;
    this.#lastError = null;
    this.#alarmed = false;
    return wasAlarmed ? [{ kind: "raiseAlarm", alarm: recoveredAlarm(this.#route, failures) }] : [];
  }

  #failed(event: ClusterEvent, failure: Failure, nowMs: MonotonicMs): readonly RecipientEffect[] {
    this.#lastError = failure.reason.slice(0, REASON_LENGTH_MAX);
    this.#tries += 1;
    this.#failures += 1;
    const soFar = { tries: this.#tries, overtaken: this.#overtaken, refused: this.#refused };
    const verdict = verdictOn(failure, soFar, this.#limits);
    const alarm = this.#alarmOf(event, failure, { verdict, nowMs });
    switch (verdict.kind) {
      case "again":
        this.#retryAtMs = nowMs + verdict.waitMs;
        this.#newsAtMs = nowMs + verdict.newsWaitMs;
        this.#isOvertaking = verdict.mayOvertake && this.#queue.length > 1;
        if (this.#overtaker >= this.#queue.length) this.#overtaker = 1;
        break;
      case "deadLetter":
        return [this.#giveUp(event, failure)];
      case "end":
        this.#ended = true;
        this.#alarmed = true;
        this.#queue = [];
        this.#done = this.#read;
        break;
    }
    return alarm === null ? [] : [{ kind: "raiseAlarm", alarm }];
  }

  #giveUp(event: ClusterEvent, { kind }: Failure): RecipientEffect {
    const trouble = { event, failures: this.#failures, reason: this.#lastError ?? "" };
    const alarm = deadLetterAlarm(this.#route, trouble);
    const about = { recipient: this.#route.name, letterId: this.#nextId() };
    const effect = this.#givenUp.add({ kind: "keepLetter", ...about, alarm }, this.#done);
    this.#deadLetters += 1;
    if (kind === "refused") this.#refused += 1;
    this.#passHead();
    return effect;
  }

  #alarmOf(
    event: ClusterEvent,
    failure: Failure,
    { verdict, nowMs }: { readonly verdict: Verdict; readonly nowMs: MonotonicMs },
  ): Alarm | null {
    const trouble = { event, failures: this.#failures, reason: this.#lastError ?? "" };
    switch (verdict.kind) {
      case "again":
        if (this.#alarmed || !this.#isFailing(failure, nowMs + verdict.waitMs)) return null;
        this.#alarmed = true;
        return failingAlarm(this.#route, trouble);
      case "deadLetter":
        return null;
      case "end":
        return endedAlarm(this.#route, trouble);
    }
  }

  /** Others than the event at the head are not delivered either, as far as it is known. */
  #isFailing({ kind }: Failure, nextTryAtMs: MonotonicMs): boolean {
    if (this.#overtaken > 0) return false;
    if (kind === "refused") return this.#refused >= REFUSED_MAX;
    const waitsMs = nextTryAtMs - this.#sinceMs;
    return kind === "misconfigured" || waitsMs >= this.#limits.failingAfterMs;
  }

  #passHead(): void {
    const event = this.#queue.shift();
    if (event !== undefined) this.#done = this.#queue.length === 0 ? this.#read : positionOf(event);
    this.#beginHead();
  }

  /** Nothing is known of the event at the head. */
  #beginHead(): void {
    this.#tries = 0;
    this.#overtaken = 0;
    this.#overtaker = 1;
    this.#retryAtMs = 0;
    this.#newsAtMs = 0;
  }

  /** The head is tried again soon, which shows whether it is to blame. */
  #passOvertaker(nowMs: MonotonicMs): void {
    this.#queue.splice(this.#overtaker, 1);
    this.#overtaken += 1;
    this.#retryAtMs = nowMs + this.#limits.retryMs.first;
    this.#newsAtMs = nowMs;
  }
}

function raise(alarm: Alarm): RecipientEffect {
  return { kind: "raiseAlarm", alarm };
}
