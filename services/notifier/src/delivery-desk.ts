/** Hands inputs to the delivery core one at a time, performs its effects side by side, and keeps its timer. */
import { type ClusterEvent, type WallMs, eventId, reasonOf } from "@quorate/core";
import type {
  Delivery,
  DeliveryCore,
  DeliveryEffect,
  DeliveryInput,
  DeliveryOutcome,
  EventSink,
  Position,
} from "@quorate/delivery";
import { type Clock, IdleSignal, type Logger, Mailbox, WakeTimer } from "@quorate/runtime";
import type { OutboxClient } from "./outbox-client.ts";
import type { Recipient } from "./sink-kinds.ts";

export interface DeliveryDeskParts {
  readonly core: DeliveryCore;
  readonly recipients: readonly Recipient[];
  readonly outbox: OutboxClient;
  readonly node: string;
  readonly log: Logger;
  readonly clock: Clock;
  /** Another instance may be the active one by now. */
  readonly onDoubt: () => void;
}

type DeliverEffect = Extract<DeliveryEffect, { readonly kind: "deliver" }>;
type KeepLetterEffect = Extract<DeliveryEffect, { readonly kind: "keepLetter" }>;

/** Far above what recipients hold and what is under way: handling is quicker than reading, so a full mailbox means that something is wrong. */
const MAILBOX_LIMIT = 100_000;
/** Of an event's type, in a line of the log. */
const TYPE_SHOWN_MAX = 200;

export type TriedListener = (
  recipient: string,
  event: ClusterEvent,
  outcome: DeliveryOutcome,
) => void;

export class DeliveryDesk {
  readonly #parts: DeliveryDeskParts;
  readonly #mailbox: Mailbox<DeliveryInput>;
  #sinks: ReadonlyMap<string, EventSink> = new Map();
  readonly #following = new Map<string, { close(): void }>();
  readonly #deliveredAtMs = new Map<string, WallMs>();
  readonly #timer: WakeTimer;
  readonly #whenIdle = new IdleSignal();
  #onTried: TriedListener = () => {};
  #underWay = 0;
  #stopped = false;

  constructor(parts: DeliveryDeskParts) {
    this.#parts = parts;
    this.useSinks(parts.recipients);
    this.#mailbox = new Mailbox((input) => this.#handle(input), MAILBOX_LIMIT);
    this.#timer = new WakeTimer(parts.clock, () => this.post({ kind: "tick" }));
  }

