/**
 * Handles test notifications. Each test is attempted once, ahead of the recipient's queue, and its
 * outcome is published as an event.
 */
import { type ClusterEvent, eventId, reasonOf } from "@quorate/core";
import type { Alarm, DeliveryOutcome } from "@quorate/notifier";
import type { Clock, Logger } from "@quorate/runtime";
import type { OutboxClient } from "./cluster/outbox-client.ts";
import { deliverTo } from "./recipients/deliver-to.ts";
import type { Recipient } from "./recipients/recipient.ts";

export interface NotificationTesterOptions {
  /** Returns the current recipients. */
  readonly recipients: () => readonly Recipient[];
  /** Called when a recipient accepts a test, so that its queued events can be retried. */
  readonly onDelivered: (recipient: string) => void;
  readonly outbox: Pick<OutboxClient, "raise">;
  readonly node: string;
  readonly clock: Clock;
  readonly log: Logger;
}

/**
 * Time limit for a test notification. The limit is shorter than the one minute for which the
 * requester waits for the outcome.
 */
const ANSWER_MS = 50_000;
const REASON_LENGTH_MAX = 512;
const OUTCOMES_MAX = 100;

export class NotificationTester {
  readonly #parts: NotificationTesterOptions;
  /** Outcomes of tests that went through the normal queue, by event id. */
  readonly #outcomes = new Map<string, DeliveryOutcome>();
  #waiting: Waiting[] = [];

  constructor(parts: NotificationTesterOptions) {
    this.#parts = parts;
  }

  /** Delivers a test notification and publishes its outcome. Never rejects. */
  async take(test: ClusterEvent): Promise<void> {
    const { recipients, onDelivered, outbox, node, clock, log } = this.#parts;
    const { recipient: name = "" } = test.data;
    const recipient = recipients().find(({ route }) => route.name === name);
    const beganMs = clock.nowMs();
    const outcome = await this.#outcomeOf(recipient, test);
    const elapsedMs = Math.round(clock.nowMs() - beganMs);
    if (outcome.kind === "delivered") onDelivered(name);
    const sink = recipient?.route.sink ?? name;
    const alarm = endedAlarm(test, { sink, outcome, elapsedMs });
    log.info(alarm.data, alarm.message);
    try {
      await outbox.raise(alarm, node);
    } catch (error) {
      log.error(
        { reason: reasonOf(error) },
        "could not publish the outcome of a test notification",
      );
    }
  }

  /**
   * Called after each normal delivery attempt. If an event fails while a test notification is
   * queued behind it, the test fails too.
   */
  tried(recipient: string, event: ClusterEvent, outcome: DeliveryOutcome): void {
    const isTest = event.type === "notifier.test" && event.data["recipient"] === recipient;
    if (!isTest && outcome.kind === "delivered") return;
    const id = eventId(event);
    const waiting = this.#waiting.filter((one) => one.recipient === recipient);
    for (const one of waiting) if (one.id === id || !isTest) one.end(outcome);
    if (!isTest) return;
    this.#outcomes.set(id, outcome);
    const [oldest] = this.#outcomes.keys();
    if (this.#outcomes.size > OUTCOMES_MAX && oldest !== undefined) this.#outcomes.delete(oldest);
  }

  async #outcomeOf(recipient: Recipient | undefined, test: ClusterEvent): Promise<DeliveryOutcome> {
    const { node } = this.#parts;
    if (recipient === undefined) {
      const reason =
        `the active notifier on ${node} has no such recipient; ` +
        "check that notifier.sinks is the same on all nodes";
      return { kind: "misconfigured", reason };
    }
    let timer: NodeJS.Timeout | undefined;
    const late = new Promise<DeliveryOutcome>((resolve) => {
      const reason = `no answer within ${ANSWER_MS / 1_000} s`;
      timer = setTimeout(() => resolve({ kind: "failed", reason }), ANSWER_MS);
    });
    try {
      const delivery = { event: test, id: eventId(test) };
      const isCopy = recipient.route.isCopy === true;
      const outcome = isCopy
        ? this.#inOrder(recipient.route.name, delivery.id)
        : deliverTo(recipient.sink, delivery);
      return await Promise.race([outcome, late]);
    } catch (error) {
      return { kind: "failed", reason: reasonOf(error) };
    } finally {
      clearTimeout(timer);
      // the test has ended
      this.#waiting = this.#waiting.filter(({ id }) => id !== eventId(test));
    }
  }

  /**
   * Waits for the test notification to pass through the normal queue, because the event archive
   * must receive events in order.
   */
  #inOrder(recipient: string, id: string): Promise<DeliveryOutcome> {
    const known = this.#outcomes.get(id);
    if (known !== undefined) return Promise.resolve(known);
    return new Promise((resolve) => {
      const waiting: Waiting = {
        recipient,
        id,
        end: (outcome) => {
          this.#waiting = this.#waiting.filter((one) => one !== waiting);
          resolve(outcome);
        },
      };
      this.#waiting.push(waiting);
    });
  }
}

interface Waiting {
  readonly recipient: string;
  readonly id: string;
  readonly end: (outcome: DeliveryOutcome) => void;
}

interface Tried {
  readonly sink: string;
  readonly outcome: DeliveryOutcome;
  readonly elapsedMs: number;
}

function endedAlarm(test: ClusterEvent, { sink, outcome, elapsedMs }: Tried): Alarm {
  const { recipient = "" } = test.data;
  const isDelivered = outcome.kind === "delivered";
  const reason = reasonFor(outcome).slice(0, REASON_LENGTH_MAX);
  const message = isDelivered
    ? `the test was delivered to ${recipient} in ${elapsedMs} ms`
    : `the test could not be delivered to ${recipient}: ${reason}`;
  const data = {
    sink,
    recipient,
    event: eventId(test),
    outcome: isDelivered ? "delivered" : "failed",
    elapsedMs: String(elapsedMs),
    reason,
  };
  return { type: "notifier.test-ended", severity: "info", message, data };
}

function reasonFor(outcome: DeliveryOutcome): string {
  if (outcome.kind === "delivered") return "";
  return outcome.kind === "behind" ? "earlier events must be resent first" : outcome.reason;
}
