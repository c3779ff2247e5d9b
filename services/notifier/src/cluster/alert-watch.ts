/**
 * Watches the CIB's `alerts` section, using the change events in the outbox. A newly added
 * recipient gets the events that follow the change.
 */
import { type XmlElement, attribute, child, children } from "@quorate/cib";
import { type ClusterEvent, reasonOf } from "@quorate/core";
import { type AlertRecipient, type Position, alertRecipients, positionOf } from "@quorate/notifier";
import type { Logger } from "@quorate/runtime";
import type { OutboxClient } from "./outbox-client.ts";

export interface AlertChange {
  readonly alerts: readonly AlertRecipient[];
  /** The starting position of each new recipient. */
  readonly starts: ReadonlyMap<string, Position>;
}

export interface AlertWatchOptions {
  readonly outbox: Pick<OutboxClient, "configuration" | "follow">;
  readonly log: Logger;
  /**
   * Called when the CIB's alerts have changed. If the returned promise rejects, the call is
   * repeated.
   */
  readonly onChange: (change: AlertChange) => Promise<unknown>;
}

/** The CIB sections whose changes can affect alerts or node ids. */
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
  /** The alerts from the last read, or null if the CIB has not been read yet. */
  #alerts: readonly AlertRecipient[] | null = null;
  #stream: { close(): void } | null = null;
  /**
   * The earliest CIB change that has not been processed yet. `at` is the change's outbox position,
   * or null if unknown.
   */
  #due: { readonly at: Position | null } | null = null;
  #isChecking = false;
  #timer: NodeJS.Timeout | null = null;

  constructor(options: AlertWatchOptions) {
    this.#options = options;
  }

  nodeId(name: string): string {
    return this.#nodeIds.get(name) ?? name;
  }

  /**
   * Reads the current alerts from the CIB. If the read fails, returns an empty list so that other
   * recipients are not delayed. The alerts are then passed to `onChange` once a later read
   * succeeds.
   */
  async begin(): Promise<readonly AlertRecipient[]> {
    this.#alerts = null;
    try {
      this.#alerts = await this.read();
    } catch (error) {
      this.#options.log.warn({ reason: reasonOf(error) }, "could not read the alerts from the CIB");
    }
    return this.#alerts ?? [];
  }

  /** Watches for changes after position `from`, until `stop` is called. */
  follow(from: Position): void {
    let read = from;
    this.stop();
    this.#stream = this.#options.outbox.follow(
      () => read,
      (event) => {
        read = positionOf(event);
        if (isChange(event)) this.#scheduleCheck(read);
      },
    );
    if (this.#alerts === null) this.#scheduleCheck(null);
  }

  stop(): void {
    this.#stream?.close();
    this.#stream = null;
    this.#due = null;
    if (this.#timer !== null) clearTimeout(this.#timer);
    this.#timer = null;
  }

  #scheduleCheck(at: Position | null): void {
    this.#due ??= { at };
    if (!this.#isChecking && this.#timer === null) void this.#checkNow();
  }

  async #checkNow(): Promise<void> {
    this.#isChecking = true;
    this.#timer = null;
    while (this.#due !== null) {
      const { at } = this.#due;
      this.#due = null;
      try {
        await this.#compare(at);
      } catch (error) {
        const { log } = this.#options;
        log.debug({ reason: reasonOf(error) }, "could not apply the CIB's alerts; retrying");
        if (this.#stream === null) break;
        this.#due = { at };
        this.#timer = setTimeout(() => void this.#checkNow(), RETRY_MS);
        break;
      }
    }
    this.#isChecking = false;
  }

  async #compare(at: Position | null): Promise<void> {
    const before = this.#alerts;
    const alerts = await this.read();
    if (this.#stream === null || JSON.stringify(alerts) === JSON.stringify(before)) return;
    const known = new Set(before?.map(({ name }) => name));
    const isNew = ({ name }: AlertRecipient): boolean => before !== null && !known.has(name);
    const starts = new Map(
      alerts.filter(isNew).flatMap(({ name }) => (at === null ? [] : [[name, at]])),
    );
    await this.#options.onChange({ alerts, starts });
    this.#alerts = alerts;
  }

  async read(): Promise<readonly AlertRecipient[]> {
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
