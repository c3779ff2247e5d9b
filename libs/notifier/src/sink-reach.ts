/** Tracks whether this node reaches a recipient, so that another node can take over if not. */
import type { MonotonicMs, SinkReach } from "@quorate/core";
import type { Route } from "./routing.ts";
import type { DeliveryOutcome } from "./sink.ts";

/** JetStream elects new leaders after the loss of a node. No other node could write meanwhile. */
const ARCHIVE_ELECTION_MS = 9_000;

export class Reach {
  #isReached = false;
  /** When the first of the consecutive unanswered attempts began. */
  #unansweredSinceMs: MonotonicMs | null = null;

  /** Any answer, even a refusal, shows that another node would do no better. */
  tried(outcome: DeliveryOutcome, startedMs: MonotonicMs): void {
    this.#isReached = outcome.kind === "delivered";
    if (isUnanswered(outcome)) this.#unansweredSinceMs ??= startedMs;
    else this.#unansweredSinceMs = null;
  }

  report(route: Route, nowMs: MonotonicMs): Omit<SinkReach, "failing"> {
    const allowedMs = route.isCopy === true ? ARCHIVE_ELECTION_MS : 0;
    const unreachedMs = Math.round(nowMs - (this.#unansweredSinceMs ?? nowMs) - allowedMs);
    const sink = route.sink ?? route.name;
    return { sink, isReached: this.#isReached, unreachedMs: Math.max(unreachedMs, 0) };
  }
}

function isUnanswered(outcome: DeliveryOutcome): boolean {
  if (outcome.kind !== "failed") return false;
  const { isAnswer, isOfEvent, retryAfterMs } = outcome;
  return isAnswer !== true && isOfEvent !== true && retryAfterMs === undefined;
}

/** Combines the reports for the addresses of each sink. */
export function bySink(reports: readonly SinkReach[]): readonly SinkReach[] {
  return [...Map.groupBy(reports, ({ sink }) => sink)].map(([sink, parts]) => {
    const unreachedMs = Math.max(...parts.map((part) => part.unreachedMs));
    const isReached = unreachedMs === 0 && parts.some((part) => part.isReached);
    return { sink, isReached, unreachedMs, failing: parts.flatMap(({ failing }) => failing) };
  });
}

/** Adds an empty report for each other sink, because a sink without a report counts as removed. */
export function withIdleSinks(
  reports: readonly SinkReach[],
  routes: readonly Route[],
): readonly SinkReach[] {
  const idle = { isReached: false, unreachedMs: 0, failing: [] };
  return bySink([...reports, ...routes.map(({ name, sink = name }) => ({ sink, ...idle }))]);
}
