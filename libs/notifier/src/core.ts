/**
 * Delivery of the outbox to all recipients while this instance is the active one (it stands beside
 * the DC). Every event that a recipient wants is delivered at least once and in order; what was not
 * yet committed when another instance takes over is delivered again, with the same event id.
 * Source: decision D9 and invariant 6.
 */
import type { ClusterEvent, MonotonicMs, WallMs } from "@quorate/core";
import type { KeptCursor } from "./first-place.ts";
import { Followers } from "./followers.ts";
import { BEGINNING, type Position } from "./position.ts";
import {
  type DeliveryLimits,
  Recipient,
  type RecipientEffect,
  type RecipientStatus,
} from "./recipient.ts";
import type { Route } from "./routing.ts";
import type { Silence } from "./silence.ts";
import type { DeliveryOutcome } from "./sink.ts";

export type DeliveryInput =
  /**
   * This instance is to deliver, from these cursors on; a recipient without one begins with the
   * oldest event kept.
   */
  | { readonly kind: "activate"; readonly cursors: readonly KeptCursor[] }
  /** Others were told that these get nothing: when they do again, they are told of that too. */
  | { readonly kind: "troubled"; readonly recipients: readonly string[] }
  /**
   * Recipients have come, gone or changed what they want; the cursors are for those that are new.
   * The others go on where they are, and what is under way to them counts.
   */
  | {
      readonly kind: "routes";
      readonly routes: readonly Route[];
      readonly cursors: readonly KeptCursor[];
    }
  /**
   * Another instance delivers from now on: nothing new is begun. What still arrives is committed,
   * so that it need not come twice.
   */
  | { readonly kind: "yield" }
  /** Everything under way is forgotten, results that still come are ignored. */
  | { readonly kind: "deactivate" }
  /** All that there are now. Known before `activate`. */
  | { readonly kind: "silences"; readonly silences: readonly Silence[] }
  /**
   * This instance is about to stop: nothing new is begun, results still count and are committed. It
   * is replaced when another follows in its place, with another configuration.
   */
  | { readonly kind: "drain"; readonly isReplaced?: boolean }
  /** Read for the `follow` with that id. */
  | {
      readonly kind: "event";
      readonly recipient: string;
      readonly followId: number;
      readonly event: ClusterEvent;
    }
  /** How the delivery with that id ended. */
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
  /** The recipient took something beside its events: what waits for it can go. */
  | { readonly kind: "worked"; readonly recipient: string }
  /** Whether the log keeps the dead letter with that id. */
  | {
      readonly kind: "recorded";
      readonly recipient: string;
      readonly letterId: number;
      readonly ok: boolean;
    }
  /** Time has passed; see `nextWakeMs`. */
  | { readonly kind: "tick" };

/** Effects of one step; they may be performed at the same time. */
export type DeliveryEffect = RecipientEffect;

export interface DeliveryCore {
  /** `wallMs`: the time of day; absent: `nowMs`, as in tests. */
  step(input: DeliveryInput, nowMs: MonotonicMs, wallMs?: WallMs): readonly DeliveryEffect[];
  /** When a `tick` is next of use; null when only inputs can change anything. */
  nextWakeMs(): MonotonicMs | null;
  active(): boolean;
  /**
   * From where a recipient's reading of the outbox goes on; the beginning for one that is not
   * known.
   */
  position(recipient: string): Position;
  /** In the order of the routes; empty while not active. */
  status(): readonly RecipientStatus[];
}

export const DELIVERY_DEFAULTS: DeliveryLimits = {
  retryMs: { first: 500, max: 30_000 },
  failingAfterMs: 60_000,
  deadLetterAfter: null,
  queueMax: 256,
  // What was delivered since the last one comes again when the notifier is killed
  commitIntervalMs: 50,
};

interface Active {
  readonly recipients: ReadonlyMap<string, Recipient>;
  readonly followers: Followers;
}

