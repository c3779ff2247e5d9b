/** Runs the delivery loop (@quorate/notifier) with real sinks and a real outbox. */
import type { ClusterEvent, WallMs } from "@quorate/core";
import {
  type DeliveryCore,
  type DeliveryInput,
  DeliveryLoop,
  type DeliveryOutcome,
  type EventSink,
  type OutboxPort,
} from "@quorate/notifier";
import { type Clock, type Logger, crash, settle, systemTimers } from "@quorate/runtime";
import type { OutboxClient } from "./cluster/outbox-client.ts";
import { deliverTo } from "./recipients/deliver-to.ts";
import type { Recipient } from "./recipients/recipient.ts";

export interface DeliveryHostOptions {
  readonly core: DeliveryCore;
  readonly recipients: readonly Recipient[];
  readonly outbox: OutboxClient;
  readonly node: string;
  readonly log: Logger;
  readonly clock: Clock;
  /** Called when another notifier may have become the active one. */
  readonly recheckActive: () => void;
}

export type TriedListener = (
  recipient: string,
  event: ClusterEvent,
  outcome: DeliveryOutcome,
) => void;

export class DeliveryHost {
  readonly #loop: DeliveryLoop;
  #sinks: ReadonlyMap<string, EventSink> = new Map();
  #onTried: TriedListener = () => {};

  constructor({ core, recipients, outbox, node, log, clock, recheckActive }: DeliveryHostOptions) {
    this.useSinks(recipients);
    this.#loop = new DeliveryLoop(core, {
      timers: systemTimers(clock),
      log,
      outbox: portOf(outbox, node),
      deliver: (recipient, delivery, onOutcome) =>
        void deliverTo(this.#sinks.get(recipient), delivery).then(onOutcome),
      recheckActive,
      onTried: (recipient, event, outcome) => this.#onTried(recipient, event, outcome),
      onCrash: crash,
    });
  }

  post(input: DeliveryInput): void {
    this.#loop.post(input);
  }

  /** Replaces the sinks with those of the given recipients. */
  useSinks(recipients: readonly Recipient[]): void {
    this.#sinks = new Map(recipients.map(({ route, sink }) => [route.name, sink]));
  }

  /** Sets the listener that is called after every delivery attempt. */
  onTried(listener: TriedListener): void {
    this.#onTried = listener;
  }

  /** Returns when this notifier last delivered to the recipient, or null if it never has. */
  deliveredAtMs(recipient: string): WallMs | null {
    return this.#loop.deliveredAtMs(recipient);
  }

  /** Stops reading and delivering events. Results of deliveries in progress are still committed. */
  drain({ isReplaced }: { readonly isReplaced: boolean }): void {
    this.post({ kind: "drain", isReplaced });
  }

  stop(): void {
    this.#loop.stop();
  }

  /** Resolves when no delivery or commit is in progress, or after `withinMs`. */
  settle(withinMs: number): Promise<void> {
    return settle(() => this.#loop.isBusy, withinMs);
  }
}

function portOf(outbox: OutboxClient, node: string): OutboxPort {
  return {
    follow(from, onEvent) {
      const stream = outbox.follow(from, onEvent);
      return () => stream.close();
    },
    commit: (recipient, position, onDone) =>
      void outbox.commit(recipient, position).then(
        ({ isElsewhere }) => onDone(null, isElsewhere),
        (error: unknown) => onDone(error, false),
      ),
    raise: (alarm, onDone) => void outbox.raise(alarm, node).then(() => onDone(null), onDone),
  };
}
