/**
 * Each address of a sink has a queue of its own, so that a full mailbox holds up nobody else. Those
 * that are at the same event get it in one mail all the same.
 */
import type { Delivery, DeliveryOutcome } from "@quorate/notifier";

export type OutcomeByMailbox = ReadonlyMap<string, DeliveryOutcome>;

interface Letter {
  readonly mailboxes: string[];
  readonly outcomes: Promise<OutcomeByMailbox>;
  /** Not later than now. */
  readonly send: () => void;
}

/** All hear of an event at nearly the same time. */
const GATHER_MS = 50;

export class SharedMail {
  readonly #size: number;
  readonly #send: (delivery: Delivery, mailboxes: readonly string[]) => Promise<OutcomeByMailbox>;
  readonly #letters = new Map<string, Letter>();

  /** `size`: how many mailboxes there are. */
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
    return outcomes.get(mailbox) ?? { kind: "failed", reason: `nothing was said of ${mailbox}` };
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