export function createDeliveryCore(options: {
  readonly routes: readonly Route[];
  readonly limits: DeliveryLimits;
}): DeliveryCore {
  const { limits } = options;
  let { routes } = options;
  let silences: readonly Silence[] = [];
  let isDraining = false;
  let isYielding = false;
  /** How far the time of day is ahead of the monotonic one. */
  let aheadMs = 0;
  let active: Active | null = null;
  let lastId = 0;
  const nextId = (): number => (lastId += 1);

  /** `present`: recipients that go on. */
  function begin(
    cursors: readonly KeptCursor[],
    nowMs: MonotonicMs,
    present: Active["recipients"] = new Map(),
  ): Active {
    const known = new Map(cursors.map(({ recipient, position }) => [recipient, position]));
    const recipients = new Map(
      routes.map((route) => {
        const cursor = known.get(route.name) ?? BEGINNING;
        const recipient =
          present.get(route.name) ?? new Recipient({ route, limits, cursor, silences, nextId });
        recipient.useRoute(route);
        return [route.name, recipient];
      }),
    );
    const intervalMs = limits.commitIntervalMs;
    const followers = new Followers({ routes, recipients, cursors, intervalMs, nowMs });
    return { recipients, followers };
  }

  function change(cursors: readonly KeptCursor[], nowMs: MonotonicMs): readonly DeliveryEffect[] {
    if (active === null) return [];
    const { recipients: present } = active;
    active = begin(cursors, nowMs, present);
    const { recipients } = active;
    const gone = [...present.keys()].filter((name) => !recipients.has(name));
    return gone.map((recipient) => ({ kind: "unfollow", recipient }));
  }

  function all(): readonly Recipient[] {
    return [...(active?.recipients.values() ?? [])];
  }

  function drain(wallMs: WallMs, isReplaced: boolean): readonly DeliveryEffect[] {
    isDraining = true;
    for (const recipient of all()) recipient.drain();
    active?.followers.hurry();
    return isReplaced ? all().flatMap((recipient) => recipient.flush(wallMs)) : [];
  }

  function take(input: DeliveryInput, nowMs: MonotonicMs): readonly DeliveryEffect[] {
    switch (input.kind) {
      case "activate":
        if (isYielding) active = null;
        isYielding = false;
        active ??= begin(input.cursors, nowMs);
        return [];
      case "troubled":
        for (const name of input.recipients) active?.recipients.get(name)?.noteAlarm();
        return [];
      case "yield":
        isYielding = active !== null;
        for (const recipient of all()) recipient.drain();
        active?.followers.hurry();
        return [];
      case "routes":
        if (isDraining) return [];
        ({ routes } = input);
        if (isYielding) return [];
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
        const { recipient, followId, event } = input;
        active?.recipients.get(recipient)?.take(followId, event, nowMs + aheadMs);
        return [];
      }
      case "answered": {
        const { recipient, deliveryId, outcome } = input;
        return active?.recipients.get(recipient)?.answered(deliveryId, outcome, nowMs) ?? [];
      }
      case "committed": {
        const { recipient, position, ok } = input;
        active?.recipients.get(recipient)?.committed(position, ok, nowMs);
        active?.followers.committed(recipient, position, { ok, nowMs });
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
      return [...effects, ...next, ...(active?.followers.advance(nowMs) ?? [])];
    },
    nextWakeMs() {
      const own = all().map((recipient) => recipient.nextWakeMs(aheadMs));
      const wakes = [...own, ...(active?.followers.wakesMs() ?? [])].filter(
        (wake) => wake !== null,
      );
      return wakes.length === 0 ? null : Math.min(...wakes);
    },
    active: () => active !== null && !isYielding,
    position: (recipient) => active?.recipients.get(recipient)?.position() ?? BEGINNING,
    status: () => (isYielding ? [] : all().map((recipient) => recipient.status())),
  };
}
