/**
 * Delivers events to one recipient. Built-in sinks and user modules both implement this interface.
 * See retry-policy.ts for retries.
 */
import type { ClusterEvent } from "@quorate/core";
import type { Position } from "./outbox-position.ts";

export interface EventSink {
  /**
   * Delivers one event. After a failure, this method is called again with the same event until the
   * event is delivered or dead-lettered. An exception counts as the outcome `failed`.
   */
  deliver(delivery: Delivery): Promise<DeliveryOutcome>;
  close?(): void | Promise<void>;
}

export interface Delivery {
  readonly event: ClusterEvent;
  /**
   * The delivery's id, which is the same on every retry so that the recipient can detect
   * duplicates.
   */
  readonly id: string;
  /**
   * Every event up to this outbox position has been delivered to this recipient, dead-lettered or
   * filtered out. Default: the beginning of the outbox.
   */
  readonly after?: Position;
  /**
   * The events queued behind `event`. Set only for the event archive, which may accept the first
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
   * `isExpected` means that a planned change caused the loss, so the loss is not reported.
   */
  | { readonly kind: "behind"; readonly after: Position; readonly isExpected?: true }
  /** The recipient is deliberately disabled. The event is skipped, and no failure is reported. */
  | { readonly kind: "off"; readonly reason: string }
  /** A temporary failure. */
  | {
      readonly kind: "failed";
      readonly reason: string;
      /** The retry delay requested by the recipient. */
      readonly retryAfterMs?: number;
      /** True if the failure may be specific to this event, so that another event could succeed. */
      readonly isOfEvent?: true;
      /** True if the recipient itself reported the failure, so this node does reach it. */
      readonly isAnswer?: true;
    }
  /** No delivery can succeed until a setting is fixed, in Quorate or at the recipient. */
  | { readonly kind: "misconfigured"; readonly reason: string }
  /** The recipient permanently rejects this event, but may accept others. */
  | { readonly kind: "refused"; readonly reason: string }
  /** The recipient has unsubscribed. */
  | { readonly kind: "gone"; readonly reason: string };
