/**
 * The alerts of the CIB, as they are now. They change while the notifier runs: the outbox tells
 * when, and who is new gets what came after that.
 */
import { type XmlElement, attribute, child, children } from "@quorate/cib";
import { type ClusterEvent, reasonOf } from "@quorate/core";
import { type AlertRecipient, type Position, alertRecipients, positionOf } from "@quorate/notifier";
import type { Logger } from "@quorate/runtime";
import type { OutboxClient } from "./outbox-client.ts";

export interface AlertChange {
  readonly alerts: readonly AlertRecipient[];
  /** Where those begin that were not there before. */
  readonly starts: ReadonlyMap<string, Position>;
}

export interface AlertWatchOptions {
  readonly outbox: Pick<OutboxClient, "configuration" | "follow">;
  readonly log: Logger;
  /** Called again when it throws. */
  readonly onChange: (change: AlertChange) => Promise<unknown>;
}

/** Changes elsewhere cannot be about alerts, nor about the ids of nodes. */
const SECTIONS: ReadonlySet<string | undefined> = new Set([
  "all",
  "configuration",
  "alerts",
  "nodes",
]);
const RETRY_MS = 1_000;

export class AlertWatch {
  readonly #options: AlertWatchOptions;
  #nodeIds: ReadonlyMap<string, string> = new Map();
  /** As of the last reading; null: the CIB was not read yet. */
  #alerts: readonly AlertRecipient[] | null = null;
  #stream: { close(): void } | null = null;
  /** The first change that was not looked at; null in it: it is not known where it was. */
  #due: { readonly at: Position | null } | null = null;
  #isLooking = false;
  #timer: NodeJS.Timeout | null = null;

  constructor(options: AlertWatchOptions) {
    this.#options = options;
  }

  nodeId(name: string): string {
    return this.#nodeIds.get(name) ?? name;
  }

  /** Others do not wait for it: what cannot be read now comes as a change. */
  async begin(): Promise<readonly AlertRecipient[]> {
    this.#alerts = null;
    try {
      this.#alerts = await this.#read();
    } catch (error) {
      this.#options.log.warn({ reason: reasonOf(error) }, "the alerts of the CIB cannot be read");
    }
    return this.#alerts ?? [];
  }

  /** Looks at changes after that place, until `stop`. */
  follow(from: Position): void {
    let read = from;
    this.stop();
    this.#stream = this.#options.outbox.follow(
      () => read,
      (event) => {
        read = positionOf(event);
        if (isChange(event)) this.#look(read);
      },
    );
    if (this.#alerts === null) this.#look(null);
  }

  stop(): void {
    this.#stream?.close();
    this.#stream = null;
    this.#due = null;
    if (this.#timer !== null) clearTimeout(this.#timer);
    this.#timer = null;
  }

  #look(at: Position | null): void {
    this.#due ??= { at };
    if (!this.#isLooking && this.#timer === null) void this.#lookNow();
  }

  async #lookNow(): Promise<void> {
    this.#isLooking = true;
    this.#timer = null;
    while (this.#due !== null) {
      const { at } = this.#due;
      this.#due = null;
      try {
        await this.#compare(at);
      } catch (error) {
        const { log } = this.#options;
        log.debug({ reason: reasonOf(error) }, "the alerts of the CIB are looked at again soon");
        if (this.#stream === null) break;
        this.#due = { at };
        this.#timer = setTimeout(() => void this.#lookNow(), RETRY_MS);
        break;
      }
    }
    this.#isLooking = false;
  }

  async #compare(at: Position | null): Promise<void> {
    const before = this.#alerts;
    const alerts = await this.#read();
    if (this.#stream === null || JSON.stringify(alerts) === JSON.stringify(before)) return;
    const known = new Set(before?.map(({ name }) => name));
    const isNew = ({ name }: AlertRecipient): boolean => before !== null && !known.has(name);
    const starts = new Map(
      alerts.filter(isNew).flatMap(({ name }) => (at === null ? [] : [[name, at]])),
    );
    await this.#options.onChange({ alerts, starts });
    this.#alerts = alerts;
  }

  async #read(): Promise<readonly AlertRecipient[]> {
    const configuration = await this.#options.outbox.configuration();
    this.#nodeIds = nodeIdsOf(configuration);
    return alertRecipients(configuration);
  }
}

function isChange({ type, data }: ClusterEvent): boolean {
  return type === "cib.changed" && SECTIONS.has(data["section"]);
}

function nodeIdsOf(configuration: XmlElement): ReadonlyMap<string, string> {
  const section = child(configuration, "nodes");
  const nodes = section === null ? [] : children(section, "node");
  return new Map(
    nodes.map((node) => [attribute(node, "uname") ?? "", attribute(node, "id") ?? ""]),
  );
}
