/**
 * The JetStream copy of all events, for external subscribers (decision "Events"). Cluster decisions
 * never wait for it: every call has a timeout, and fails if JetStream is unavailable.
 */
import type { JetStreamManager, PubAck, StreamConfig } from "@nats-io/jetstream";
import { type NatsConnection, errors, headers, nanos } from "@nats-io/transport-node";
import {
  QuorateError,
  SUBJECT_WILDCARD,
  busSubjects,
  eventStreamName,
  isQuorateError,
  reasonOf,
} from "@quorate/core";
import { type Bus, connectionOf } from "./bus.ts";
import { sleep } from "../time/long-timer.ts";

export interface EventStream {
  /**
   * Stores one event and resolves with its sequence number. JetStream drops the event if it has
   * recently stored the same `msgId`. If `lastSequence` is given, the event is stored only if that
   * is the stream's last sequence number. Rejects with QUORATE_DISCONNECTED or QUORATE_TIMEOUT (the
   * event may have been stored anyway), or with QUORATE_WIRE_INVALID if the event can never be
   * stored.
   */
  publishEvent(
    subject: string,
    msgId: string,
    payload: Uint8Array,
    lastSequence?: number,
  ): Promise<number>;
  /** Returns the stream's last position. Rejects like `publishEvent`. */
  end(): Promise<StreamEnd>;
  /**
   * True if the message that was just stored with this sequence number can be read back. After a
   * power failure nats-server may append to a damaged file and then be unable to read the new
   * messages. Rejects like `publishEvent`.
   */
  hasMessage(sequence: number): Promise<boolean>;
  /** Deletes the stream and its contents. Rejects like `publishEvent`. */
  remove(): Promise<void>;
  /** Id of the newest event in the stream; null when it is empty. Rejects like `publishEvent`. */
  lastEventId(): Promise<string | null>;
}

export interface StreamEnd {
  /** Sequence number of the last message ever stored, or 0 if there was none. */
  readonly sequence: number;
  /** The id of the last event. Null if the stream is empty or its last message is not an event. */
  readonly eventId: string | null;
}

export interface EventStreamOptions {
  readonly bus: Bus;
  readonly cluster: string;
  /** The number of nats-servers in the mesh. It determines the replica count: see `copiesFor`. */
  readonly servers: number;
  readonly timeoutMs?: number;
  readonly maxAgeMs?: number;
  readonly maxBytes?: number;
}

const TIMEOUT_MS = 2_000;
export const EVENT_AGE_MS_MAX: number = 7 * 86_400_000;
const MAX_BYTES = 256 * 1_048_576;
/**
 * Every server keeps the message ids of this window in memory. The window only has to outlast an
 * election of the stream's leader, because `lastSequence` rejects later duplicates.
 */
const DUPLICATE_WINDOW_MS = 60_000;
/** Holds the id of an event that had to be stored without a message id. */
const EVENT_ID_HEADER = "Quorate-Event-Id";
/** Payload limit assumed if the server does not announce one. */
const PAYLOAD_MAX = 1_048_576;
/** Room for the headers (message id and stream name), which count towards the payload limit. */
const HEADER_BYTES_MAX = 512;
/**
 * The maximum subject length. It leaves room for the other fields in a NATS protocol line, which is
 * limited to 4096 bytes.
 */
const SUBJECT_BYTES_MAX = 3_584;

/**
 * Creates or updates the stream with these limits, and returns a handle to it. Rejects with
 * QUORATE_DISCONNECTED or QUORATE_TIMEOUT (retry later), or with QUORATE_NOT_FOUND if no reachable
 * server has JetStream enabled.
 */
