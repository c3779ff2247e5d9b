/**
 * The notifier's event loop. It feeds events and delivery outcomes into the core, and performs the
 * core's effects concurrently on the recipients and the local policy-engine. All decisions are made
 * in delivery-core.ts.
 */
import {
  type ClusterEvent,
  CoreLoop,
  type Log,
  type Timers,
  type WallMs,
  WakeTimer,
  eventId,
  reasonOf,
} from "@quorate/core";
import type { Alarm } from "./delivery-problem-events.ts";
import type { DeliveryCore, DeliveryEffect, DeliveryInput } from "./delivery-core.ts";
import type { Position } from "./outbox-position.ts";
import { withRemedy } from "./remedy.ts";
import type { Delivery, DeliveryOutcome } from "./sink.ts";

/** Calls to the local policy-engine. Each `onDone` is called once, within a time limit. */
export interface OutboxPort {
  /**
   * Streams the events after `from()`, which is evaluated on every reconnect. Returns a function
   * that closes the stream.
   */
  follow(from: () => Position, onEvent: (event: ClusterEvent) => void): () => void;
  /** Commits a cursor. `isElsewhere` is true if the DC is on another node. */
  commit(
    recipient: string,
    position: Position,
    onDone: (failure: unknown, isElsewhere: boolean) => void,
  ): void;
  raise(alarm: Alarm, onDone: (failure: unknown) => void): void;
}

export interface DeliveryPorts {
  readonly timers: Timers;
  readonly log: Log;
  readonly outbox: OutboxPort;
  /**
   * Delivers an event to a recipient. The implementation must call `onOutcome` exactly once, within
   * a time limit.
   */
  readonly deliver: (
    recipient: string,
    delivery: Delivery,
    onOutcome: (outcome: DeliveryOutcome) => void,
  ) => void;
  /** Called when another notifier may have become the active one. */
  readonly recheckActive: () => void;
  /** Called after every delivery attempt. */
  readonly onTried: (recipient: string, event: ClusterEvent, outcome: DeliveryOutcome) => void;
  readonly onCrash: (error: unknown) => void;
}

type Of<K extends DeliveryEffect["kind"]> = Extract<DeliveryEffect, { readonly kind: K }>;

/**
 * Maximum number of queued inputs, far more than the recipients' queues hold. Inputs are handled
 * faster than events are read, so reaching this limit indicates a bug.
 */
const INPUTS_MAX = 100_000;
/** Maximum length of an event type in a log line. */
const TYPE_SHOWN_MAX = 200;

export class DeliveryLoop {
  readonly #core: DeliveryCore;
  readonly #ports: DeliveryPorts;
  readonly #loop: CoreLoop<DeliveryInput, DeliveryEffect>;
  readonly #timer: WakeTimer;
  /** The function that closes each recipient's outbox subscription. */
  readonly #following = new Map<string, () => void>();
  readonly #deliveredAtMs = new Map<string, WallMs>();
  #inProgress = 0;

