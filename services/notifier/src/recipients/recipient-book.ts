/**
 * Tracks all recipients: those from quorate.yaml, which are fixed for this notifier's lifetime, and
 * those from the CIB's alerts, which can change. Passes them and their cursors to the delivery
 * loop.
 */
import { type AlertRecipient, BEGINNING, type Position, comparePositions } from "@quorate/notifier";
import type { Logger } from "@quorate/runtime";
import { alertAgent } from "../programs/alert-agent.ts";
import { type AlertChange, AlertWatch } from "../cluster/alert-watch.ts";
import type { DeliveryDesk } from "../delivery-desk.ts";
import { firstPlaces } from "../bus/first-places.ts";
import type { OutboxClient } from "../cluster/outbox-client.ts";
import type { ProgramHost } from "../programs/program-sink.ts";
import type { Recipient } from "./recipient.ts";

export interface RecipientBookOptions {
  readonly configured: readonly Recipient[];
  readonly programs: ProgramHost;
  readonly desk: DeliveryDesk;
  readonly outbox: OutboxClient;
  readonly log: Logger;
}

export class RecipientBook {
  readonly #options: RecipientBookOptions;
  readonly #watch: AlertWatch;
  readonly #places = new Map<string, Position>();
  readonly #end = new AbortController();
  #all: readonly Recipient[];
  #onChange = (): void => {};

  constructor(options: RecipientBookOptions) {
    const { outbox, log, configured } = options;
    this.#options = options;
    this.#all = configured;
    this.#watch = new AlertWatch({ outbox, log, onChange: (change) => this.#change(change) });
  }

  all(): readonly Recipient[] {
    return this.#all;
  }

  /** Sets the listener that is called on activation and whenever the recipients change. */
  onChange(listener: () => void): void {
    this.#onChange = listener;
  }

  /** Starts delivery. Rejects if the cursors cannot be read. */
  async activate(): Promise<void> {
    const { desk } = this.#options;
    const cursors = await this.#change({ alerts: await this.#watch.begin(), starts: new Map() });
    desk.post({ kind: "activate", cursors });
    const places = cursors.map(({ position }) => position).toSorted(comparePositions);
    this.#watch.follow(places.at(-1) ?? BEGINNING);
  }

  deactivate(): void {
    this.#watch.stop();
    this.#options.desk.post({ kind: "yield" });
  }

  /** Stops watching the CIB's alerts. Delivery continues. */
  stop(): void {
    this.#watch.stop();
  }

  close(): void {
    this.#end.abort();
  }

  async #change({ alerts, starts }: AlertChange): ReturnType<typeof firstPlaces> {
    const { configured, desk, outbox } = this.#options;
    const all = [...configured, ...alerts.map((alert) => this.#agentOf(alert))];
    const routes = all.map(({ route }) => route);
    const end = this.#end.signal;
    const cursors = await firstPlaces({ routes, outbox, places: this.#places, starts, end });
    this.#all = all;
    desk.useSinks(all);
    desk.post({ kind: "routes", routes, cursors });
    this.#onChange();
    return cursors;
  }

  #agentOf(alert: AlertRecipient): Recipient {
    const nodeId = (name: string): string => this.#watch.nodeId(name);
    return alertAgent(alert, { ...this.#options.programs, nodeId });
  }
}
