/**
 * The copy of all events for subscribers (decision D9). Nothing that decides waits for it: every
 * call here has a time limit, and JetStream being away is an error of that call.
 */
import { setTimeout as sleep } from "node:timers/promises";
import {
  type JetStreamManager,
  RetentionPolicy,
  StorageType,
  type StreamConfig,
  jetstream,
  jetstreamManager,
} from "@nats-io/jetstream";
import { type NatsConnection, errors, nanos } from "@nats-io/transport-node";
import {
  QuorateError,
  SUBJECT_WILDCARD,
  busSubjects,
  eventStreamName,
  isQuorateError,
  reasonOf,
} from "@quorate/core";
import { type Bus, connectionOf } from "./bus.ts";

export interface EventStream {
  /**
   * Stores one event. `msgId` is the event's id: one published again within the duplicate window is
   * stored once. `lastSequence`: refused when another message than that is the last. Resolves with
   * its sequence.
   * Rejects with QUORATE_DISCONNECTED or QUORATE_TIMEOUT; the event may be stored all the same.
   * Rejects with QUORATE_WIRE_INVALID when no server will ever take it.
   */
  publishEvent(
    subject: string,
    msgId: string,
    payload: Uint8Array,
    lastSequence?: number,
  ): Promise<number>;
  /** Where the stream ends. Rejects like `publishEvent`. */
  end(): Promise<StreamEnd>;
  /**
   * Whether the message with this sequence, which was stored just now, can be read. After a power
   * cut nats-server may write behind what is damaged in a file, and find nothing there. Rejects
   * like `publishEvent`.
   */
  hasMessage(sequence: number): Promise<boolean>;
  /** Deletes the stream and all that is in it. Rejects like `publishEvent`. */
  remove(): Promise<void>;
  /** Id of the newest event in the stream; null when it is empty. Rejects like `publishEvent`. */
  lastEventId(): Promise<string | null>;
}

export interface StreamEnd {
  /** Of the last message that the stream ever got; 0: it never got one. */
  readonly sequence: number;
  /** Null: no message is left, or the last one is no event. */
  readonly eventId: string | null;
}

export interface EventStreamOptions {
  readonly bus: Bus;
  readonly cluster: string;
  /** Number of nats-servers in the mesh: see `copiesFor`. */
  readonly servers: number;
  readonly timeoutMs?: number;
  readonly maxAgeMs?: number;
  readonly maxBytes?: number;
}

const TIMEOUT_MS = 2_000;
const MAX_AGE_MS = 7 * 86_400_000;
const MAX_BYTES = 256 * 1_048_576;
const DUPLICATE_WINDOW_MS = 600_000;
/** What a server takes that does not say it. */
const PAYLOAD_MAX = 1_048_576;
/** Of the message id and the name of the stream, which count as payload. */
const HEADER_BYTES_MAX = 512;
/** A server reads lines of 4096 bytes, with more in them than the subject. */
const SUBJECT_BYTES_MAX = 3_584;

/**
 * Makes sure that the stream exists with these bounds (an existing one is updated), and returns the
 * way into it.
 * Rejects with QUORATE_DISCONNECTED or QUORATE_TIMEOUT: call again later. Rejects with
 * QUORATE_NOT_FOUND when no server that answers has JetStream.
 */
export async function ensureEventStream(options: EventStreamOptions): Promise<EventStream> {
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
      // The last message that is left may be an older one
      const { last_seq: sequence } = (await streams.info(stream)).state;
      const last = await streams.getMessage(stream, { last_by_subj: subject });
      return { sequence, eventId: last?.header.get("Nats-Msg-Id") || null };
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
        const sent = { msgID: msgId, timeout: timeoutMs, expect };
        return (await jetstream(connection).publish(subject, payload, sent)).seq;
      }),
    end,
    hasMessage: (sequence) =>
      limited(options.bus, timeoutMs, "read an event", async (connection) => {
        const { streams } = await managerOf(connection);
        if ((await streams.getMessage(stream, { seq: sequence })) !== null) return true;
        // A new leader of the stream may not have it yet
        return (await streams.info(stream)).state.last_seq < sequence;
      }),
    remove: () =>
      limited(options.bus, timeoutMs, "delete event stream", async (connection) => {
        await (await managerOf(connection)).streams.delete(stream);
      }),
    lastEventId: async () => (await end()).eventId,
  };
}

/** Sent all the same, some of these would end the connection of the whole service. */
export function flawOf(
  subject: string,
  payload: Uint8Array,
  payloadMax: number = PAYLOAD_MAX,
): string | null {
  if (subject.split(".").includes("") || /[\s\p{Cc}]/u.test(subject)) {
    return "its type cannot be part of a subject of the bus";
  }
  const length = Buffer.byteLength(subject);
  if (length > SUBJECT_BYTES_MAX)
    return `its subject has ${length} bytes, ${SUBJECT_BYTES_MAX} is the most`;
  const size = payload.byteLength + HEADER_BYTES_MAX;
  return size > payloadMax
    ? `it has ${payload.byteLength} bytes, a message of the bus ${payloadMax}`
    : null;
}

function streamConfig(
  name: string,
  options: EventStreamOptions,
): Partial<StreamConfig> & { name: string } {
  return {
    name,
    subjects: [busSubjects(options.cluster).events(SUBJECT_WILDCARD)],
    retention: RetentionPolicy.Limits,
    storage: StorageType.File,
    num_replicas: copiesFor(options.servers),
    max_age: nanos(options.maxAgeMs ?? MAX_AGE_MS),
    max_bytes: options.maxBytes ?? MAX_BYTES,
    duplicate_window: nanos(DUPLICATE_WINDOW_MS),
  };
}

/** Whatever leaves the cluster a majority leaves the stream one: of five nodes, two may be lost. */
function copiesFor(servers: number): number {
  if (servers >= 5) return 5; // JetStream knows no more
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
    if (hasCode(error, ALONE)) return void (await save(1));
    if (!hasCode(error, UNPLACED)) throw error;
    // Not all servers are there: fewer copies for now
    await save(present?.config.num_replicas ?? Math.min(3, config.num_replicas ?? 1));
  }
}

/** Codes of JetStream: not so many servers are there, or have room; this one belongs to no mesh. */
const UNPLACED = [10_005, 10_023];
const ALONE = [10_074];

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

/** Runs one exchange with JetStream within the limit and maps its errors. */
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
  const late = sleep(timeoutMs, undefined, { signal: stop.signal }).then(() => {
    throw new QuorateError("QUORATE_TIMEOUT", `${what}: no answer within ${timeoutMs} ms`);
  });
  late.catch(() => {}); // aborted when the exchange is over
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
