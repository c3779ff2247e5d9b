/**
 * Watches the CIB's `alerts` section and the cluster-wide recipients, using the change events in
 * the outbox.
 */
import { type XmlElement, attribute, child, children } from "@quorate/cib";
import { type ClusterEvent, SINKS_DOCUMENT, reasonOf } from "@quorate/core";
import { type AlertRecipient, type Position, alertRecipients, positionOf } from "@quorate/notifier";
import type { Logger } from "@quorate/runtime";
import type { SinksDocument } from "../recipients/shared-recipients.ts";
import type { OutboxClient } from "./outbox-client.ts";

export interface AlertSettings {
  readonly alerts: readonly AlertRecipient[];
  readonly sinks: SinksDocument;
}

export interface AlertChange extends AlertSettings {
  /** The outbox position of the change, at which new recipients start. Null if it is unknown. */
  readonly at: Position | null;
}

export interface AlertWatchOptions {
  readonly outbox: Pick<OutboxClient, "configuration" | "follow">;
  readonly readSinks: () => Promise<SinksDocument>;
  readonly log: Logger;
  /**
   * Called when the settings have changed. If the returned promise rejects, the call is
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
  #alerts: AlertSettings | null = null;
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
   * Reads the current settings. If the read fails, returns empty ones so that other
   * recipients are not delayed. The settings are then passed to `onChange` once a later read
   * succeeds.
   */
  async begin(): Promise<AlertSettings> {
    this.#alerts = null;
    try {
      this.#alerts = await this.read();
    } catch (error) {
      this.#options.log.warn({ reason: reasonOf(error) }, "could not read the alerts from the CIB");
    }
    return this.#alerts ?? { alerts: [], sinks: { version: 0, text: "" } };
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
    await this.#options.onChange({ ...alerts, at: before === null ? null : at });
    this.#alerts = alerts;
  }

  async read(): Promise<AlertSettings> {
    const configuration = await this.#options.outbox.configuration();
    this.#nodeIds = nodeIdsOf(configuration);
    return { alerts: alertRecipients(configuration), sinks: await this.#options.readSinks() };
  }
}

function isChange({ type, data }: ClusterEvent): boolean {
  if (type === "cluster.document-changed") return data["document"] === SINKS_DOCUMENT;
  return type === "cib.changed" && SECTIONS.has(data["section"]);
}

function nodeIdsOf(configuration: XmlElement): ReadonlyMap<string, string> {
  const section = child(configuration, "nodes");
  const nodes = section === null ? [] : children(section, "node");
  return new Map(
    nodes.map((node) => [attribute(node, "uname") ?? "", attribute(node, "id") ?? ""]),
  );
}
