/**
 * Splits messages above the NATS size limit into numbered chunks. A published message is sent as a
 * sequence of chunks. For a reply only the first chunk is sent, because a server may allow just one
 * reply per request; the requester fetches the rest. A chunk cannot be mistaken for a message,
 * since no protobuf or JSON message starts with the same bytes.
 */
import { randomBytes } from "node:crypto";
import { assert } from "@quorate/core";

/**
 * The maximum size of a chunked message: the largest `libs/wire` message, plus room for its
 * envelope.
 */
const CHUNKED_BYTES_MAX: number = 9 * 1_048_576;
export const CHUNK_BYTES: number = 512 * 1024;

/**
 * The prefix that identifies a chunk. No protobuf message starts with byte 0x07, which would mean
 * the invalid field number 0 and wire type 7.
 */
const MARK = Buffer.from("\x07quorate", "latin1");
const HEAD_BYTES = 24;
const CHUNKS_MAX = Math.ceil(CHUNKED_BYTES_MAX / CHUNK_BYTES);

export interface Chunk {
  readonly kind: "part" | "ask";
  /** Random id of the message that the chunk belongs to. */
  readonly id: string;
  /** Zero-based index of the chunk. */
  readonly number: number;
  readonly total: number;
  readonly data: Uint8Array;
}

function encodeChunk({ kind, id, number, total, data }: Chunk): Uint8Array {
  const head = Buffer.alloc(HEAD_BYTES);
  MARK.copy(head);
  head.writeUInt8(kind === "part" ? 1 : 2, 8);
  head.writeUInt16BE(number, 10);
  head.writeUInt16BE(total, 12);
  head.write(id, 16, "hex");
  return Buffer.concat([head, data]);
}

/** Returns null if the payload is not a chunk. */
export function decodeChunk(payload: Uint8Array): Chunk | null {
  if (payload.byteLength < HEAD_BYTES) return null;
  const bytes = Buffer.from(payload.buffer, payload.byteOffset, payload.byteLength);
  if (!bytes.subarray(0, MARK.length).equals(MARK)) return null;
  const [number, total] = [bytes.readUInt16BE(10), bytes.readUInt16BE(12)];
  const kind = bytes.readUInt8(8) === 1 ? "part" : "ask";
  if (total > CHUNKS_MAX || number >= total) return null;
  return {
    kind,
    id: bytes.toString("hex", 16, HEAD_BYTES),
    number,
    total,
    data: bytes.subarray(HEAD_BYTES),
  };
}

/** Splits a message into encoded chunks, in order. */
export function splitIntoChunks(payload: Uint8Array): readonly Uint8Array[] {
  assert(
    payload.byteLength <= CHUNKED_BYTES_MAX,
    `a message of ${payload.byteLength} bytes is too large for the bus`,
  );
  const id = randomBytes(HEAD_BYTES - 16).toString("hex");
  const total = Math.ceil(payload.byteLength / CHUNK_BYTES);
  return Array.from({ length: total }, (_, number) => {
    const data = payload.subarray(number * CHUNK_BYTES, (number + 1) * CHUNK_BYTES);
    return encodeChunk({ kind: "part", id, number, total, data });
  });
}

/**
 * The maximum number of partly received messages. In practice, fewer large messages than this are
 * in transit at once.
 */
const UNFINISHED_MAX = 8;

/**
 * Reassembles published messages from their chunks. The chunks must arrive in order; if a chunk is
 * missing, the whole message is dropped.
 */
export class ChunkAssembler {
  readonly #unfinished = new Map<string, Uint8Array[]>();

  /** Returns the complete message once its last chunk is added, otherwise null. */
  add({ id, number, total, data }: Chunk): Uint8Array | null {
    const parts = this.#unfinished.get(id) ?? [];
    this.#unfinished.delete(id);
    if (parts.length !== number) return null;
    parts.push(new Uint8Array(data));
    if (parts.length === total) return Buffer.concat(parts);
    this.#unfinished.set(id, parts);
    if (this.#unfinished.size > UNFINISHED_MAX) {
      this.#unfinished.delete(this.#unfinished.keys().next().value!);
    }
    return null;
  }
}

/**
 * How long a large reply is kept. A requester that needs longer to fetch the chunks must repeat its
 * request.
 */
const ANSWER_KEPT_MS = 10_000;
const ANSWERS_KEPT_MAX = 8;

interface CachedReply {
  readonly chunks: readonly Uint8Array[];
  readonly untilMs: number;
}

/** Holds large replies until the requesters have fetched all chunks. */
export class LargeReplyCache {
  readonly #answers = new Map<string, CachedReply>();

  /** Stores a reply and returns its first chunk, which is sent immediately. */
  keep(payload: Uint8Array, nowMs: number): Uint8Array {
    for (const [id, { untilMs }] of this.#answers) {
      if (untilMs < nowMs || this.#answers.size >= ANSWERS_KEPT_MAX) this.#answers.delete(id);
    }
    const chunks = splitIntoChunks(payload);
    const first = chunks[0]!;
    this.#answers.set(decodeChunk(first)!.id, { chunks, untilMs: nowMs + ANSWER_KEPT_MS });
    return first;
  }

  /**
   * Returns the requested chunk of a reply, or null if the reply was evicted or was stored before a
   * process restart.
   */
  chunk({ id, number }: Chunk): Uint8Array | null {
    const kept = this.#answers.get(id);
    const found = kept?.chunks[number] ?? null;
    if (kept !== undefined && number === kept.chunks.length - 1) this.#answers.delete(id);
    return found;
  }
}

/** Fetches the remaining chunks of a reply. `ask` sends one request and returns its reply. */
export async function fetchChunks(
  first: Chunk,
  ask: (payload: Uint8Array) => Promise<Uint8Array>,
): Promise<Uint8Array | null> {
  const parts = [first.data];
  const { id, total } = first;
  for (let number = 1; number < total; number += 1) {
    const payload = encodeChunk({ kind: "ask", id, number, total, data: new Uint8Array(0) });
    const chunk = decodeChunk(await ask(payload));
    if (chunk === null || chunk.id !== id || chunk.number !== number) return null;
    parts.push(chunk.data);
  }
  return Buffer.concat(parts);
}
