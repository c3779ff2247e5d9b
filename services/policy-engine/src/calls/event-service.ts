/**
 * EventService: streams events from the outbox, and stores each recipient's cursor (its delivery
 * position).
 */
import { setImmediate as nextTurn } from "node:timers/promises";
import type { Engine, Outbox } from "@quorate/policy-engine";
import { hasGapAfter } from "@quorate/replica";
import { type ClusterEvent, QuorateError } from "@quorate/core";
import { type Logger, rpcHandler, rpcStreamHandler } from "@quorate/runtime";
import {
  type CommitCursorRequestProto,
  type EventServiceServer,
  type FollowRequestProto,
  type FollowResponseProto,
  clusterEventToProto,
} from "@quorate/wire";
import { publishedEvent } from "./prepare-event-for-clients.ts";
import type { Requests } from "./submit-to-log.ts";

export interface EventServiceOptions {
  readonly engine: Engine;
  readonly requests: Requests;
  readonly outbox: Outbox;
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

export function createEventService({
  engine,
  requests,
  outbox,
  log,
}: EventServiceOptions): EventServiceServer {
  return {
    follow: rpcStreamHandler<FollowRequestProto, FollowResponseProto>(
      async ({ fromIndex, fromOrdinal, live }, stream) => {
        let isOver = false;
        stream.onClose(() => {
          isOver = true;
        });
        const from = { index: fromIndex, ordinal: fromOrdinal };
        let gap = hasGapAfter(engine.replica.outbox, from);
        const send = (events: readonly ClusterEvent[]): void => {
          const { founding } = engine.replica;
          for (const one of events) {
            const event = clusterEventToProto(publishedEvent(one, founding));
            stream.send(gap ? { event, gap } : { event });
            gap = false;
          }
        };
        let past = outbox.after(from);
        while (past.length > AT_ONCE) {
          send(past.slice(0, AT_ONCE));
          const last = past[AT_ONCE - 1]!;
          await Promise.all([nextTurn(), stream.drained()]);
          if (isOver) return;
          past = outbox.after(last);
        }
        // Send the remaining stored events and subscribe in the same event loop turn, so that no
        // event is missed in between
        send(past);
        if (!live) stream.end();
        else stream.onClose(outbox.follow(send));
      },
      { log, backlogMax: BACKLOG_MAX },
    ),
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
        cursors: [...engine.replica.cursors].map(([recipient, place]) => ({ recipient, ...place })),
      }),
      log,
    ),
  };
}
