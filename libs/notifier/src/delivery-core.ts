/**
 * Delivers the events in the outbox to the recipients in this notifier's share: normally all of
 * them on the DC's node, and none elsewhere. Each recipient gets every event that matches its
 * filters at least once. After another notifier takes over, events beyond the committed cursor are
 * sent again with the same id. Source: decision "Events" and invariant 6.
 */
import type { ClusterEvent, MonotonicMs, SinkReach, WallMs } from "@quorate/core";
import { ALL_SINKS, type Share, isInShare } from "./delivery-share.ts";
import type { KeptCursor } from "./start-position.ts";
import { DerivedCursors } from "./sink-and-orphan-outbox-cursors.ts";
import { BEGINNING, type Position } from "./outbox-position.ts";
import {
  type DeliveryLimits,
  Recipient,
  type RecipientEffect,
  type RecipientStatus,
} from "./recipient.ts";
import type { Route } from "./routing.ts";
import type { Silence } from "./silence.ts";
import type { DeliveryOutcome } from "./sink.ts";
import { bySink } from "./sink-reach.ts";

export type DeliveryInput =
  /**
   * Starts delivery at the given cursors. A recipient without a cursor starts as described in
   * start-position.ts. If only the share changes, the recipients that stay in it keep their state.
   */
  | { readonly kind: "activate"; readonly cursors: readonly KeptCursor[]; readonly share?: Share }
  /** `isMixed` is true while a notifier of the previous release may take over. */
  | { readonly kind: "versions"; readonly isMixed: boolean }
  /** The outcome of a heartbeat, which bypasses the queue. */
  | {
      readonly kind: "pinged";
      readonly recipient: string;
      readonly outcome: DeliveryOutcome;
      readonly startedMs: MonotonicMs;
      readonly isFailing: boolean;
    }
  /**
   * Names the recipients that were already reported as failing, so that their recovery is reported
   * too.
   */
  | { readonly kind: "troubled"; readonly recipients: readonly string[] }
  /**
   * Recipients were added, removed or changed. `cursors` applies only to new recipients. Existing
   * recipients keep their position and their in-flight deliveries.
   */
  | {
      readonly kind: "routes";
      readonly routes: readonly Route[];
      readonly cursors: readonly KeptCursor[];
    }
  /**
   * Another notifier is taking over. No new delivery starts, but late results are still committed
   * to avoid duplicates.
   */
  | { readonly kind: "yield" }
  /** Drops all delivery state. Late results are ignored. */
  | { readonly kind: "deactivate" }
  /**
   * The complete current list of silences (periods in which notifications are suppressed). This
   * input must precede the `activate` input.
   */
  | { readonly kind: "silences"; readonly silences: readonly Silence[] }
  /**
   * This notifier is shutting down. No new delivery starts, but results are still committed.
   * `isReplaced` is true if a notifier with a new configuration will replace it.
   */
  | { readonly kind: "drain"; readonly isReplaced?: boolean }
  /** An event read by the subscription `followId`. */
  | {
      readonly kind: "event";
      readonly recipient: string;
      readonly followId: number;
      readonly event: ClusterEvent;
    }
  /** The outcome of the delivery `deliveryId`. */
  | {
      readonly kind: "answered";
      readonly recipient: string;
      readonly deliveryId: number;
      readonly outcome: DeliveryOutcome;
    }
  | {
      readonly kind: "committed";
      readonly recipient: string;
      readonly position: Position;
      readonly ok: boolean;
    }
  /**
   * A test notification, which bypasses the queue, was delivered. Queued events can be retried now.
   */
  | { readonly kind: "worked"; readonly recipient: string }
  /**
   * Reports whether the dead letter `letterId` (the record of an undeliverable event) was committed
   * to the Raft log.
   */
  | {
      readonly kind: "recorded";
      readonly recipient: string;
      readonly letterId: number;
      readonly ok: boolean;
    }
  /** Time has passed; see `nextWakeMs`. */
  | { readonly kind: "tick" };

