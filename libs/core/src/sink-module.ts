/** The interface of a user-supplied notification module (`kind: module` in quorate.yaml). */
import type { ClusterEvent } from "./event.ts";

/**
 * The function that the module exports by default. The function must return only once the event is
 * delivered. If it throws, the same event is retried later.
 */
export type SinkModule = (call: SinkCall) => SinkAnswer | Promise<SinkAnswer>;

export interface SinkCall {
  readonly event: ClusterEvent;
  /** The event's unique id, which is the same on every retry. */
  readonly id: string;
  readonly cluster: string;
  /** The sink's `settings` from quorate.yaml. */
  readonly settings: Readonly<Record<string, string>>;
}

/** Return `refused` with a reason to reject the event permanently. */
export type SinkAnswer = { readonly refused: string } | void;
