/**
 * Messages larger than the bus takes, cut into numbered pieces. What is published travels as a row
 * of pieces; of an answer only the first is sent, because a server may allow one message per
 * request, and the asker fetches the others. A program that knows no pieces drops them: no protobuf
 * message and no JSON begins like one.
 */
import { randomBytes } from "node:crypto";
import { assert } from "@quorate/core";

/** As much as a message of `libs/wire` may have, and what wraps it. */
const PIECED_BYTES_MAX: number = 9 * 1_048_576;
export const PIECE_BYTES: number = 512 * 1024;

/** The first byte would be a field 0 of wire type 7: there is neither. */
const MARK = Buffer.from("\x07quorate", "latin1");
const HEAD_BYTES = 24;
const PIECES_MAX = Math.ceil(PIECED_BYTES_MAX / PIECE_BYTES);

export interface Piece {
  readonly kind: "part" | "ask";
  /** Of the message that it belongs to, random. */
  readonly id: string;
  /** From 0. */
  readonly number: number;
  readonly total: number;
  readonly data: Uint8Array;
}

function encodePiece({ kind, id, number, total, data }: Piece): Uint8Array {
  const head = Buffer.alloc(HEAD_BYTES);
  MARK.copy(head);
  head.writeUInt8(kind === "part" ? 1 : 2, 8);
  head.writeUInt16BE(number, 10);
  head.writeUInt16BE(total, 12);
  head.write(id, 16, "hex");
  return Buffer.concat([head, data]);
}

/** Null for every other message. */
export function decodePiece(payload: Uint8Array): Piece | null {
  if (payload.byteLength < HEAD_BYTES) return null;
  const bytes = Buffer.from(payload.buffer, payload.byteOffset, payload.byteLength);
  if (!bytes.subarray(0, MARK.length).equals(MARK)) return null;
  const [number, total] = [bytes.readUInt16BE(10), bytes.readUInt16BE(12)];
  const kind = bytes.readUInt8(8) === 1 ? "part" : "ask";
  if (total > PIECES_MAX || number >= total) return null;
  return {
    kind,
    id: bytes.toString("hex", 16, HEAD_BYTES),
    number,
    total,
    data: bytes.subarray(HEAD_BYTES),
  };
}

/** Encoded pieces of one message, in order. */
export function cutIntoPieces(payload: Uint8Array): readonly Uint8Array[] {
  assert(payload.byteLength <= PIECED_BYTES_MAX, `${payload.byteLength} bytes for the bus`);
  const id = randomBytes(HEAD_BYTES - 16).toString("hex");
  const total = Math.ceil(payload.byteLength / PIECE_BYTES);
  return Array.from({ length: total }, (_, number) => {
    const data = payload.subarray(number * PIECE_BYTES, (number + 1) * PIECE_BYTES);
    return encodePiece({ kind: "part", id, number, total, data });
  });
}

/**
 * Messages that are not complete at one time; more senders than that never speak so long at once.
 */
const UNFINISHED_MAX = 8;

/**
 * Joins published pieces. Those of one message come in order; after a gap the message is dropped.
 */
export class PieceJoiner {
  readonly #unfinished = new Map<string, Uint8Array[]>();

  /** The whole message with its last piece, else null. */
  add({ id, number, total, data }: Piece): Uint8Array | null {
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

/** An asker that takes longer asks again. */
const ANSWER_KEPT_MS = 10_000;
const ANSWERS_KEPT_MAX = 8;

interface KeptAnswer {
  readonly pieces: readonly Uint8Array[];
  readonly untilMs: number;
}

/** Large answers, until those who asked have fetched them. */
export class KeptAnswers {
  readonly #answers = new Map<string, KeptAnswer>();

  /** Keeps an answer; returns what is sent of it now. */
  keep(payload: Uint8Array, nowMs: number): Uint8Array {
    for (const [id, { untilMs }] of this.#answers) {
      if (untilMs < nowMs || this.#answers.size >= ANSWERS_KEPT_MAX) this.#answers.delete(id);
    }
    const pieces = cutIntoPieces(payload);
    const first = pieces[0]!;
    this.#answers.set(decodePiece(first)!.id, { pieces, untilMs: nowMs + ANSWER_KEPT_MS });
    return first;
  }

  /** Null: it was given up, or is of a former life. */
  piece({ id, number }: Piece): Uint8Array | null {
    const kept = this.#answers.get(id);
    const found = kept?.pieces[number] ?? null;
    if (kept !== undefined && number === kept.pieces.length - 1) this.#answers.delete(id);
    return found;
  }
}

/** Fetches what is missing of an answer. `ask` sends one request and gives its answer. */
export async function fetchPieces(
  first: Piece,
  ask: (payload: Uint8Array) => Promise<Uint8Array>,
): Promise<Uint8Array | null> {
  const parts = [first.data];
  const { id, total } = first;
  for (let number = 1; number < total; number += 1) {
    const payload = encodePiece({ kind: "ask", id, number, total, data: new Uint8Array(0) });
    const piece = decodePiece(await ask(payload));
    if (piece === null || piece.id !== id || piece.number !== number) return null;
    parts.push(piece.data);
  }
  return Buffer.concat(parts);
}
