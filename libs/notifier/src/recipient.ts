/**
 * Delivery state for one recipient: reads the outbox into a bounded queue, delivers one event at a
 * time, handles failures according to retry-policy.ts, and commits the recipient's cursor.
 * Recipients are independent, so a hung recipient delays no other. Events that are held back for a
 * summary never enter the queue (see held-events.ts).
 *
 * Invariants:
 * - Events are delivered in the order of delivery-queue.ts, except when a later event is tried
 *   ahead of a rejected event, or when lost events are resent.
 * - The cursor passes an event only once the event is delivered, dead-lettered, held back for a
 *   summary or filtered out. So it stays behind an event that has overtaken others, and a notifier
 *   that takes over sends that event again.
 * - At most `queueMax` events are queued, or `lookAheadMax` if warnings overtake.
 */
import type { ClusterEvent, MonotonicMs, SinkReach, WallMs } from "@quorate/core";
import {
  type Alarm,
  deadLetterAlarm,
  endedAlarm,
  failingAlarm,
  recoveredAlarm,
  repeatedAlarm,
} from "./delivery-problem-events.ts";
import { type CommitEffect, Cursor } from "./cursor.ts";
import { DeliveryQueue, type Message, type Queued } from "./delivery-queue.ts";
import { EventBursts } from "./event-bursts.ts";
import { listOf } from "./event-list.ts";
import { PendingDeadLetters, type LetterEffect } from "./pending-dead-letters.ts";
import { HeldEvents } from "./held-events.ts";
import { BEGINNING, type Position, comparePositions, positionOf } from "./outbox-position.ts";
import { RepeatedFailures, isFailureSummary } from "./repeated-failures.ts";
import {
  type Failure,
  REFUSED_MAX,
  type RetryLimits,
  type Verdict,
  verdictOn,
} from "./retry-policy.ts";
import { type Route, isAddressed, isEndFor, eventToDeliver, wants } from "./routing.ts";
import type { Silence } from "./silence.ts";
import type { DeliveryOutcome } from "./sink.ts";
import { Reach } from "./sink-reach.ts";

export interface DeliveryLimits extends RetryLimits {
  /**
   * `notifier.delivery-failing` is raised when an event has waited this long, or at once for a
   * misconfiguration.
   */
  readonly failingAfterMs: number;
  /** Maximum number of queued events per recipient. */
  readonly queueMax: number;
  /** Replaces `queueMax` if warnings overtake, because they must be read behind any backlog. */
  readonly lookAheadMax: number;
  /** Minimum time between two commits of a cursor. */
  readonly commitIntervalMs: number;
}

export type RecipientEffect =
  /**
   * Subscribes to the outbox from the recipient's `position()`. Each event read carries `followId`.
   */
  | { readonly kind: "follow"; readonly recipient: string; readonly followId: number }
  | { readonly kind: "unfollow"; readonly recipient: string }
  /** Delivers an event. The caller then passes in `answered` with the same id. */
  | {
      readonly kind: "deliver";
      readonly recipient: string;
      readonly deliveryId: number;
      readonly event: ClusterEvent;
      /**
       * Every event up to this outbox position has been delivered, dead-lettered or filtered out.
       */
      readonly after: Position;
      /**
       * The events queued behind this event. Set only for the event archive, which accepts batches.
       */
      readonly next?: readonly ClusterEvent[];
    }
  | CommitEffect
  | LetterEffect
  | { readonly kind: "raiseAlarm"; readonly alarm: Alarm };

export interface RecipientStatus {
  readonly name: string;
  /** Every event up to this outbox position has been delivered, dead-lettered or filtered out. */
  readonly done: Position;
  readonly waiting: number;
  readonly deadLetters: number;
  readonly failures: number;
  /** The reason why the last delivery failed, or null if it succeeded. */
  readonly lastError: string | null;
}

/**
 * Cursor commit interval for the event archive. It can be long, because the archive detects
 * duplicates itself, and every commit costs work on all nodes.
 */
const COPY_COMMIT_MS = 1_000;
/** Maximum number of events in one delivery to the event archive. */
const BATCH_MAX = 64;
/**
 * After a delivery to the event archive, info events are batched for this long, because every write
 * causes work on all nats-servers that hold the archive. More severe events are sent at once.
 */
