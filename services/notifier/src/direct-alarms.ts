/**
 * Runs the direct alarms (@quorate/notifier) with real sinks. Every node does, so every node keeps
 * its own copy of the cluster's recipients and silences, for when the policy-engine is down.
 */
import { type AlarmStatus, type SinkReach, reasonOf } from "@quorate/core";
import {
  AlarmPoller,
  AlarmSender,
  type Route,
  SILENCES_DOCUMENT,
  type Silence,
  parseSilences,
  withIdleSinks,
} from "@quorate/notifier";
import { type Clock, type Logger, systemTimers } from "@quorate/runtime";
import type { ClusterClient } from "./cluster/cluster-client.ts";
import { deliverTo } from "./recipients/deliver-to.ts";
import type { RecipientRegistry } from "./recipients/recipient-registry.ts";
import type { Recipient } from "./recipients/recipient.ts";

export interface DirectAlarmsOptions {
  readonly node: string;
  /** The names of the sinks in quorate.yaml. */
  readonly sinks: string[];
  readonly cluster: Pick<ClusterClient, "pollAlarms" | "document">;
  readonly registry: Pick<RecipientRegistry, "all" | "read">;
  readonly clock: Clock;
  readonly log: Logger;
  /** Reports how this node reaches the sinks that it delivers committed events to. */
  readonly reach: () => readonly SinkReach[];
  /** Called with every answer of the policy-engine. */
  readonly onStatus: (status: AlarmStatus) => void;
}

export class DirectAlarms {
  readonly #options: DirectAlarmsOptions;
  readonly #poller: AlarmPoller;
  #recipients: readonly Recipient[];
  #silences: readonly Silence[] = [];
  #settingsVersion: string | null = null;
  #isReading = false;

  constructor(options: DirectAlarmsOptions) {
    const { node, sinks, cluster, registry, reach, clock, log } = options;
    this.#options = options;
    this.#recipients = registry.all();
    const timers = systemTimers(clock);
    const routes = (): readonly Route[] => this.#recipients.map(({ route }) => route);
    const sender = new AlarmSender(node, {
      timers,
      log,
      routes,
      silences: () => this.#silences,
      deliver: (name, delivery, onOutcome) => {
        const sink = this.#recipients.find(({ route }) => route.name === name)?.sink;
        void deliverTo(sink, delivery).then(onOutcome);
      },
    });
    this.#poller = new AlarmPoller(node, {
      timers,
      poll(uptimeMs, onAnswer) {
        const reports = withIdleSinks(reach(), routes()).map((one) => ({
          ...one,
          failing: [...one.failing],
        }));
        cluster
          .pollAlarms({ uptimeMs, sinks, reach: reports })
          .then(onAnswer, () => onAnswer(null));
      },
      isUrgent: () => reach().some(({ unreachedMs }) => unreachedMs > 0),
      onStatus: (status) => this.#onStatus(status),
      onAlarms: (alarms) => sender.update(alarms),
    });
    this.#poller.start();
  }

  stop(): void {
    this.#poller.stop();
  }

  #onStatus(status: AlarmStatus): void {
    const { settingsVersion } = status;
    if (settingsVersion !== this.#settingsVersion && !this.#isReading)
      void this.#readSettings(settingsVersion);
    this.#options.onStatus(status);
  }

  /** After a failure, the previous settings stay in use until the next poll. */
  async #readSettings(version: string): Promise<void> {
    const { registry, cluster, log } = this.#options;
    this.#isReading = true;
    try {
      this.#recipients = await registry.read();
      this.#silences = parseSilences((await cluster.document(SILENCES_DOCUMENT)).text);
      this.#settingsVersion = version;
    } catch (error) {
      log.debug({ reason: reasonOf(error) }, "could not read the recipients for direct alarms");
    }
    this.#isReading = false;
  }
}