  post(input: DeliveryInput): void {
    if (!this.#stopped) this.#mailbox.post(input);
  }

  /** Of all recipients that there are now. */
  useSinks(recipients: readonly Recipient[]): void {
    this.#sinks = new Map(recipients.map(({ route, sink }) => [route.name, sink]));
  }

  /** Told of every try. */
  onTried(listener: TriedListener): void {
    this.#onTried = listener;
  }

  /** When a recipient last got something, by this instance. */
  deliveredAtMs(recipient: string): WallMs | null {
    return this.#deliveredAtMs.get(recipient) ?? null;
  }

  /** No more events are read or delivered; results still count. */
  async drain({ isReplaced }: { readonly isReplaced: boolean }): Promise<void> {
    this.post({ kind: "drain", isReplaced });
    await this.#mailbox.idle();
  }

  async stop(): Promise<void> {
    this.post({ kind: "deactivate" });
    await this.#mailbox.idle();
    this.#stopped = true;
    this.#timer.stop();
  }

  /** Resolves when no delivery or commit is under way, at the latest after `withinMs`. */
  async settle(withinMs: number): Promise<void> {
    if (this.#underWay > 0) await this.#whenIdle.wait(withinMs);
  }

  #handle(input: DeliveryInput): void {
    const { core, clock } = this.#parts;
    const effects = core.step(input, clock.nowMs(), clock.wallMs());
    for (const effect of effects) this.#perform(effect);
    this.#timer.set(core.nextWakeMs());
  }

  #perform(effect: DeliveryEffect): void {
    switch (effect.kind) {
      case "follow":
        return this.#follow(effect.recipient, effect.followId);
      case "unfollow":
        this.#following.get(effect.recipient)?.close();
        this.#following.delete(effect.recipient);
        return;
      case "deliver":
        return this.#track(this.#deliver(effect));
      case "commitCursor":
        return this.#track(this.#commit(effect.recipient, effect.position));
      case "keepLetter":
        return this.#track(this.#keepLetter(effect));
      case "raiseAlarm": {
        const { outbox, node, log } = this.#parts;
        log.warn({ ...effect.alarm.data, type: effect.alarm.type }, effect.alarm.message);
        return this.#track(
          outbox
            .raise(effect.alarm, node)
            .catch((error: unknown) =>
              log.error(
                { type: effect.alarm.type, reason: reasonOf(error) },
                "alarm could not be raised",
              ),
            ),
        );
      }
    }
  }

  /** Until the log has it the event counts as not delivered. */
  async #keepLetter({ recipient, letterId, alarm }: KeepLetterEffect): Promise<void> {
    const { outbox, node, log } = this.#parts;
    log.warn({ ...alarm.data, type: alarm.type }, alarm.message);
    const ok = await outbox.raise(alarm, node).then(
      () => true,
      (error: unknown) => {
        log.debug({ sink: recipient, reason: reasonOf(error) }, "dead letter not kept yet");
        return false;
      },
    );
    this.post({ kind: "recorded", recipient, letterId, ok });
  }

  #follow(recipient: string, followId: number): void {
    const { core, outbox } = this.#parts;
    this.#following.get(recipient)?.close();
    const stream = outbox.follow(
      () => core.position(recipient),
      (event) => this.post({ kind: "event", recipient, followId, event }),
    );
    this.#following.set(recipient, stream);
  }

  async #deliver({ recipient, deliveryId, event, after }: DeliverEffect): Promise<void> {
    const { log, clock } = this.#parts;
    const startedMs = clock.nowMs();
    const id = eventId(event);
    const outcome = await this.#outcomeOf(recipient, { event, id, after });
    const fields = {
      sink: recipient,
      event: id,
      type: event.type.slice(0, TYPE_SHOWN_MAX),
      tookMs: Math.round(clock.nowMs() - startedMs),
    };
    if (outcome.kind === "delivered") {
      this.#deliveredAtMs.set(recipient, clock.wallMs());
      log.info(fields, "delivered");
    } else if (outcome.kind === "behind") {
      log.warn({ ...fields, from: outcome.after }, "it has lost events, and gets them again");
    } else if (outcome.kind === "off") {
      log.debug({ ...fields, reason: outcome.reason }, "passed");
    } else {
      log.warn({ ...fields, reason: outcome.reason }, `not delivered: ${outcome.kind}`);
    }
    this.#onTried(recipient, event, outcome);
    this.post({ kind: "answered", recipient, deliveryId, outcome });
  }

  async #outcomeOf(recipient: string, delivery: Delivery): Promise<DeliveryOutcome> {
    const sink = this.#sinks.get(recipient);
    if (sink === undefined) return { kind: "misconfigured", reason: "no such sink" };
    try {
      return await sink.deliver(delivery);
    } catch (error) {
      return { kind: "failed", reason: reasonOf(error) };
    }
  }

  async #commit(recipient: string, position: Position): Promise<void> {
    const { outbox, log, onDoubt } = this.#parts;
    try {
      const { isElsewhere } = await outbox.commit(recipient, position);
      if (isElsewhere) onDoubt();
      this.post({ kind: "committed", recipient, position, ok: true });
    } catch (error) {
      log.debug({ sink: recipient, reason: reasonOf(error) }, "cursor not committed");
      onDoubt();
      this.post({ kind: "committed", recipient, position, ok: false });
    }
  }

  #track(work: Promise<void>): void {
    this.#underWay += 1;
    void work.finally(async () => {
      await this.#mailbox.idle(); // what came of it may begin more, such as the commit after a delivery
      this.#underWay -= 1;
      if (this.#underWay === 0) this.#whenIdle.raise();
    });
  }
}
