/**
 * Publishes to external nats-servers. Each message is confirmed either by a JetStream
 * acknowledgement or by a flush. A flush is sufficient because the server reports any permission
 * error before it answers the flush.
 */
import { setImmediate as nextTurn } from "node:timers/promises";
import { type NatsConnection, errors, headers } from "@nats-io/transport-node";
import { QuorateError, isQuorateError, reasonOf } from "@quorate/core";
import { type Link, type LinkOptions, openFirst } from "./bus-link.ts";
import { UNCONFIRMED, flawOf, storedAt } from "./jet-stream.ts";
import { sleep } from "../time/long-timer.ts";

export interface ExternalNatsOptions extends Omit<LinkOptions, "forServer" | "logins"> {
  readonly servers: readonly string[];
  /** If true, each message must be stored by a JetStream stream. */
  readonly isStored: boolean;
}

export interface ExternalNats {
  /**
   * Streams deduplicate by `msgId`. Rejects with:
   * - QUORATE_WIRE_INVALID if the message can never be accepted
   * - QUORATE_FORBIDDEN if the user lacks permission
   * - QUORATE_NOT_FOUND if no stream covers the subject
   * - QUORATE_TIMEOUT or QUORATE_DISCONNECTED if the outcome is unknown
   */
  publish(message: ExternalNatsMessage): Promise<void>;
  close(): Promise<void>;
}

export interface ExternalNatsMessage {
  readonly subject: string;
  readonly msgId: string;
  readonly payload: Uint8Array;
  readonly timeoutMs: number;
}

/** Connects on the first publish, and reconnects after the connection is lost. */
export function createExternalNats({
  servers,
  isStored,
  ...options
}: ExternalNatsOptions): ExternalNats {
  let link: Link | null = null;

  async function connected(): Promise<NatsConnection> {
    if (link === null || link.connection.isClosed()) link = await openFirst(servers, options);
    return link.connection;
  }

  async function send(message: ExternalNatsMessage): Promise<void> {
    const { subject, msgId, payload, timeoutMs } = message;
    const connection = await connected();
    const flaw = flawOf(subject, payload, connection.info?.max_payload);
    if (flaw !== null) throw new QuorateError("QUORATE_WIRE_INVALID", flaw);
    const watch = watchStatus(connection);
    try {
      if (isStored) {
        const { jetstream } = await import("@nats-io/jetstream");
        const sent = { msgID: msgId, timeout: timeoutMs };
        const sequence = await storedAt(jetstream(connection).publish(subject, payload, sent));
        if (sequence === null) throw new Error(UNCONFIRMED);
      } else {
        const named = headers();
        named.set("Nats-Msg-Id", msgId);
        connection.publish(subject, payload, { headers: named });
        // The client never settles a flush whose connection closes
        const isFlushed = await Promise.race([connection.flush().then(() => true), watch.ended]);
        if (!isFlushed) throw new Error("the connection closed before the server confirmed");
        await nextTurn(); // let pending permission errors be delivered
      }
    } catch (error) {
      if (watch.denial() === null) throw error;
    } finally {
      watch.stop();
    }
    const reason = watch.denial();
    if (reason !== null) throw new QuorateError("QUORATE_FORBIDDEN", reason);
  }

  async function close(): Promise<void> {
    const last = link;
    link = null;
    await last?.connection.close();
  }

  return {
    async publish(message) {
      const stop = new AbortController();
      const { timeoutMs } = message;
      const late = sleep(timeoutMs, { signal: stop.signal }).then(() => {
        const who = isStored ? "no answer from a stream" : "no answer";
        throw new QuorateError("QUORATE_TIMEOUT", `${who} within ${timeoutMs} ms`);
      });
      late.catch(() => {}); // aborted when the publish completes
      try {
        await Promise.race([send(message), late]);
      } catch (error) {
        const known = errorOf(error, message.subject);
        if (known.code === "QUORATE_TIMEOUT" || known.code === "QUORATE_DISCONNECTED") {
          await close().catch(() => {}); // the next message reconnects
        }
        throw known;
      } finally {
        stop.abort();
      }
    },
    close,
  };
}

interface StatusWatch {
  /** The last permission error, which the server reports asynchronously, not as a reply. */
  denial(): string | null;
  /** Resolves when the connection closes or the watch is stopped. */
  readonly ended: Promise<void>;
  stop(): void;
}

function watchStatus(connection: NatsConnection): StatusWatch {
  let reason: string | null = null;
  const status = connection.status();
  const ended = (async () => {
    for await (const event of status) {
      if (event.type !== "error" || !(event.error instanceof errors.PermissionViolationError))
        continue;
      if (event.error.operation === "publish") reason = event.error.message;
    }
  })();
  const isStoppable = "stop" in status && typeof status.stop === "function";
  return {
    denial: () => reason,
    ended,
    stop: () => {
      if (isStoppable) (status.stop as () => void)();
    },
  };
}

function errorOf(cause: unknown, subject: string): QuorateError {
  if (isQuorateError(cause)) return cause;
  if (isNoResponder(cause)) {
    return new QuorateError("QUORATE_NOT_FOUND", `no stream listens to ${subject}`, { cause });
  }
  const code = cause instanceof errors.TimeoutError ? "QUORATE_TIMEOUT" : "QUORATE_DISCONNECTED";
  return new QuorateError(code, reasonOf(cause), { cause });
}

/** The NATS client reports "no responders" in three different ways. */
function isNoResponder(cause: unknown): boolean {
  if (cause instanceof Error && cause.name === "JetStreamNotEnabled") return true;
  if (cause instanceof errors.NoRespondersError) return true;
  return cause instanceof errors.RequestError && cause.isNoResponders();
}