export async function ensureEventStream(options: EventStreamOptions): Promise<EventStream> {
  // A standby notifier never needs this library
  const { jetstream, jetstreamManager } = await import("@nats-io/jetstream");
  const timeoutMs = options.timeoutMs ?? TIMEOUT_MS;
  const stream = eventStreamName(options.cluster);
  const managerOf = (connection: NatsConnection): Promise<JetStreamManager> =>
    jetstreamManager(connection, { timeout: timeoutMs, checkAPI: false });
  const config = streamConfig(stream, options);
  await limited(options.bus, timeoutMs, "create event stream", async (connection) => {
    await createOrUpdate(await managerOf(connection), config);
  });
  const end = (): Promise<StreamEnd> =>
    limited(options.bus, timeoutMs, "read last event", async (connection) => {
      const { streams } = await managerOf(connection);
      const subject = busSubjects(options.cluster).events(SUBJECT_WILDCARD);
      // The last remaining message may be older than `last_seq`. It is newer if the first answer
      // came from a replica that lags, as it may during an election.
      const { last_seq: sequence } = (await streams.info(stream)).state;
      const last = await streams.getMessage(stream, { last_by_subj: subject });
      const eventId = last?.header.get("Nats-Msg-Id") || last?.header.get(EVENT_ID_HEADER) || null;
      return { sequence: Math.max(sequence, last?.seq ?? 0), eventId };
    });
  return {
    publishEvent: (subject, msgId, payload, lastSequence) =>
      limited(options.bus, timeoutMs, `publish event ${msgId}`, async (connection) => {
        const flaw = flawOf(subject, payload, connection.info?.max_payload);
        if (flaw !== null)
          throw new QuorateError("QUORATE_WIRE_INVALID", `event ${msgId}: ${flaw}`);
        const expect = {
          streamName: stream,
          ...(lastSequence === undefined ? {} : { lastSequence }),
        };
        const client = jetstream(connection, { timeout: timeoutMs });
        const stored = await storedAt(client.publish(subject, payload, { msgID: msgId, expect }));
        if (stored !== null) return stored;
        if (lastSequence === undefined) throw new Error(UNCONFIRMED);
        // The id is blocked. `lastSequence` alone prevents a duplicate of the earlier attempt.
        const named = headers();
        named.set(EVENT_ID_HEADER, msgId);
        return (await client.publish(subject, payload, { headers: named, expect })).seq;
      }),
    end,
    hasMessage: (sequence) =>
      limited(options.bus, timeoutMs, "read an event", async (connection) => {
        const { streams } = await managerOf(connection);
        if ((await streams.getMessage(stream, { seq: sequence })) !== null) return true;
        // A new stream leader may not have the message yet.
        return (await streams.info(stream)).state.last_seq < sequence;
      }),
    remove: () =>
      limited(options.bus, timeoutMs, "delete event stream", async (connection) => {
        await (await managerOf(connection)).streams.delete(stream);
      }),
    lastEventId: async () => (await end()).eventId,
  };
}

/** The error text for a null result of `storedAt`. */
export const UNCONFIRMED = "the stream has not stored an earlier attempt, and still blocks its id";

/**
 * Resolves with the sequence number of a published message, or with null if its id is blocked.
 * The leader of a replicated stream records an id before it stores the message, and keeps the id
 * for the duplicate window even if the message is then rejected, or lost in an election.
 * nats-server 2.10 acknowledges each retry with the sequence number 0; later versions reject it.
 */
export async function storedAt(published: Promise<PubAck>): Promise<number | null> {
  try {
    const { seq } = await published;
    return seq > 0 ? seq : null;
  } catch (error) {
    if (hasCode(error, ID_IN_PROCESS)) return null;
    throw error;
  }
}

/**
 * Raises the stream's replica count to the count for `servers`, and returns true if it was lower.
 * A stream that was opened before all servers had joined JetStream has too few. Rejects like
 * `ensureEventStream`, also if the stream does not exist or servers are still missing.
 */
export async function addMissingReplicas(
  options: Pick<EventStreamOptions, "bus" | "cluster" | "servers">,
): Promise<boolean> {
  const { jetstreamManager } = await import("@nats-io/jetstream");
  const stream = eventStreamName(options.cluster);
  const wanted = copiesFor(options.servers);
  return limited(options.bus, TIMEOUT_MS, "add replicas", async (connection) => {
    const { streams } = await jetstreamManager(connection, {
      timeout: TIMEOUT_MS,
      checkAPI: false,
    });
    const present = (await streams.info(stream)).config.num_replicas;
    if (present >= wanted) return false;
    await streams.update(stream, { num_replicas: wanted }).catch((error: unknown) => {
      // While a server is missing, three replicas at least survive a further loss
      if (present >= 3 || wanted <= 3 || !hasCode(error, UNPLACED)) throw error;
      return streams.update(stream, { num_replicas: 3 });
    });
    return true;
  });
}

/**
 * Returns the reason why the message cannot be published, or null if it can. The check is done here
 * because the server would respond to some invalid messages by closing the connection.
 */
