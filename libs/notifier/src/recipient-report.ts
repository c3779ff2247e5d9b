/** Derives each recipient's status from replicated state: events, cursors and dead letters. */
import type { ClusterEvent, WallMs } from "@quorate/core";
import type { KeptCursor } from "./start-position.ts";
import type { ListedRecipient } from "./recipients-document.ts";
import { type Position, comparePositions, positionOf } from "./outbox-position.ts";
import { type Route, isNamed, wants } from "./routing.ts";
import { inForce } from "./silence-list.ts";
import { type Silence, isSilencing } from "./silence.ts";

export interface Known {
  readonly recipients: readonly ListedRecipient[];
  readonly cursors: readonly KeptCursor[];
  readonly outbox: readonly ClusterEvent[];
  /** For each dead letter (undeliverable event), the name of its recipient. */
  readonly givenUpFor: readonly string[];
  readonly silences: readonly Silence[];
  readonly nowMs: WallMs;
}

/** `failing` means that deliveries currently fail, and `ended` that the recipient unsubscribed. */
export type RecipientState = "ok" | "failing" | "ended";

export interface RecipientReport extends ListedRecipient {
  readonly state: RecipientState;
  /** When and why deliveries stopped working, or null if the state is "ok". */
  readonly trouble: { readonly sinceMs: WallMs; readonly reason: string } | null;
  readonly waiting: number;
  readonly deadLetters: number;
  readonly silences: readonly Silence[];
}

const STATES: Readonly<Record<string, RecipientState>> = {
  "notifier.delivery-failing": "failing",
  "notifier.delivery-recovered": "ok",
  "notifier.recipient-ended": "ended",
  "notifier.test-ended": "failing",
};

export function reportRecipients(known: Known): readonly RecipientReport[] {
  const stateEvents = known.outbox.filter(({ type }) => Object.hasOwn(STATES, type));
  return known.recipients.map(({ kind, route }) => {
    const last = stateEvents.findLast(({ data }) => data["recipient"] === route.name);
    const isOver = last === undefined || (isTest(last) && hasPassed(route, last, known));
    const state = isOver ? "ok" : (STATES[last.type] ?? "ok");
    const isWell = state === "ok" || last === undefined;
    return {
      kind,
      route,
      state,
      trouble: isWell ? null : { sinceMs: last.atMs, reason: last.data["reason"] ?? "" },
      waiting: state === "ended" ? 0 : waitingFor(route, known),
      deadLetters: known.givenUpFor.filter((name) => isNamed(route, name)).length,
      silences: known.silences.filter(
        (silence) => inForce(silence, known.nowMs) && isSilencing(silence, route),
      ),
    };
  });
}

function isTest({ type }: ClusterEvent): boolean {
  return type === "notifier.test-ended";
}

/** True if the recipient accepted the test notification or a later event. */
function hasPassed(route: Route, test: ClusterEvent, { cursors, outbox }: Known): boolean {
  if (test.data["outcome"] === "delivered") return true;
  const position = positionFor(route, cursors);
  if (position === null) return false;
  return outbox.some((event) => {
    const at = positionOf(event);
    const isBetween =
      comparePositions(at, positionOf(test)) > 0 && comparePositions(at, position) <= 0;
    return isBetween && wants(route, event);
  });
}

function waitingFor(route: Route, { cursors, outbox }: Known): number {
  const position = positionFor(route, cursors);
  if (position === null) return 0; // no cursor yet: delivery has not started
  const later = outbox.filter((event) => comparePositions(positionOf(event), position) > 0);
  return later.filter((event) => wants(route, event)).length;
}

function positionFor({ name }: Route, cursors: readonly KeptCursor[]): Position | null {
  return cursors.find(({ recipient }) => recipient === name)?.position ?? null;
}