const COPY_PAUSE_MS = 250;
/**
 * Maximum length of a failure reason. The notifier's own events about delivery failures quote the
 * reason, and must stay small enough to deliver.
 */
const REASON_LENGTH_MAX = 512;

interface Attempt {
  readonly deliveryId: number;
  readonly message: Message;
  readonly startedMs: MonotonicMs;
}

export interface Moment {
  readonly nowMs: MonotonicMs;
  readonly wallMs: WallMs;
}

export class Recipient {
  #route: Route;
  readonly #limits: DeliveryLimits;
  readonly #nextId: () => number;
  readonly #cursor: Cursor;
  readonly #heldEvents: HeldEvents;
  readonly #repeatedFailures: RepeatedFailures;
  readonly #bursts = new EventBursts();
  readonly #reach = new Reach();
  readonly #pendingDeadLetters = new PendingDeadLetters();
  readonly #startMs: WallMs;
  /**
   * Delivery starts after this outbox position. Earlier events are read only to find those that are
   * still waiting for a summary.
   */
  #first: Position;
  /** Last event seen in the outbox. */
  #read: Position;
  #queue = new DeliveryQueue();
  /** The message that is being delivered, or that has failed. */
  #head: Message | null = null;
  /** Id of the current outbox subscription, or null while reading is paused. */
  #followId: number | null = null;
  #draining = false;
  /** True if the recipient has unsubscribed. Its events are then skipped. */
  #ended = false;
  /** The delivery in progress. */
  #attempt: Attempt | null = null;
  /**
   * If the recipient reported that it lost events, the outbox position up to which they must be
   * resent. Otherwise null. The next delivery resets this field.
   */
  #lostUntil: Position | null = null;
  #isLossExpected = false;
  /**
   * True while a later event is being delivered ahead of the failing first event, to find out
   * whether the recipient rejects only the first event.
   */
  #isOvertaking = false;
  /** Which of the other queued events to try while the first event keeps failing. */
  #overtaker = 0;
  /** Delivery attempts for the event at the head of the queue. */
  #tries = 0;
  #overtaken = 0;
  /**
   * `#failures` counts the failed delivery attempts since the last successful delivery. `#refused`
   * counts the events that were refused and dead-lettered in the same period.
   */
  #failures = 0;
  #refused = 0;
  /** When the first attempt after the last successful delivery started. */
  #sinceMs: MonotonicMs = 0;
  #retryAtMs: MonotonicMs = 0;
  /** From this time on, a new event triggers an immediate retry. */
  #retryOnNewEventAtMs: MonotonicMs = 0;
  /** Queued events are batched until this time. */
  #gathersUntilMs: MonotonicMs = 0;
  #alarmed = false;
  #lastError: string | null = null;
  #deadLetters = 0;

  constructor(options: {
    readonly route: Route;
    readonly limits: DeliveryLimits;
    readonly cursor: Position;
    readonly isNew: boolean;
    readonly silences: readonly Silence[];
    readonly nextId: () => number;
    readonly wallMs: WallMs;
  }) {
    const { route, limits, cursor: position, silences } = options;
    this.#route = route;
    this.#limits = limits;
    this.#nextId = options.nextId;
    this.#startMs = options.wallMs;
    const isSilenced = silences.length > 0 && route.isCopy !== true;
    const mayHold = route.hold !== undefined || route.isPerson === true || isSilenced;
    this.#heldEvents = new HeldEvents(route, silences);
    this.#repeatedFailures = new RepeatedFailures(options.isNew ? position : BEGINNING);
    this.#read = mayHold ? BEGINNING : position;
    this.#first = position;
    const intervalMs = route.isCopy === true ? COPY_COMMIT_MS : limits.commitIntervalMs;
    this.#cursor = new Cursor({ name: route.name, position, intervalMs });
  }

  position(): Position {
    return this.#read;
  }

  /**
   * Replaces the recipient's filters and settings; the name must stay the same. Events already read
   * are not filtered again.
   */
  useRoute(route: Route): void {
    this.#route = route;
    this.#heldEvents.useRoute(route);
  }

  useSilences(silences: readonly Silence[]): void {
    this.#heldEvents.useSilences(silences);
  }

  /** Every event up to this outbox position has been delivered, dead-lettered or filtered out. */
  get done(): Position {
    return this.#pendingDeadLetters.settled(this.#done);
  }

