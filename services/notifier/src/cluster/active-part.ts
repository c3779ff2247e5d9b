/** What this notifier does while it is the one that delivers. */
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
  /** Of this time of delivering. */
  #over = new AbortController();
  /** Of the recipients that there are now. */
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

  /** Rejects when it cannot find out where from. */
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

  /** Nothing more is read. What is under way may end. */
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

  /** So that all nodes can say who gets what. */
  #tellRecipients(): void {
    const { book, cluster, node } = this.#options;
    this.#changed.abort();
    this.#changed = new AbortController();
    const { signal: end } = this.#changed;
    void tellRecipients({ recipients: book.all(), cluster, node, end });
  }

  /** Until it has read them, or another notifier delivers. */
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