export function flawOf(
  subject: string,
  payload: Uint8Array,
  payloadMax: number = PAYLOAD_MAX,
): string | null {
  if (subject.split(".").includes("") || /[\s\p{Cc}]/u.test(subject)) {
    return "its type is not valid in a NATS subject";
  }
  const length = Buffer.byteLength(subject);
  if (length > SUBJECT_BYTES_MAX)
    return `its subject has ${length} bytes; the limit is ${SUBJECT_BYTES_MAX}`;
  const size = payload.byteLength + HEADER_BYTES_MAX;
  return size > payloadMax
    ? `it has ${payload.byteLength} bytes; the limit for a message with headers is ${payloadMax}`
    : null;
}

function streamConfig(
  name: string,
  options: EventStreamOptions,
): Partial<StreamConfig> & { name: string } {
  return {
    name,
    subjects: [busSubjects(options.cluster).events(SUBJECT_WILDCARD)],
    retention: "limits",
    storage: "file",
    num_replicas: copiesFor(options.servers),
    max_age: nanos(options.maxAgeMs ?? EVENT_AGE_MS_MAX),
    max_bytes: options.maxBytes ?? MAX_BYTES,
    duplicate_window: nanos(DUPLICATE_WINDOW_MS),
  };
}

/**
 * Returns the number of stream replicas. The stream should tolerate as many node failures as the
 * cluster does, for example two failures with five nodes.
 */
function copiesFor(servers: number): number {
  if (servers >= 5) return 5; // JetStream's maximum
  return Math.max(1, Math.min(3, servers));
}

async function createOrUpdate(
  manager: JetStreamManager,
  config: Partial<StreamConfig> & { name: string },
): Promise<void> {
  const present = await manager.streams.info(config.name).catch((error: unknown) => {
    if (isNotFound(error)) return null;
    throw error;
  });
  const save = (num_replicas: number | undefined): Promise<unknown> => {
    const wanted = { ...config, ...(num_replicas === undefined ? {} : { num_replicas }) };
    return present === null
      ? manager.streams.add(wanted)
      : manager.streams.update(config.name, wanted);
  };
  try {
    await save(config.num_replicas);
  } catch (error) {
    if (hasCode(error, NOT_CLUSTERED)) {
      await save(1);
      return;
    }
    if (!hasCode(error, UNPLACED)) throw error;
    // Some servers are unavailable, so use fewer replicas until `addMissingReplicas` succeeds.
    await save(present?.config.num_replicas ?? Math.min(3, config.num_replicas ?? 1));
  }
}

/**
 * JetStream error codes. `UNPLACED`: too few servers have room for a replica. `NOT_CLUSTERED`: the
 * server is not part of a NATS cluster. `ID_IN_PROCESS`: see `storedAt`.
 */
const UNPLACED = [10_005, 10_023];
const NOT_CLUSTERED = [10_074];
const ID_IN_PROCESS = [10_158];

function hasCode(error: unknown, codes: readonly number[]): boolean {
  return error instanceof Error && "code" in error && codes.includes(Number(error.code));
}

function isNotFound(error: unknown): boolean {
  return (
    error instanceof Error &&
    (("code" in error && (error.code === 10_059 || error.code === 404)) ||
      /stream not found/i.test(error.message))
  );
}

/** Runs one JetStream call with a timeout, and converts its errors to QuorateError. */
async function limited<T>(
  bus: Bus,
  timeoutMs: number,
  what: string,
  run: (connection: NatsConnection) => Promise<T>,
): Promise<T> {
  const connection = connectionOf(bus);
  if (connection === null)
    throw new QuorateError("QUORATE_DISCONNECTED", `${what}: no server is reachable`);
  const stop = new AbortController();
  const late = sleep(timeoutMs, { signal: stop.signal }).then(() => {
    throw new QuorateError("QUORATE_TIMEOUT", `${what}: no answer within ${timeoutMs} ms`);
  });
  late.catch(() => {}); // aborted when the call completes
  try {
    return await Promise.race([run(connection), late]);
  } catch (cause) {
    if (isQuorateError(cause)) throw cause;
    if (cause instanceof Error && cause.name === "JetStreamNotEnabled") {
      throw new QuorateError("QUORATE_NOT_FOUND", `${what}: JetStream is off`, { cause });
    }
    const code = cause instanceof errors.TimeoutError ? "QUORATE_TIMEOUT" : "QUORATE_DISCONNECTED";
    throw new QuorateError(code, `${what}: ${reasonOf(cause)}`, { cause });
  } finally {
    stop.abort();
  }
}
