/**
 * Serves the event subscribers on this node: first the stored events from the outbox, then new
 * events as log entries are committed.
 */
import { type ClusterEvent, type LogIndex, compareEvents } from "@quorate/core";
import type { Replica } from "@quorate/replica";

type OnEvents = (events: readonly ClusterEvent[]) => void;

export class Outbox {
  readonly #replica: Pick<Replica, "outbox">;
  readonly #followers = new Set<OnEvents>();

  constructor(replica: Pick<Replica, "outbox">) {
    this.#replica = replica;
  }

  /** Returns the stored events after the given position, in order. */
  after(place: { readonly index: LogIndex; readonly ordinal: number }): readonly ClusterEvent[] {
    return this.#replica.outbox.filter((event) => compareEvents(event, place as ClusterEvent) > 0);
  }

  /** Calls `onEvents` for all future events. Returns a function that unsubscribes. */
  follow(onEvents: OnEvents): () => void {
    this.#followers.add(onEvents);
    return () => void this.#followers.delete(onEvents);
  }

  publish(events: readonly ClusterEvent[]): void {
    for (const follower of this.#followers) follower(events);
  }
}