  constructor(core: DeliveryCore, ports: DeliveryPorts) {
    this.#core = core;
    this.#ports = ports;
    const { timers } = ports;
    this.#timer = new WakeTimer(timers, () => this.post({ kind: "tick" }));
    this.#loop = new CoreLoop({
      step: (inputs) =>
        inputs.flatMap((input) => core.step(input, timers.nowMs(), timers.wallMs())),
      persist: (_nothing: never, written) => written(null),
      perform: (effect) => this.#perform(effect),
      onStepDone: () => this.#timer.set(core.nextWakeMs()),
      onCrash: (error) => ports.onCrash(error),
      waitingMax: INPUTS_MAX,
      perStep: 1,
    });
  }

  post(input: DeliveryInput): void {
    this.#loop.post(input);
  }

  /** Returns when this notifier last delivered to the recipient, or null if it never has. */
  deliveredAtMs(recipient: string): WallMs | null {
    return this.#deliveredAtMs.get(recipient) ?? null;
  }

  /** True while a delivery or a commit is in progress. */
  get isBusy(): boolean {
    return this.#inProgress > 0;
  }

  stop(): void {
    this.post({ kind: "deactivate" });
    this.#loop.stop();
    this.#timer.stop();
  }

  #perform(effect: DeliveryEffect): void {
    switch (effect.kind) {
      case "follow":
        return this.#follow(effect);
      case "unfollow":
        this.#following.get(effect.recipient)?.();
        this.#following.delete(effect.recipient);
        return;
      case "deliver":
        return this.#deliver(effect);
      case "commitCursor":
        return this.#commit(effect);
      case "keepLetter":
        return this.#keepLetter(effect);
      case "raiseAlarm":
        return this.#raise(effect.alarm, (ok) => {
          const { type } = effect.alarm;
          if (!ok) this.#ports.log.error({ type }, "could not publish a notifier event");
        });
    }
  }

  #follow({ recipient, followId }: Of<"follow">): void {
    this.#following.get(recipient)?.();
    const end = this.#ports.outbox.follow(
      () => this.#core.position(recipient),
      (event) => this.post({ kind: "event", recipient, followId, event }),
    );
    this.#following.set(recipient, end);
  }

  #deliver({ recipient, deliveryId, event, after, next }: Of<"deliver">): void {
    const { timers, deliver, onTried } = this.#ports;
    const startedMs = timers.nowMs();
    const id = eventId(event);
    this.#inProgress += 1;
    const later = next === undefined ? {} : { next: next.map(withRemedy) };
    const delivery = { event: withRemedy(event), id, after, ...later };
    deliver(recipient, delivery, (outcome) => {
      const tookMs = Math.round(timers.nowMs() - startedMs);
      const fields = { sink: recipient, event: id, type: event.type.slice(0, TYPE_SHOWN_MAX) };
      this.#logOutcome(outcome, { ...fields, tookMs });
      if (outcome.kind === "delivered") this.#deliveredAtMs.set(recipient, timers.wallMs());
      onTried(recipient, event, outcome);
      const more = outcome.kind === "delivered" ? (outcome.more ?? 0) : 0;
      for (const one of next?.slice(0, more) ?? []) onTried(recipient, one, outcome);
      this.#end({ kind: "answered", recipient, deliveryId, outcome });
    });
  }

  #logOutcome(outcome: DeliveryOutcome, fields: object): void {
    const { log } = this.#ports;
    if (outcome.kind === "delivered") {
      const { more = 0 } = outcome;
      return log.info(more === 0 ? { ...fields } : { ...fields, more }, "delivered");
    }
    if (outcome.kind === "behind" && outcome.isExpected === true)
      return log.info({ ...fields }, "sending earlier events to a new recipient");
    if (outcome.kind === "behind")
      return log.warn(
        { ...fields, from: outcome.after },
        "the recipient lost events; resending them",
      );
    const { reason } = outcome;
    if (outcome.kind === "off") return log.debug({ ...fields, reason }, "passed");
    log.warn({ ...fields, reason }, `not delivered: ${outcome.kind}`);
  }

  #commit({ recipient, position }: Of<"commitCursor">): void {
    const { outbox, log, recheckActive } = this.#ports;
    this.#inProgress += 1;
    outbox.commit(recipient, position, (failure, isElsewhere) => {
      const ok = failure === null;
      if (!ok)
        log.debug(
          { sink: recipient, reason: reasonOf(failure) },
          "could not commit the delivery cursor",
        );
      if (!ok || isElsewhere) recheckActive();
      this.#end({ kind: "committed", recipient, position, ok });
    });
  }

  /**
   * Commits a dead letter (the record of an undeliverable event) to the log. The cursor does not
   * pass the event until this succeeds.
   */
  #keepLetter({ recipient, letterId, alarm }: Of<"keepLetter">): void {
    this.#raise(alarm, (ok) => this.post({ kind: "recorded", recipient, letterId, ok }));
  }

  #raise(alarm: Alarm, onRaised: (ok: boolean) => void): void {
    const { outbox, log } = this.#ports;
    const { type, message, data } = alarm;
    log.warn({ ...data, type }, message);
    this.#inProgress += 1;
    outbox.raise(alarm, (failure) => {
      if (failure !== null)
        log.debug(
          { type, reason: reasonOf(failure) },
          "could not write the notifier event to the log",
        );
      onRaised(failure === null);
      this.#inProgress -= 1;
    });
  }

  /**
   * Finishes an asynchronous effect. The result is posted before `#inProgress` is decremented, so
   * that the loop never looks idle if the result starts more work, such as a cursor commit.
   */
  #end(input: DeliveryInput): void {
    this.post(input);
    this.#inProgress -= 1;
  }
}