  get #done(): Position {
    return this.#queue.oldest?.after ?? this.#readOrFirst;
  }

  get #readOrFirst(): Position {
    return comparePositions(this.#read, this.#first) > 0 ? this.#read : this.#first;
  }

  /** Returns this recipient's copy of the event, if it has queued an unchanged one. */
  copyOf(event: ClusterEvent): ClusterEvent | undefined {
    const queued = this.#queue.find(event);
    return queued?.message === event.message ? queued : undefined;
  }

  /**
   * Processes an event from the outbox. A subscription yields events in order without gaps, but may
   * repeat them. A late event from a closed subscription is ignored, because accepting it could
   * move the read position past earlier events that were never queued.
   */
  take(followId: number, event: ClusterEvent, now: Moment & { readonly isMixed: boolean }): void {
    if (followId !== this.#followId || comparePositions(positionOf(event), this.#read) <= 0) return;
    const after = this.#readOrFirst;
    this.#read = positionOf(event);
    const told = this.#ended ? null : this.#filtered(event, now);
    if (told === null || comparePositions(this.#read, this.#first) <= 0) return;
    const listAtMs = this.#route.isPerson === true ? this.#bursts.add(told, now.nowMs) : null;
    this.#queue.push({ event: told, after, listAtMs });
    this.#retryAtMs = Math.min(this.#retryAtMs, this.#retryOnNewEventAtMs);
    if (this.#gathersUntilMs > 0 && this.#isUrgent()) this.#gathersUntilMs = 0;
  }

  /** Returns the event to queue, or null if it is filtered out or held back for a summary. */
  #filtered(
    event: ClusterEvent,
    { wallMs, isMixed }: Moment & { readonly isMixed: boolean },
  ): ClusterEvent | null {
    const isForNow = this.#isForNow(event, wallMs);
    const { isPerson, hold } = this.#route;
    // A recipient's own rule for repeats replaces the default one
    if (isPerson !== true || hold?.repeats !== undefined) return isForNow ? event : null;
    if (!isForNow) {
      this.#repeatedFailures.observe(event, wallMs);
      return null;
    }
    const told = this.#repeatedFailures.filter(event, wallMs, !isMixed);
    // Unlike other summaries, that of a failure may fall into quiet hours or a silence
    const isHeld = told !== null && isFailureSummary(told) && this.#heldEvents.holds(told, wallMs);
    return isHeld ? null : told;
  }

  /** True if the event matches the recipient's filters, and no rule or silence holds it back. */
  #isForNow(event: ClusterEvent, wallMs: WallMs): boolean {
    if (!wants(this.#route, event)) return false;
    if (event.type === "notifier.summary") this.#heldEvents.onSummary(event);
    if (isAddressed(event) || isEndFor(this.#route, event)) return true;
    return !this.#heldEvents.holds(event, wallMs);
  }

  answered(
    deliveryId: number,
    outcome: DeliveryOutcome,
    nowMs: MonotonicMs,
  ): readonly RecipientEffect[] {
    const [attempt, head] = [this.#attempt, this.#head];
    if (deliveryId !== attempt?.deliveryId || head === null) return [];
    this.#attempt = null;
    this.#reach.tried(outcome, attempt.startedMs);
    const [{ event }] = head;
    const hasOvertaken = attempt.message !== head;
    this.#isOvertaking = false;
    if (outcome.kind === "behind") {
      this.#isLossExpected = outcome.isExpected === true;
      return this.#rewind(head, outcome.after, nowMs);
    }
    if (outcome.kind === "off") {
      this.#pass(head);
      this.#failures = 0;
      this.#lastError = outcome.reason.slice(0, REASON_LENGTH_MAX);
      return [];
    }
    if (outcome.kind !== "delivered") {
      if (!hasOvertaken || outcome.kind === "gone") return this.#failed(head, outcome, nowMs);
      this.#overtaker += 1;
      return [];
    }
    const repeated = this.#reportResend(event);
    if (hasOvertaken) this.#passOvertaker(attempt.message, nowMs);
    else this.#pass([...head, ...this.#behind(head).take(outcome.more ?? 0)]);
    const isGathering = this.#route.isCopy === true && !this.#isUrgent();
    this.#gathersUntilMs = isGathering ? nowMs + COPY_PAUSE_MS : 0;
    return [...repeated, ...this.#recovered()];
  }

  /** Handles the result of a heartbeat, whose sender raises the alarms itself. */
  pinged(outcome: DeliveryOutcome, startedMs: MonotonicMs, isFailing: boolean): void {
    this.#reach.tried(outcome, startedMs);
    this.#alarmed = isFailing;
  }

  reach(nowMs: MonotonicMs): SinkReach {
    // The archive is no recipient of alerts
    const isFailing = this.#alarmed && this.#route.isCopy !== true;
    return {
      ...this.#reach.report(this.#route, nowMs),
      failing: isFailing ? [this.#route.name] : [],
    };
  }

  /** Handles the result of writing a dead letter to the log. */
  recorded(letterId: number, ok: boolean, nowMs: MonotonicMs): void {
    this.#pendingDeadLetters.recorded(letterId, ok, nowMs);
  }

  /** Records that another notifier has already reported this recipient as failing. */
  noteAlarm(): void {
    this.#alarmed = true;
  }

  /**
   * Handles a successful test notification. Queued events are then retried at once, even if the
   * recipient had unsubscribed.
   */
  worked(): readonly RecipientEffect[] {
    this.#ended = false;
    this.#retryAtMs = 0;
    return this.#recovered();
  }

  committed(position: Position, ok: boolean, nowMs: MonotonicMs): void {
    this.#cursor.committed(position, ok, nowMs);
  }

  /**
   * Stops starting deliveries. A delivery in progress may finish, and the cursor is committed at
   * once.
   */
  drain(): void {
    this.#draining = true;
    this.#cursor.hurry();
  }

  /** Returns the effects that are due now. */
  advance(nowMs: MonotonicMs, wallMs: WallMs): readonly RecipientEffect[] {
    const recipient = this.#route.name;
    const queueMax = this.#limits[this.#route.overtakes === true ? "lookAheadMax" : "queueMax"];
    const effects: RecipientEffect[] = [];
    if (this.#followId !== null && (this.#draining || this.#queue.length >= queueMax)) {
      this.#followId = null;
      effects.push({ kind: "unfollow", recipient });
    } else if (this.#followId === null && !this.#draining && this.#queue.length <= queueMax / 2) {
      this.#followId = this.#nextId();
      effects.push({ kind: "follow", recipient, followId: this.#followId });
    }
    if (nowMs >= (this.#dueAtMs() ?? Number.POSITIVE_INFINITY)) effects.push(...this.#send(nowMs));
    const summaries = this.#draining ? [] : this.#summaries(wallMs).map(raise);
    effects.push(...this.#pendingDeadLetters.advance(nowMs));
    const commits = this.#cursor.advance(this.done, nowMs);
    return [...effects, ...summaries, ...this.#alarmIfSlow(nowMs), ...commits];
  }

  /**
   * Publishes the summaries of all held events now, because the next notifier may have different
   * rules.
   */
  flush(wallMs: WallMs): readonly RecipientEffect[] {
    return this.#heldEvents.flush(wallMs).map(raise);
  }

  /**
   * Returns the monotonic time at which `advance` must next be called, or null if no timer is
   * pending. `aheadMs` is wall-clock time minus monotonic time.
   */
  nextWakeMs(aheadMs: number): MonotonicMs | null {
    const wakes = [this.#cursor.wakeMs(this.done), this.#pendingDeadLetters.nextWakeMs()];
    const held = this.#draining ? [] : [this.#heldEvents, this.#repeatedFailures];
    for (const dueMs of held.map((events) => events.nextDueMs()))
      if (dueMs !== null) wakes.push(dueMs - aheadMs);
    wakes.push(this.#dueAtMs());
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

  #summaries(wallMs: WallMs): readonly Alarm[] {
    const repeated = this.#repeatedFailures.due(this.#route, wallMs, this.#startMs);
    return [...this.#heldEvents.due(wallMs), ...repeated];
  }

  #send(nowMs: MonotonicMs): readonly RecipientEffect[] {
    const message = this.#overtakingMessage() ?? this.#chooseHead(nowMs);
    if (message === null) return [];
    const deliveryId = this.#nextId();
    this.#attempt = { deliveryId, message, startedMs: nowMs };
    if (this.#failures === 0) this.#sinceMs = nowMs;
    const [first, ...rest] = message;
    const events = [first.event, ...rest.map(({ event }) => event)] as const;
    const event = eventToDeliver(this.#route, listOf(this.#route, events));
    const next = this.#restOfBatch(message);
    const about = { recipient: this.#route.name, deliveryId, event, after: this.#done };
    return [{ kind: "deliver", ...about, ...(next.length === 0 ? {} : { next }) }];
  }

  /** Chooses anew for each attempt, so that a warning also overtakes an event that has failed. */
  #chooseHead(nowMs: MonotonicMs): Message | null {
    const message = this.#queue.next(nowMs, { overtakes: this.#route.overtakes === true });
    if (message?.[0] !== this.#head?.[0]) this.#beginHead();
    this.#head = message;
    return message;
  }

  #overtakingMessage(): Message | null {
    if (!this.#isOvertaking || this.#head === null) return null;
    const { value } = this.#behind(this.#head).drop(this.#overtaker).next();
    return value === undefined ? null : [value];
  }

  /** Returns the other queued events, in order. */
  #behind(message: Message): IteratorObject<Queued, undefined> {
    return this.#queue.values().filter((queued) => !message.includes(queued));
  }

  #restOfBatch(message: Message): readonly ClusterEvent[] {
    const isOne = this.#route.isCopy !== true || this.#isOvertaking || this.#lostUntil !== null;
    if (isOne) return [];
    const waiting = [...this.#behind(message).take(BATCH_MAX - 1)].map(({ event }) => event);
    // A request to redeliver an old event ends the batch, because the old event is out of order
    // with the rest.
    const end = waiting.findIndex((event) => eventToDeliver(this.#route, event) !== event);
    return end < 0 ? waiting : waiting.slice(0, end);
  }

  /** Returns when the next delivery may start, or null if none can. */
  #dueAtMs(): MonotonicMs | null {
    if (this.#draining || this.#attempt !== null || this.#pendingDeadLetters.isFull) return null;
    const { dueAtMs } = this.#queue;
    if (dueAtMs === null) return null;
    if (this.#isOvertaking) return 0;
    return Math.max(dueAtMs, this.#retryAtMs, this.#gathersUntilMs);
  }

  /** True if the queue holds a full batch or an event above info severity. */
  #isUrgent(): boolean {
    return this.#queue.hasSerious || this.#queue.length >= BATCH_MAX;
  }

  /**
   * Raises `notifier.delivery-failing` while a delivery attempt is still hanging, because the
   * attempt may take minutes to time out.
   */
  #alarmIfSlow(nowMs: MonotonicMs): readonly RecipientEffect[] {
    const event = this.#head?.[0].event;
    const isLate = nowMs - this.#sinceMs >= this.#limits.failingAfterMs;
    if (event === undefined || !this.#isUnanswered() || !isLate) return [];
    this.#alarmed = true;
    const details = { event, failures: this.#failures, reason: "no response yet" };
    return [{ kind: "raiseAlarm", alarm: failingAlarm(this.#route, details) }];
  }

  /**
   * True if a delivery is in progress, no delivery has failed since the last success, and the
   * recipient has not been reported as failing.
   */
  #isUnanswered(): boolean {
    return this.#attempt !== null && this.#failures === 0 && !this.#alarmed;
  }

  /**
   * Moves the read position back to resend the events that the recipient lost. If the recipient
   * reports a loss twice with no successful delivery in between, the second report counts as a
   * failure, to avoid an endless loop.
   */
  #rewind(head: Message, position: Position, nowMs: MonotonicMs): readonly RecipientEffect[] {
    if (this.#lostUntil !== null || comparePositions(position, this.#done) >= 0) {
      const reason = "the recipient is missing earlier events and does not accept them";
      return this.#failed(head, { kind: "failed", reason }, nowMs);
    }
    this.#lostUntil = this.#done;
    this.#queue = new DeliveryQueue();
    this.#first = position;
    this.#read = position;
    this.#followId = null;
    this.#beginHead();
    return [];
  }

  /**
   * Raises an event to report that lost events are being resent, unless none of the lost events
   * matches the recipient's filters.
   */
  #reportResend(event: ClusterEvent): readonly RecipientEffect[] {
    const lostUntil = this.#lostUntil;
    this.#lostUntil = null;
    if (lostUntil === null || comparePositions(positionOf(event), lostUntil) > 0) return [];
    return this.#isLossExpected ? [] : [raise(repeatedAlarm(this.#route, event))];
  }

  /** Resets the failure state after a successful delivery. */
  #recovered(): readonly RecipientEffect[] {
    const failures = this.#failures;
    const wasAlarmed = this.#alarmed;
    this.#failures = 0;
    this.#refused = 0;
    this.#lastError = null;
    this.#alarmed = false;
    return wasAlarmed ? [{ kind: "raiseAlarm", alarm: recoveredAlarm(this.#route, failures) }] : [];
  }

  #failed(head: Message, failure: Failure, nowMs: MonotonicMs): readonly RecipientEffect[] {
    const [{ event }] = head;
    this.#lastError = failure.reason.slice(0, REASON_LENGTH_MAX);
    this.#tries += 1;
    this.#failures += 1;
    const soFar = { tries: this.#tries, overtaken: this.#overtaken, refused: this.#refused };
    const verdict = verdictOn(failure, soFar, this.#limits);
    const alarm = this.#alarmOf(event, failure, { verdict, nowMs });
    switch (verdict.kind) {
      case "again":
        this.#retryAtMs = nowMs + verdict.waitMs;
        this.#retryOnNewEventAtMs = nowMs + verdict.waitOnNewEventMs;
        this.#isOvertaking = verdict.mayOvertake && this.#queue.length > head.length;
        if (this.#overtaker >= this.#queue.length - head.length) this.#overtaker = 0;
        break;
      case "deadLetter":
        if (head.length === 1) return [this.#giveUp(head, failure)];
        // A dead letter holds one event, and the recipient may object only to the list's size
        this.#queue.split(head);
        this.#beginHead();
        break;
      case "end":
        this.#ended = true;
        this.#alarmed = true;
        this.#queue = new DeliveryQueue();
        break;
    }
    return alarm === null ? [] : [{ kind: "raiseAlarm", alarm }];
  }

  #giveUp(head: Message, { kind }: Failure): RecipientEffect {
    const [{ event }] = head;
    const details = { event, failures: this.#failures, reason: this.#lastError ?? "" };
    const alarm = deadLetterAlarm(this.#route, details);
    const about = { recipient: this.#route.name, letterId: this.#nextId() };
    const effect = this.#pendingDeadLetters.add(
      { kind: "keepLetter", ...about, alarm },
      this.#done,
    );
    this.#deadLetters += 1;
    if (kind === "refused") this.#refused += 1;
    this.#pass(head);
    return effect;
  }

  #alarmOf(
    event: ClusterEvent,
    failure: Failure,
    { verdict, nowMs }: { readonly verdict: Verdict; readonly nowMs: MonotonicMs },
  ): Alarm | null {
    const details = { event, failures: this.#failures, reason: this.#lastError ?? "" };
    switch (verdict.kind) {
      case "again":
        if (this.#alarmed || !this.#isFailing(failure, nowMs + verdict.waitMs)) return null;
        this.#alarmed = true;
        return failingAlarm(this.#route, details);
      case "deadLetter":
        return null;
      case "end":
        return endedAlarm(this.#route, details);
    }
  }

  /**
   * True if the recipient as a whole appears to be failing, rather than rejecting only the head
   * event.
   */
  #isFailing({ kind }: Failure, nextTryAtMs: MonotonicMs): boolean {
    if (this.#overtaken > 0) return false;
    if (kind === "refused") return this.#refused >= REFUSED_MAX;
    const waitsMs = nextTryAtMs - this.#sinceMs;
    return kind === "misconfigured" || waitsMs >= this.#limits.failingAfterMs;
  }

  #pass(events: readonly Queued[]): void {
    this.#queue.remove(events);
    this.#beginHead();
  }

  /** Resets the retry state for a new event at the head of the queue. */
  #beginHead(): void {
    this.#head = null;
    this.#tries = 0;
    this.#overtaken = 0;
    this.#overtaker = 0;
    this.#retryAtMs = 0;
    this.#retryOnNewEventAtMs = 0;
  }

  /**
   * Called after a later event was delivered ahead of the failing first event. Removes the
   * delivered event from the queue and schedules an early retry of the first event.
   */
  #passOvertaker(message: Message, nowMs: MonotonicMs): void {
    this.#queue.remove(message);
    this.#overtaken += 1;
    this.#retryAtMs = nowMs + this.#limits.retryMs.first;
    this.#retryOnNewEventAtMs = nowMs;
  }
}

function raise(alarm: Alarm): RecipientEffect {
  return { kind: "raiseAlarm", alarm };
}
