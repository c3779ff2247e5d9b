/** Starts and stops the work that a notifier does only while it is active. */
import { setTimeout as pause } from "node:timers/promises";
import { SILENCES_DOCUMENT, parseSilences } from "@quorate/notifier";
import type { Clock, Logger } from "@quorate/runtime";
import type { ClusterClient } from "./cluster-client.ts";
import type { DeliveryDesk } from "../delivery-desk.ts";
import { NewsWatch } from "./news-watch.ts";
import type { OutboxClient } from "./outbox-client.ts";
import type { RecipientBook } from "../recipients/recipient-book.ts";
import { tellRecipients } from "../recipients/recipient-list.ts";
import { TestDesk } from "../test-desk.ts";

export interface ActivePartOptions {
  readonly book: RecipientBook;
  readonly desk: DeliveryDesk;
  readonly outbox: OutboxClient;
  readonly cluster: ClusterClient;
  readonly node: string;
  readonly clock: Clock;
  readonly log: Logger;
}

const RETRY_MS = 1_000;

export class ActivePart {
  readonly #options: ActivePartOptions;
  readonly #news: NewsWatch;
  /** Aborted when this notifier stops being active. */
  #over = new AbortController();
  /** Aborted when the set of recipients changes. */
  #changed = new AbortController();

  constructor(options: ActivePartOptions) {
    this.#options = options;
    const { book, desk, outbox, clock } = options;
    const onDelivered = (recipient: string): void => desk.post({ kind: "worked", recipient });
    const tests = new TestDesk({ ...options, recipients: () => book.all(), onDelivered });
    desk.onTried((recipient, event, outcome) => tests.tried(recipient, event, outcome));
    book.onChange(() => this.#tellRecipients());
    this.#news = new NewsWatch({
      outbox,
      clock,
      onTest: (test) => void tests.take(test),
      onSilences: () => void this.#obeySilences(),
    });
  }

  /** Starts delivery. Rejects if the cursors cannot be read. */
  async begin(): Promise<void> {
    const { book, desk, outbox, cluster } = this.#options;
    const [cursors, troubled] = await Promise.all([outbox.cursors(), cluster.troubled()]);
    const areKnown = await this.#readSilences();
    this.#over = new AbortController();
    await book.activate();
    desk.post({ kind: "troubled", recipients: troubled });
    this.#news.start(cursors);
    if (!areKnown) void this.#obeySilences();
  }

  /**
   * Stops watching the outbox for tests, silences and alert changes. Deliveries are not
   * interrupted.
   */
  pause(): void {
    this.#over.abort();
    this.#changed.abort();
    this.#news.stop();
    this.#options.book.stop();
  }

  end(): void {
    this.pause();
    this.#options.book.deactivate();
  }

  /** Publishes the recipient list, so that every node can show it. */
  #tellRecipients(): void {
    const { book, cluster, node } = this.#options;
    this.#changed.abort();
    this.#changed = new AbortController();
    const { signal: end } = this.#changed;
    void tellRecipients({ recipients: book.all(), cluster, node, end });
  }

  /** Retries reading the silences until that succeeds or this notifier stops being active. */
  async #obeySilences(): Promise<void> {
    const { signal } = this.#over;
    while (!signal.aborted && !(await this.#readSilences())) {
      await pause(RETRY_MS, undefined, { signal, ref: false }).catch(() => {});
    }
  }

  async #readSilences(): Promise<boolean> {
    const { desk, cluster } = this.#options;
    try {
      const { text } = await cluster.document(SILENCES_DOCUMENT);
      desk.post({ kind: "silences", silences: parseSilences(text) });
      return true;
    } catch {
      return false;
    }
  }
}