/** The effects of one step may be performed concurrently. */
export type DeliveryEffect = RecipientEffect;

export interface DeliveryCore {
  /** `wallMs` is the wall-clock time. It defaults to `nowMs`, for tests. */
  step(input: DeliveryInput, nowMs: MonotonicMs, wallMs?: WallMs): readonly DeliveryEffect[];
  /** Returns when the next `tick` is due, or null if no timer is pending. */
  nextWakeMs(): MonotonicMs | null;
  /** True while this is the default notifier: that on the DC's node, or its substitute. */
  active(): boolean;
  /** True while this notifier delivers to the recipient. */
  delivers(recipient: string): boolean;
  /** Reports how this node reaches the sinks that it delivers to. */
  reach(nowMs: MonotonicMs): readonly SinkReach[];
  /**
   * Returns a recipient's read position in the outbox, or the beginning for an unknown recipient.
   */
  position(recipient: string): Position;
  /** Returns each recipient's status in route order. Empty while inactive. */
  status(): readonly RecipientStatus[];
}

export const DELIVERY_DEFAULTS: DeliveryLimits = {
  retryMs: { first: 500, max: 30_000 },
  failingAfterMs: 60_000,
  deadLetterAfter: null,
  queueMax: 256,
  // The outbox is trimmed to 20,000 events
  lookAheadMax: 25_000,
  // If the notifier is killed, events delivered since the last commit are delivered again.
  commitIntervalMs: 50,
};

interface Active {
  readonly recipients: ReadonlyMap<string, Recipient>;
  readonly derivedCursors: DerivedCursors;
}

