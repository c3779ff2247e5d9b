/**
 * Delivers events to one recipient. Built-in sinks and user modules both implement this interface.
 * See retry-policy.ts for retries.
 */
import type { ClusterEvent } from "@quorate/core";
import type { Position } from "./position.ts";

export interface EventSink {
  /**
   * Called with one event at a time, and again with the same event until it is delivered or given
   * up. An exception counts as `failed`.
   */
  deliver(delivery: Delivery): Promise<DeliveryOutcome>;
  close?(): void | Promise<void>;
}

export interface Delivery {
  readonly event: ClusterEvent;
  /** The same on every attempt, so that the recipient can detect duplicates. */
  readonly id: string;
  /**
   * All of this recipient's events up to this outbox position are dealt with. Default: the
   * beginning of the outbox.
   */
  readonly after?: Position;
  /**
   * The events queued behind this one. Set only for the event archive, which may accept the first
   * few of them in the same delivery.
   */
  readonly next?: readonly ClusterEvent[];
}

/** A `reason` is shown to users and must not contain secrets. */
export type DeliveryOutcome =
  /** `more` is the number of events from `next` that were also delivered. Default 0. */
  | { readonly kind: "delivered"; readonly more?: number }
  /**
   * The recipient lost events that it had accepted, so delivery resumes after position `after`.
   * `isExpected` means that a planned change caused the loss, so no alarm is raised.
   */
  | { readonly kind: "behind"; readonly after: Position; readonly isExpected?: true }
  /** The recipient is deliberately disabled. The event is skipped without an alarm. */
  | { readonly kind: "off"; readonly reason: string }
  /** A temporary failure. */
  | {
      readonly kind: "failed";
      readonly reason: string;
      /** The retry delay requested by the recipient. */
      readonly retryAfterMs?: number;
      /** True if the failure may be specific to this event, so that another event could succeed. */
      readonly isOfEvent?: true;
    }
  /** No delivery can succeed until a setting is fixed, in Quorate or at the recipient. */
  | { readonly kind: "misconfigured"; readonly reason: string }
  /** The recipient permanently rejects this event, but may accept others. */
  | { readonly kind: "refused"; readonly reason: string }
  /** The recipient has unsubscribed. */
  | { readonly kind: "gone"; readonly reason: string };
