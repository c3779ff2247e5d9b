/**
 * Serves the event subscribers on this node: first the stored events from the outbox, then new
 * events as log entries are committed.
 */
import { type ClusterEvent, type LogIndex, compareEvents } from "@quorate/core";
import type { Replica } from "@quorate/replica";

type OnEvents = (events: readonly ClusterEvent[]) => void;

export class EventSubscriptions {
  readonly #replica: Pick<Replica, "outbox">;
  readonly #followers = new Set<OnEvents>();
  /** The batches that the replica already holds, but that wait for a disk write. */
  #withheld: (readonly ClusterEvent[])[] = [];

  constructor(replica: Pick<Replica, "outbox">) {
    this.#replica = replica;
  }

  /** Returns the stored events after the given position, in order. */
  after(place: { readonly index: LogIndex; readonly ordinal: number }): readonly ClusterEvent[] {
    const [end] = this.#withheld.flat();
    return this.#replica.outbox.filter(
      (event) =>
        compareEvents(event, place) > 0 && (end === undefined || compareEvents(event, end) < 0),
    );
  }

  /**
   * Hides the events until they are published. A sole voter applies entries before they are
   * durable, so a crash could still take them back.
   */
  withhold(events: readonly ClusterEvent[]): void {
    this.#withheld.push(events);
  }

  /** Calls `onEvents` for all future events. Returns a function that unsubscribes. */
  follow(onEvents: OnEvents): () => void {
    this.#followers.add(onEvents);
    return () => void this.#followers.delete(onEvents);
  }

  publish(events: readonly ClusterEvent[]): void {
    this.#withheld = this.#withheld.filter((batch) => batch !== events);
    for (const follower of this.#followers) follower(events);
  }
}
