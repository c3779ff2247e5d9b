/**
 * Combines concurrent deliveries of one event to the addresses of an e-mail sink into a single
 * mail. Each address still has its own queue, so a full mailbox does not delay the other addresses.
 */
import type { Delivery, DeliveryOutcome } from "@quorate/notifier";

export type OutcomeByMailbox = ReadonlyMap<string, DeliveryOutcome>;

interface Letter {
  readonly mailboxes: string[];
  readonly outcomes: Promise<OutcomeByMailbox>;
  /** Sends the mail now, without waiting for more addresses. */
  readonly send: () => void;
}

/**
 * How long a mail waits for the same event to become due for the sink's other addresses, which
 * normally happens at almost the same time.
 */
const GATHER_MS = 50;

export class CombinedMail {
  readonly #size: number;
  readonly #send: (delivery: Delivery, mailboxes: readonly string[]) => Promise<OutcomeByMailbox>;
  readonly #letters = new Map<string, Letter>();

  /** `size` is the number of addresses in the sink. */
  constructor(options: {
    readonly size: number;
    readonly send: (delivery: Delivery, mailboxes: readonly string[]) => Promise<OutcomeByMailbox>;
  }) {
    this.#size = options.size;
    this.#send = options.send;
  }

  async deliver(delivery: Delivery, mailbox: string): Promise<DeliveryOutcome> {
    const letter = this.#letters.get(delivery.id) ?? this.#begin(delivery);
    letter.mailboxes.push(mailbox);
    if (letter.mailboxes.length === this.#size) letter.send();
    const outcomes = await letter.outcomes;
    return outcomes.get(mailbox) ?? { kind: "failed", reason: `no delivery result for ${mailbox}` };
  }

  #begin(delivery: Delivery): Letter {
    const mailboxes: string[] = [];
    let send = (): void => {};
    const gathered = new Promise<void>((resolve) => {
      const timer = setTimeout(resolve, GATHER_MS);
      send = () => {
        clearTimeout(timer);
        resolve();
      };
    });
    const outcomes = gathered.then(() => {
      this.#letters.delete(delivery.id);
      return this.#send(delivery, mailboxes);
    });
    const letter = { mailboxes, outcomes, send };
    this.#letters.set(delivery.id, letter);
    return letter;
  }
}