export function createDeliveryCore(options: {
  readonly routes: readonly Route[];
  readonly limits: DeliveryLimits;
}): DeliveryCore {
  const { limits } = options;
  let { routes } = options;
  let silences: readonly Silence[] = [];
  let share = ALL_SINKS;
  let isMixed = false;
  let isDraining = false;
  let isYielding = false;
  /** Wall-clock time minus monotonic time. */
  let aheadMs = 0;
  let active: Active | null = null;
  let lastId = 0;
  const nextId = (): number => (lastId += 1);

  /**
   * Builds the delivery state for the configured recipients. Recipients that are already in
   * `present` keep their state.
   */
  function begin(
    cursors: readonly KeptCursor[],
    nowMs: MonotonicMs,
    present: Active["recipients"] = new Map(),
  ): Active {
    const known = new Map(cursors.map((kept) => [kept.recipient, kept]));
    const recipients = new Map(
      routes
        .filter((route) => isInShare(share, route))
        .map((route) => {
          const { position: cursor = BEGINNING, isNew = false } = known.get(route.name) ?? {};
          const parts = { route, limits, cursor, isNew, silences, nextId, wallMs: nowMs + aheadMs };
          const recipient = present.get(route.name) ?? new Recipient(parts);
          recipient.useRoute(route);
          return [route.name, recipient];
        }),
    );
    const times = { intervalMs: limits.commitIntervalMs, nowMs };
    const derivedCursors = new DerivedCursors({ routes, recipients, cursors, share, ...times });
    return { recipients, derivedCursors };
  }

  function change(cursors: readonly KeptCursor[], nowMs: MonotonicMs): readonly DeliveryEffect[] {
    const present = active?.recipients ?? new Map<string, Recipient>();
    active = begin(cursors, nowMs, isYielding ? new Map() : present);
    isYielding = false;
    const { recipients } = active;
    const gone = [...present.keys()].filter((name) => !recipients.has(name));
    return gone.map((recipient) => ({ kind: "unfollow", recipient }));
  }

  function all(): readonly Recipient[] {
    return [...(active?.recipients.values() ?? [])];
  }

  /** Each recipient reads its own copy of an event. One copy is enough for all their backlogs. */
  function shared(event: ClusterEvent): ClusterEvent {
    for (const recipient of all()) {
      const copy = recipient.copyOf(event);
      if (copy !== undefined) return copy;
    }
    return event;
  }

  function drain(wallMs: WallMs, isReplaced: boolean): readonly DeliveryEffect[] {
    isDraining = true;
    for (const recipient of all()) recipient.drain();
    active?.derivedCursors.hurry();
    return isReplaced ? all().flatMap((recipient) => recipient.flush(wallMs)) : [];
  }

  function take(input: DeliveryInput, nowMs: MonotonicMs): readonly DeliveryEffect[] {
    switch (input.kind) {
      case "activate":
        if (isDraining && active !== null) return [];
        share = input.share ?? ALL_SINKS;
        return change(input.cursors, nowMs);
      case "versions":
        ({ isMixed } = input);
        return [];
      case "pinged": {
        const { recipient, outcome, startedMs, isFailing } = input;
        active?.recipients.get(recipient)?.pinged(outcome, startedMs, isFailing);
        return [];
      }
      case "troubled":
        for (const name of input.recipients) active?.recipients.get(name)?.noteAlarm();
        return [];
      case "yield":
        isYielding = active !== null;
        for (const recipient of all()) recipient.drain();
        active?.derivedCursors.hurry();
        return [];
      case "routes":
        if (isDraining) return [];
        ({ routes } = input);
        if (active === null || isYielding) return [];
        return change(input.cursors, nowMs);
      case "deactivate": {
        const names = [...(active?.recipients.keys() ?? [])];
        active = null;
        isYielding = false;
        return names.map((recipient) => ({ kind: "unfollow", recipient }));
      }
      case "silences":
        ({ silences } = input);
        for (const recipient of all()) recipient.useSilences(silences);
        return [];
      case "drain":
        return drain(nowMs + aheadMs, input.isReplaced === true);
      case "event": {
        const now = { nowMs, wallMs: nowMs + aheadMs, isMixed };
        active?.recipients.get(input.recipient)?.take(input.followId, shared(input.event), now);
        return [];
      }
      case "answered": {
        const { recipient, deliveryId, outcome } = input;
        return active?.recipients.get(recipient)?.answered(deliveryId, outcome, nowMs) ?? [];
      }
      case "committed": {
        const { recipient, position, ok } = input;
        active?.recipients.get(recipient)?.committed(position, ok, nowMs);
        active?.derivedCursors.committed(recipient, position, { ok, nowMs });
        return [];
      }
      case "recorded": {
        const { recipient, letterId, ok } = input;
        active?.recipients.get(recipient)?.recorded(letterId, ok, nowMs);
        return [];
      }
      case "worked":
        return active?.recipients.get(input.recipient)?.worked() ?? [];
      case "tick":
        return [];
    }
  }

  return {
    step(input, nowMs, wallMs = nowMs) {
      aheadMs = wallMs - nowMs;
      const effects = take(input, nowMs);
      const next = all().flatMap((recipient) => recipient.advance(nowMs, wallMs));
      return [...effects, ...next, ...(active?.derivedCursors.advance(nowMs) ?? [])];
    },
    nextWakeMs() {
      const own = all().map((recipient) => recipient.nextWakeMs(aheadMs));
      const wakes = [...own, ...(active?.derivedCursors.wakesMs() ?? [])].filter(
        (wake) => wake !== null,
      );
      return wakes.length === 0 ? null : Math.min(...wakes);
    },
    active: () => active !== null && !isYielding && share.isDefault,
    delivers: (recipient) => !isYielding && active?.recipients.has(recipient) === true,
    reach: (nowMs) => (isYielding ? [] : bySink(all().map((one) => one.reach(nowMs)))),
    position: (recipient) => active?.recipients.get(recipient)?.position() ?? BEGINNING,
    status: () => (isYielding ? [] : all().map((recipient) => recipient.status())),
  };
}
