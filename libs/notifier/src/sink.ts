/**
 * How one recipient is notified of events. The kinds that come with Quorate and modules of users
 * look the same to the notifier. When and how often something is tried again: retry-policy.ts.
 */
import type { ClusterEvent } from "@quorate/core";
import type { Position } from "./position.ts";

export interface EventSink {
  /**
   * Called for one event at a time, and again with the same one until that is settled. What it
   * throws counts as `failed`.
   */
  deliver(delivery: Delivery): Promise<DeliveryOutcome>;
  close?(): void | Promise<void>;
}

export interface Delivery {
  readonly event: ClusterEvent;
  /** The same at every try, so that the recipient can tell a repetition. */
  readonly id: string;
  /** Everything up to here is settled for this recipient. Default: nothing is. */
  readonly after?: Position;
  /** Those that wait behind it. Only a copy is told, which may take some of them along, in order. */
  readonly next?: readonly ClusterEvent[];
}

/** Reasons are for people, and hold no secret. */
export type DeliveryOutcome =
  /** `more`: so many of `next` too. Default: none. */
  | { readonly kind: "delivered"; readonly more?: number }
  /**
   * It has lost what it once took: delivery goes on from the event that follows this place.
   * `isExpected`: a planned change emptied it, so no alarm is raised.
   */
  | { readonly kind: "behind"; readonly after: Position; readonly isExpected?: true }
  /** It is switched off on purpose: events pass, and nobody is told. */
  | { readonly kind: "off"; readonly reason: string }
  /** Not now. */
  | {
      readonly kind: "failed";
      readonly reason: string;
      /** The recipient said when. */
      readonly retryAfterMs?: number;
      /** The recipient looked at this event: another one may fare better. */
      readonly isOfEvent?: true;
    }
  /** Nothing gets through until somebody changes a setting, here or there. */
  | { readonly kind: "misconfigured"; readonly reason: string }
  /** The recipient will never take this event, but may take others. */
  | { readonly kind: "refused"; readonly reason: string }
  /** The recipient wants no more events. */
  | { readonly kind: "gone"; readonly reason: string };
