/**
 * Reads the beats of many senders. Most of a beat are lists of nodes, which seldom change: lists
 * that are equal, byte for byte, to what the sender said last are not read again. With many nodes
 * that is nearly all of the work.
 */
import type { NodeName } from "@quorate/core";
import type { Beat } from "@quorate/membership";
import { decodeBeat } from "./beat.ts";

type Lists = Pick<Beat, "echoes" | "hears" | "suspects">;

interface Said {
  readonly bytes: Uint8Array;
  readonly lists: Lists;
}

/** Where the lists stand in the bytes of a beat. */
interface Span {
  readonly start: number;
  readonly end: number;
}

/** More than a cluster has. Above that all are forgotten, and read again. */
const SENDERS_MAX = 256;
/** Numbers of the fields `echoes`, `hears` and `suspects`, which stand one after the other. */
const [FIRST_LIST, LAST_LIST] = [7, 9];

export class BeatReader {
  readonly #said = new Map<NodeName, Said>();

  /** As `decodeBeat`. @throws QuorateError QUORATE_WIRE_INVALID */
  read(bytes: Uint8Array): Beat {
    const span = findLists(bytes);
    if (span === null) return decodeBeat(bytes);
    const rest = new Uint8Array(bytes.length - (span.end - span.start));
    rest.set(bytes.subarray(0, span.start));
    rest.set(bytes.subarray(span.end), span.start);
    const beat = decodeBeat(rest);
    const said = this.#said.get(beat.from);
    const lists = bytes.subarray(span.start, span.end);
    if (said !== undefined && isEqual(said.bytes, lists)) return { ...beat, ...said.lists };
    const whole = decodeBeat(bytes);
    const { echoes, hears, suspects } = whole;
    if (this.#said.size >= SENDERS_MAX) this.#said.clear();
    this.#said.set(beat.from, { bytes: lists.slice(), lists: { echoes, hears, suspects } });
    return whole;
  }
}

/** Null when there are none, or when they do not stand together: then the beat is read as a whole. */
function findLists(bytes: Uint8Array): Span | null {
  let start = -1;
  let end = -1;
  for (let at = 0; at < bytes.length;) {
    const next = fieldEnd(bytes, at);
    if (next === null) return null;
    const number = bytes[at]! >>> 3; // one byte is enough for the numbers up to 15
    if (bytes[at]! < 0x80 && number >= FIRST_LIST && number <= LAST_LIST) {
      if (start === -1) start = at;
      else if (end !== at) return null;
      end = next;
    }
    at = next;
  }
  return start === -1 ? null : { start, end };
}

/** Where the field that begins at `at` ends; null when the bytes are no protobuf. */
function fieldEnd(bytes: Uint8Array, at: number): number | null {
  const value = varintEnd(bytes, at);
  let end: number;
  switch (bytes[at]! & 7) {
    case 0:
      end = varintEnd(bytes, value);
      break;
    case 1:
      end = value + 8;
      break;
    case 2: {
      const content = varintEnd(bytes, value);
      let length = 0;
      for (let byte = content - 1; byte >= value; byte--)
        length = length * 128 + (bytes[byte]! & 127);
      end = content + length;
      break;
    }
    case 5:
      end = value + 4;
      break;
    default:
      return null;
  }
  return end <= bytes.length ? end : null;
}

/** Beyond the end of the bytes when it is cut off. */
function varintEnd(bytes: Uint8Array, at: number): number {
  let end = at;
  while (end < bytes.length && bytes[end]! >= 0x80) end += 1;
  return end + 1;
}

function isEqual(one: Uint8Array, other: Uint8Array): boolean {
  if (one.length !== other.length) return false;
  for (let at = 0; at < one.length; at++) if (one[at] !== other[at]) return false;
  return true;
}
