/**
 * EventService: lists and streams events from the outbox, and stores each recipient's cursor (its
 * delivery position).
 */
import { setImmediate as nextTurn } from "node:timers/promises";
import { mayReadAll } from "@quorate/access";
import { matchesQuery } from "@quorate/notifier";
import type { Engine, EventSubscriptions } from "@quorate/policy-engine";
import { hasGapAfter } from "@quorate/replica";
import { type ClusterEvent, QuorateError, compareEvents, reasonOf } from "@quorate/core";
import { type Logger, type RpcStream, rpcHandler, rpcStreamHandler } from "@quorate/runtime";
import {
  type CommitCursorRequestProto,
  type EventServiceServer,
  type FollowRequestProto,
  type FollowResponseProto,
  type ListEventsRequestProto,
  type ListEventsResponseProto,
  clusterEventToProto,
  eventSeverityFromProto,
} from "@quorate/wire";
import type { CallerOf } from "../listeners/access-guard.ts";
import { publishedEvent } from "./prepare-event-for-clients.ts";
import { reportLiveness } from "./stream-liveness.ts";
import type { Requests } from "./submit-to-log.ts";

export interface EventServiceOptions {
  readonly engine: Engine;
  readonly requests: Requests;
  readonly subscriptions: EventSubscriptions;
  /** Identifies the caller. If absent, every caller may read everything. */
  readonly callerOf?: CallerOf;
  readonly log: Logger;
}

/**
 * The maximum number of events queued for one reader. A reader that falls further behind must
 * reconnect and resume from its last position.
 */
const BACKLOG_MAX = 50_000;
/**
 * The number of stored events sent per event loop turn. The limit lets a leader keep sending Raft
 * heartbeats.
 */
const AT_ONCE = 250;
const PAGE = { usual: 100, max: 1_000 };
const START = { index: 0, ordinal: 0 };

export function createEventService(options: EventServiceOptions): EventServiceServer {
  const { engine, requests, subscriptions, callerOf, log } = options;
  const { replica } = engine;

  function forReader(
    events: readonly ClusterEvent[],
    call: object,
  ): ListEventsResponseProto["events"] {
    const hasValues = events.some(
      ({ type, original }) => (original?.type ?? type) === "cib.changed",
    );
    const seesValues =
      hasValues && (callerOf === undefined || mayReadAll(replica.cib, callerOf(call)));
    const audience = { founding: replica.founding, seesValues };
    return events.map((event) => clusterEventToProto(publishedEvent(event, audience)));
  }

  /** True if the position is of an earlier cluster, or of a log that was rolled back. */
  async function isForeign({ fromIndex, founding }: FollowRequestProto): Promise<boolean> {
    // This node may only lag behind the one that the reader has left
    if (fromIndex > replica.applied)
      await requests
        .ask((requestId) => ({ kind: "read", requestId }))
        .catch((cause: unknown) => {
          // Whatever the reason, the reader must try again or elsewhere
          const message = `this node has not reached the position yet: ${reasonOf(cause)}`;
          throw new QuorateError("QUORATE_NO_QUORUM", message, { cause });
        });
    if (founding) return fromIndex > replica.applied || founding !== replica.founding;
    if (fromIndex <= replica.applied) return false;
    // A reader that sends no `founding` would drop all earlier events as duplicates
    const message = `the log ends at ${replica.applied}, so the position ${fromIndex} is not of this cluster`;
    throw new QuorateError("QUORATE_NOT_FOUND", `${message}. Start without a position`);
  }

  async function follow(
    request: FollowRequestProto,
    stream: RpcStream<FollowResponseProto>,
    call: object,
  ): Promise<void> {
    let isOver = false;
    stream.onClose(() => {
      isOver = true;
    });
    const { fromIndex, fromOrdinal, fromNow, live, type } = request;
    if (live) reportLiveness(request, stream, engine);
    const startsAnew = !fromNow && fromIndex > 0 && (await isForeign(request));
    if (isOver) return;
    const asked = startsAnew ? START : { index: fromIndex, ordinal: fromOrdinal };
    const { index, ordinal } = fromNow ? (subscriptions.after(START).at(-1) ?? START) : asked;
    const from = { index, ordinal };
    if (fromNow || startsAnew) stream.send({ event: null, start: from });
    let gap = startsAnew || hasGapAfter(replica.outbox, from);
    const send = (events: readonly ClusterEvent[]): void => {
      for (const event of forReader(events, call)) {
        if (type && event.type !== type) continue;
        stream.send(gap ? { event, gap } : { event });
        gap = false;
      }
    };
    let past = subscriptions.after(from);
    while (past.length > AT_ONCE) {
      send(past.slice(0, AT_ONCE));
      const last = past[AT_ONCE - 1]!;
      await Promise.all([nextTurn(), stream.drained()]);
      if (isOver) return;
      past = subscriptions.after(last);
    }
    // Send the remaining stored events and subscribe in the same event loop turn, so that no event
    // is missed in between
    send(past);
    if (!live) stream.end();
    else stream.onClose(subscriptions.follow(send));
  }

  function listEvents(
    { limit, page, severityMin, ...filter }: ListEventsRequestProto,
    call: object,
  ): ListEventsResponseProto {
    const query = {
      ...filter,
      severityMin: severityMin ? eventSeverityFromProto(severityMin) : null,
    };
    const isOnPage = (event: ClusterEvent): boolean => !page || compareEvents(event, page) < 0;
    const found = subscriptions
      .after(START)
      .filter((event) => isOnPage(event) && matchesQuery(event, query));
    const listed = found.slice(-Math.min(limit || PAGE.usual, PAGE.max)).toReversed();
    const last = listed.length < found.length ? listed.at(-1) : undefined;
    const nextPage = last && { index: last.index, ordinal: last.ordinal };
    return { events: forReader(listed, call), nextPage };
  }

  return {
    follow: rpcStreamHandler(follow, { log, backlogMax: BACKLOG_MAX }),
    listEvents: rpcHandler(listEvents, log),
    commitCursor: rpcHandler(async ({ cursor }: CommitCursorRequestProto) => {
      if (cursor === undefined || cursor === null)
        throw new QuorateError("QUORATE_WIRE_INVALID", "CommitCursorRequest.cursor is missing");
      await requests.submit(() => ({
        kind: "cursor",
        recipient: cursor.recipient,
        index: cursor.index,
        ordinal: cursor.ordinal,
      }));
      return { isElsewhere: engine.raftStatus.role !== "leader" };
    }, log),
    cursors: rpcHandler(
      () => ({
        cursors: [...replica.cursors].map(([recipient, place]) => ({ recipient, ...place })),
      }),
      log,
    ),
  };
}
