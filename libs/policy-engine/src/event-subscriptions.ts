/** Who follows the events of this node: first what the outbox holds, then what is committed. */
import { type ClusterEvent, type LogIndex, compareEvents } from "@quorate/core";
import type { Replica } from "@quorate/replica";

type OnEvents = (events: readonly ClusterEvent[]) => void;

export class Outbox {
  readonly #replica: Pick<Replica, "outbox">;
  readonly #followers = new Set<OnEvents>();

  constructor(replica: Pick<Replica, "outbox">) {
    this.#replica = replica;
  }

  /** Events after the given place, in order. */
  after(place: { readonly index: LogIndex; readonly ordinal: number }): readonly ClusterEvent[] {
    return this.#replica.outbox.filter((event) => compareEvents(event, place as ClusterEvent) > 0);
  }

  /** Calls `onEvents` for everything committed from now on; returns the end of it. */
  follow(onEvents: OnEvents): () => void {
    this.#followers.add(onEvents);
    return () => void this.#followers.delete(onEvents);
  }

  publish(events: readonly ClusterEvent[]): void {
    for (const follower of this.#followers) follower(events);
  }
}
