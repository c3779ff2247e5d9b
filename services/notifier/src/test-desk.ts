/**
 * Tests of recipients: each is tried once and at once, beside all that waits for the recipient, and
 * the cluster is told what came of it.
 */
import { type ClusterEvent, eventId, reasonOf } from "@quorate/core";
import type { Alarm, DeliveryOutcome } from "@quorate/notifier";
import type { Clock, Logger } from "@quorate/runtime";
import type { OutboxClient } from "./cluster/outbox-client.ts";
import type { Recipient } from "./recipients/recipient.ts";

export interface TestDeskParts {
  /** Those to whom this notifier delivers now. */
  readonly recipients: () => readonly Recipient[];
  /** It has taken a test: what waits for it can go. */
  readonly onDelivered: (recipient: string) => void;
  readonly outbox: Pick<OutboxClient, "raise">;
  readonly node: string;
  readonly clock: Clock;
  readonly log: Logger;
}

/** Whoever asked waits for a minute. */
const ANSWER_MS = 50_000;
const REASON_LENGTH_MAX = 512;
const OUTCOMES_MAX = 100;

export class TestDesk {
  readonly #parts: TestDeskParts;
  /** Of tests that were delivered in their place, by the ids of the tests. */
  readonly #outcomes = new Map<string, DeliveryOutcome>();
  #waiting: Waiting[] = [];

  constructor(parts: TestDeskParts) {
    this.#parts = parts;
  }

  /** Never rejects. */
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
      log.error({ reason: reasonOf(error) }, "what came of a test could not be told");
    }
  }

  /**
   * A recipient's next event was tried. When that fails the test after it need not be waited for.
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
      const reason = `${node}, which delivers, has no such recipient: compare notifier.sinks of the nodes`;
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
        : recipient.sink.deliver(delivery);
      return await Promise.race([outcome, late]);
    } catch (error) {
      return { kind: "failed", reason: reasonOf(error) };
    } finally {
      clearTimeout(timer);
      this.#waiting = this.#waiting.filter(({ id }) => id !== eventId(test)); // nobody asks any more
    }
  }

  /** A copy of all events gets the test too, after those before it. */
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
    ? `${recipient} took the test after ${elapsedMs} ms`
    : `${recipient} did not take the test: ${reason}`;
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
  return outcome.kind === "behind" ? "it gets earlier events first" : outcome.reason;
}
