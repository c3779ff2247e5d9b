/**
 * Tracks all recipients and passes them, with their cursors, to the delivery loop. Recipients from
 * quorate.yaml are fixed for this notifier's lifetime. Cluster-wide recipients and those of the
 * CIB's `alerts` section can change.
 */
import {
  ALL_SINKS,
  type AlertRecipient,
  BEGINNING,
  type Position,
  type Share,
  comparePositions,
} from "@quorate/notifier";
import type { Logger } from "@quorate/runtime";
import { alertAgent } from "../programs/alert-agent.ts";
import { type AlertChange, type AlertSettings, AlertWatch } from "../cluster/alert-watch.ts";
import type { DeliveryHost } from "../run-delivery-loop.ts";
import { startPositions } from "../bus/initial-outbox-cursors.ts";
import type { OutboxClient } from "../cluster/outbox-client.ts";
import type { ProgramHost } from "../programs/program-sink.ts";
import type { Recipient } from "./recipient.ts";
import type { SharedRecipients, SinksDocument } from "./shared-recipients.ts";

export interface RecipientRegistryOptions {
  readonly configured: readonly Recipient[];
  readonly shared: Pick<SharedRecipients, "of">;
  readonly readSinks: () => Promise<SinksDocument>;
  readonly programs: ProgramHost;
  readonly deliveries: DeliveryHost;
  readonly outbox: OutboxClient;
  readonly log: Logger;
}

export class RecipientRegistry {
  readonly #options: RecipientRegistryOptions;
  readonly #watch: AlertWatch;
  readonly #positions = new Map<string, Position>();
  readonly #end = new AbortController();
  #all: readonly Recipient[];
  #onChange = (): void => {};

  constructor(options: RecipientRegistryOptions) {
    const { outbox, readSinks, log, configured } = options;
    this.#options = options;
    this.#all = configured;
    this.#watch = new AlertWatch({
      outbox,
      readSinks,
      log,
      onChange: (change) => this.#change(change),
    });
  }

  all(): readonly Recipient[] {
    return this.#all;
  }

  /** Reads the current recipients, whether or not this notifier is active. */
  async read(): Promise<readonly Recipient[]> {
    return this.#recipientsOf(await this.#watch.read());
  }

  /** Sets the listener that is called on activation and whenever the recipients change. */
  onChange(listener: () => void): void {
    this.#onChange = listener;
  }

  /** Starts delivery, by default to all recipients. Rejects if the cursors cannot be read. */
  async activate(share: Share = ALL_SINKS): Promise<void> {
    const { deliveries } = this.#options;
    const cursors = await this.#change({ ...(await this.#watch.begin()), at: null });
    deliveries.post({ kind: "activate", cursors, share });
    const positions = cursors.map(({ position }) => position).toSorted(comparePositions);
    this.#watch.follow(positions.at(-1) ?? BEGINNING);
  }

  deactivate(): void {
    this.#watch.stop();
    this.#options.deliveries.post({ kind: "yield" });
  }

  /** Stops watching the CIB's alerts. Delivery continues. */
  stop(): void {
    this.#watch.stop();
  }

  close(): void {
    this.#end.abort();
  }

  async #change({ at, ...settings }: AlertChange): ReturnType<typeof startPositions> {
    const { deliveries, outbox } = this.#options;
    const all = await this.#recipientsOf(settings);
    const routes = all.map(({ route }) => route);
    const known = new Set(this.#all.map(sinkOf));
    const added = all.filter((recipient) => !known.has(sinkOf(recipient)));
    const starts = new Map(at === null ? [] : added.map(({ route }) => [route.name, at]));
    const end = this.#end.signal;
    const cursors = await startPositions({
      routes,
      outbox,
      positions: this.#positions,
      starts,
      end,
    });
    this.#all = all;
    deliveries.useSinks(all);
    deliveries.post({ kind: "routes", routes, cursors });
    this.#onChange();
    return cursors;
  }

  /** A cluster-wide recipient replaces the one of the same name in quorate.yaml. */
  async #recipientsOf({ alerts, sinks }: AlertSettings): Promise<readonly Recipient[]> {
    const shared = await this.#options.shared.of(sinks);
    const names = new Set(shared.map(sinkOf));
    const own = this.#options.configured.filter((recipient) => !names.has(sinkOf(recipient)));
    return [...shared, ...own, ...alerts.map((alert) => this.#agentOf(alert))];
  }

  #agentOf(alert: AlertRecipient): Recipient {
    const nodeId = (name: string): string => this.#watch.nodeId(name);
    return alertAgent(alert, { ...this.#options.programs, nodeId });
  }
}

function sinkOf({ route }: Recipient): string {
  return route.sink ?? route.name;
}
