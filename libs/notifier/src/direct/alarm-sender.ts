/**
 * Sends a node's direct alarms to its recipients, without the log and its cursors. There is no
 * queue: each recipient is sent the alarms that are due now and that it has not accepted yet, and
 * one more event when the outage has ended. Source: ADR 0035.
 */
import {
  CANNOT_COMMIT,
  type ClusterEvent,
  type DirectAlarm,
  EVENT_SEVERITIES,
  type Log,
  type MonotonicMs,
  type NodeName,
  type Timers,
  type WallMs,
  eventId,
} from "@quorate/core";
import { quietUntil } from "../quiet-hours.ts";
import { type Route, wants } from "../routing.ts";
import { type Silence, silenceOf } from "../silence.ts";
import type { Delivery, DeliveryOutcome } from "../sink.ts";

export interface AlarmSenderPorts {
  readonly timers: Timers;
  readonly log: Log;
  readonly routes: () => readonly Route[];
  readonly silences: () => readonly Silence[];
  /** Must call `onOutcome` exactly once, within a time limit. */
  readonly deliver: (
    recipient: string,
    delivery: Delivery,
    onOutcome: (outcome: DeliveryOutcome) => void,
  ) => void;
}

interface Raised {
  readonly event: ClusterEvent;
  readonly atMs: MonotonicMs;
  readonly reminderMs: number;
}

interface Progress {
  /** The alarms that need not be sent again. */
  readonly done: WeakSet<ClusterEvent>;
  /** When the most recent alarms were accepted. */
  sentAtMs: readonly MonotonicMs[];
  /** True if an alarm may have arrived since the last end that was accepted. */
  isOpen: boolean;
  isBusy: boolean;
  failures: number;
  retryAtMs: MonotonicMs;
}

/** Each recipient gets at most this many alarms from one node in each period. */
const RATE = { alarms: 12, periodMs: 600_000 };
/** An alarm that is still due is repeated after this time. */
const REMINDER_MS = 1_800_000;
/**
 * The alarm that opens the alert is repeated sooner, at doubling intervals, because a committed
 * event about an earlier recovery may be delivered late, and close the alert.
 */
const FIRST_REMINDER_MS = 120_000;
const RETRY_MS = { first: 1_000, max: 30_000 };
/** The end of an outage is abandoned after this time. Committed events close the alert as well. */
const END_MS_MAX = 3_600_000;

export class AlarmSender {
  readonly #node: NodeName;
  readonly #ports: AlarmSenderPorts;
  /** Makes the event ids of this process unique. */
  readonly #source: string;
  /** The events of this outage, kept so that an alarm that comes and goes is sent only once. */
  readonly #raised = new Map<string, Raised>();
  readonly #progress = new Map<string, Progress>();
  #due: readonly ClusterEvent[] = [];
  #first: { readonly message: string; readonly atMs: WallMs } | null = null;
  /** True until the first end, which also closes an alert that a previous process has left open. */
  #isNew = true;
  #end: { readonly event: ClusterEvent; readonly atMs: MonotonicMs } | null = null;
  #count = 0;

  constructor(node: NodeName, ports: AlarmSenderPorts) {
    this.#node = node;
    this.#ports = ports;
    this.#source = `${node}-${Math.round(ports.timers.wallMs()).toString(36)}`;
  }

  /** Call regularly with the alarms that are due, or with null if there is no outage. */
  update(alarms: readonly DirectAlarm[] | null): void {
    if (alarms === null) this.#endOutage();
    this.#due = (alarms ?? []).map((alarm) => this.#raise(alarm));
    if (this.#due.length === 0 && this.#end === null) return;
    for (const route of this.#ports.routes()) if (route.isCopy !== true) this.#send(route);
  }

  #raise({ remedy, ...alarm }: DirectAlarm): ClusterEvent {
    const { timers, log } = this.#ports;
    const key = [alarm.type, alarm.node, alarm.resource, alarm.data["cause"]].join("\n");
    const known = this.#raised.get(key);
    if (known !== undefined && timers.nowMs() - known.atMs < known.reminderMs) return known.event;
    const firstMs = alarm.type === "cluster.problem" ? FIRST_REMINDER_MS : REMINDER_MS;
    const reminderMs = known === undefined ? firstMs : Math.min(2 * known.reminderMs, REMINDER_MS);
    // The message of a failed fencing ends with its remedy
    const advice = alarm.type === "fencing.failed" ? "" : `. ${remedy}`;
    const message = `As seen by ${this.#node}: ${alarm.message}${advice}`;
    const event = this.#event({ ...alarm, message, data: { ...alarm.data, remedy } });
    log.error({ type: event.type, event: eventId(event) }, message);
    this.#raised.set(key, { event, atMs: timers.nowMs(), reminderMs });
    this.#first ??= { message: alarm.message, atMs: event.atMs };
    this.#end = null;
    return event;
  }

  #endOutage(): void {
    const { timers } = this.#ports;
    if (this.#end !== null && timers.nowMs() - this.#end.atMs > END_MS_MAX) this.#end = null;
    const first = this.#first;
    if (first === null && !this.#isNew) return;
    this.#isNew = false;
    const lastedMs = first === null ? 0 : Math.max(0, Math.round(timers.wallMs() - first.atMs));
    const state = `${this.#node} has quorum and a DC`;
    const event = this.#event({
      type: "cluster.problem-ended",
      severity: "info",
      node: this.#node,
      resource: null,
      message:
        first === null
          ? state
          : `Resolved ${Math.round(lastedMs / 1_000)} s after the alarm: ${state} again. ` +
            `The problem was: ${first.message}`,
      data: { problem: CANNOT_COMMIT, lastedMs: String(lastedMs) },
    });
    this.#end = { event, atMs: timers.nowMs() };
    this.#first = null;
    this.#raised.clear();
  }

