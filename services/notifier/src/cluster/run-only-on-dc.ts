/**
 * Starts and stops the work that a notifier does only while it is active, that is, while its node
 * is the DC or has taken over a sink.
 */
import { setTimeout as pause } from "node:timers/promises";
import {
  ALL_SINKS,
  type Alarm,
  type DeliveryInput,
  SILENCES_DOCUMENT,
  type Share,
  isInShare,
  parseSilences,
} from "@quorate/notifier";
import type { Clock, Logger } from "@quorate/runtime";
import type { ClusterClient } from "./cluster-client.ts";
import type { DeliveryHost } from "../run-delivery-loop.ts";
import { ControlEventWatch } from "./watch-test-and-silence-events.ts";
import type { OutboxClient } from "./outbox-client.ts";
import type { RecipientRegistry } from "../recipients/recipient-registry.ts";
import { publishRecipients } from "../recipients/recipient-list.ts";
import { sendHeartbeats } from "../heartbeats.ts";
import { NotificationTester } from "../notification-tester.ts";

export interface ActiveRoleOptions {
  readonly registry: RecipientRegistry;
  readonly deliveries: DeliveryHost;
  readonly outbox: OutboxClient;
  readonly cluster: ClusterClient;
  readonly node: string;
  readonly clock: Clock;
  readonly log: Logger;
}

const RETRY_MS = 1_000;

export class ActiveRole {
  readonly #options: ActiveRoleOptions;
  readonly #controlEvents: ControlEventWatch;
  /** Aborted when this notifier stops being active. */
  #over = new AbortController();
  /** Aborted when the set of recipients changes. */
  #changed = new AbortController();
  /** The recipients that were last reported as failing. */
  #failing = new Set<string>();
  #share = ALL_SINKS;

  constructor(options: ActiveRoleOptions) {
    this.#options = options;
    const { registry, deliveries, outbox, clock } = options;
    const onDelivered = (recipient: string): void => deliveries.post({ kind: "worked", recipient });
    const tests = new NotificationTester({
      ...options,
      recipients: () => registry.all(),
      onDelivered,
    });
    deliveries.onTried((recipient, event, outcome) => tests.tried(recipient, event, outcome));
    registry.onChange(() => this.#onRecipients());
    this.#controlEvents = new ControlEventWatch({
      outbox,
      clock,
      onTest: (test) => {
        const name = test.data["recipient"] ?? "";
        const route = registry.all().find((one) => one.route.name === name)?.route ?? { name };
        if (isInShare(this.#share, route)) void tests.take(test);
      },
      onSilences: () => void this.#reloadSilences(),
    });
  }

  /** Starts delivery, or changes its share. Rejects if the cursors cannot be read. */
  async begin(share: Share): Promise<void> {
    const { registry, deliveries, outbox, cluster } = this.#options;
    const [cursors, troubled] = await Promise.all([outbox.cursors(), cluster.troubled()]);
    const areKnown = await this.#readSilences();
    this.#over.abort();
    this.#over = new AbortController();
    this.#failing = new Set(troubled);
    this.#share = share;
    await registry.activate(share);
    deliveries.post({ kind: "troubled", recipients: troubled });
    this.#controlEvents.start(cursors);
    if (!areKnown) void this.#reloadSilences();
  }

  /**
   * Stops watching the outbox for test notifications and for changes to silences and CIB alerts.
   * Deliveries are not interrupted.
   */
  pause(): void {
    this.#over.abort();
    this.#changed.abort();
    this.#controlEvents.stop();
    this.#options.registry.stop();
  }

  end(): void {
    this.pause();
    this.#options.registry.deactivate();
  }

  /** Publishes the recipient list, so that every node can show it, and restarts the heartbeats. */
  #onRecipients(): void {
    const { registry, deliveries, cluster, outbox, node, clock, log } = this.#options;
    this.#changed.abort();
    this.#changed = new AbortController();
    const end = AbortSignal.any([this.#changed.signal, this.#over.signal]);
    if (this.#share.isDefault)
      void publishRecipients({ recipients: registry.all(), cluster, node, end });
    const raise = (alarm: Alarm): Promise<void> => outbox.raise(alarm, node);
    const post = (input: DeliveryInput): void => deliveries.post(input);
    const parts = { node, clock, log, raise, post, failing: this.#failing, end };
    const own = registry.all().filter(({ route }) => isInShare(this.#share, route));
    for (const recipient of own) void sendHeartbeats(recipient, parts);
  }

  /**
   * Reads the list of silences (periods in which notifications are suppressed). Retries until the
   * read succeeds or this notifier stops being active.
   */
  async #reloadSilences(): Promise<void> {
    const { signal } = this.#over;
    while (!signal.aborted && !(await this.#readSilences())) {
      await pause(RETRY_MS, undefined, { signal, ref: false }).catch(() => {});
    }
  }

  async #readSilences(): Promise<boolean> {
    const { deliveries, cluster } = this.#options;
    try {
      const { text } = await cluster.document(SILENCES_DOCUMENT);
      deliveries.post({ kind: "silences", silences: parseSilences(text) });
      return true;
    } catch {
      return false;
    }
  }
}