  /** No log entry has the index 0, so the id differs from that of every committed event. */
  #event(content: Omit<DirectAlarm, "remedy">): ClusterEvent {
    this.#count += 1;
    const id = { index: 0, ordinal: this.#count, founding: this.#source };
    const data = { ...content.data, seenBy: this.#node };
    return { ...content, ...id, atMs: this.#ports.timers.wallMs(), data };
  }

  #send(route: Route): void {
    const { timers, deliver } = this.#ports;
    const progress = this.#progressOf(route);
    if (progress.isBusy || timers.nowMs() < progress.retryAtMs) return;
    const event = this.#next(route, progress);
    if (event === null) return;
    progress.isBusy = true;
    progress.isOpen = true;
    deliver(route.name, { event, id: eventId(event) }, (outcome) => {
      progress.isBusy = false;
      this.#onOutcome(route, event, outcome);
      this.#send(route);
    });
  }

  #next(route: Route, { done, sentAtMs, isOpen }: Progress): ClusterEvent | null {
    if (this.#end !== null) return isOpen ? this.#end.event : null;
    const nowMs = this.#ports.timers.nowMs();
    if (sentAtMs.filter((atMs) => nowMs - atMs < RATE.periodMs).length >= RATE.alarms) return null;
    const isDue = (event: ClusterEvent): boolean =>
      !done.has(event) && wants(route, event) && !this.#isHeld(route, event);
    return this.#due.find(isDue) ?? null;
  }

  /** A silence or quiet hours hold an alarm back. It is sent afterwards if it is still due. */
  #isHeld(route: Route, event: ClusterEvent): boolean {
    const atMs = this.#ports.timers.wallMs();
    if (silenceOf(this.#ports.silences(), route, { ...event, atMs }) !== null) return true;
    const { quiet, localTime, quietBelow = "critical" } = route.hold ?? {};
    if (quiet === undefined || localTime === undefined) return false;
    const isUrgent =
      EVENT_SEVERITIES.indexOf(event.severity) >= EVENT_SEVERITIES.indexOf(quietBelow);
    return !isUrgent && quietUntil(quiet, localTime, atMs) !== null;
  }

  #onOutcome(route: Route, event: ClusterEvent, outcome: DeliveryOutcome): void {
    const { timers, log } = this.#ports;
    const progress = this.#progressOf(route);
    const fields = { sink: route.name, event: eventId(event), type: event.type };
    if (outcome.kind === "failed" || outcome.kind === "misconfigured") {
      const askedMs = outcome.kind === "failed" ? (outcome.retryAfterMs ?? 0) : 0;
      const pauseMs = Math.min(RETRY_MS.first * 2 ** progress.failures, RETRY_MS.max);
      progress.failures += 1;
      progress.retryAtMs = timers.nowMs() + Math.max(pauseMs, Math.min(askedMs, RATE.periodMs));
      return log.warn({ ...fields, reason: outcome.reason }, "direct alarm not delivered");
    }
    log.info({ ...fields, outcome: outcome.kind }, "direct alarm sent");
    progress.failures = 0;
    progress.done.add(event);
    if (event.type === "cluster.problem-ended") progress.isOpen = false;
    else progress.sentAtMs = [...progress.sentAtMs, timers.nowMs()].slice(-RATE.alarms);
  }

  #progressOf({ name: recipient, wantsEnds = false }: Route): Progress {
    const progress = this.#progress.get(recipient) ?? {
      done: new WeakSet(),
      sentAtMs: [],
      isOpen: wantsEnds,
      isBusy: false,
      failures: 0,
      retryAtMs: Number.NEGATIVE_INFINITY,
    };
    this.#progress.set(recipient, progress);
    return progress;
  }
}
