/**
 * Decodes heartbeats with a per-sender cache. A heartbeat consists mostly of node lists that rarely
 * change. If their bytes are the same as in the sender's previous heartbeat, the previously decoded
 * lists are reused. In a large cluster this saves nearly all of the decoding work.
 */
import type { NodeName } from "@quorate/core";
import type { Beat } from "@quorate/membership";
import { decodeHeartbeat } from "./heartbeat.ts";

type Lists = Pick<Beat, "echoes" | "hears" | "suspects">;

interface CachedLists {
  readonly bytes: Uint8Array;
  readonly lists: Lists;
}

/** The byte range of the lists within a heartbeat. */
interface Span {
  readonly start: number;
  readonly end: number;
}

/**
 * The cache is cleared when it exceeds this number of senders, which is more than any cluster has.
 */
const SENDERS_MAX = 256;
/** Field numbers of `echoes`, `hears` and `suspects`, which are consecutive. */
const [FIRST_LIST, LAST_LIST] = [7, 9];

export class HeartbeatReader {
  readonly #cache = new Map<NodeName, CachedLists>();

  /**
   * Same result as uncached decoding.
   * @throws QuorateError QUORATE_WIRE_INVALID
   */
  read(bytes: Uint8Array): Beat {
    const span = findLists(bytes);
    if (span === null) return decodeHeartbeat(bytes);
    const rest = new Uint8Array(bytes.length - (span.end - span.start));
    rest.set(bytes.subarray(0, span.start));
    rest.set(bytes.subarray(span.end), span.start);
    const beat = decodeHeartbeat(rest);
    const cached = this.#cache.get(beat.from);
    const lists = bytes.subarray(span.start, span.end);
    if (cached !== undefined && isEqual(cached.bytes, lists)) return { ...beat, ...cached.lists };
    const whole = decodeHeartbeat(bytes);
    const { echoes, hears, suspects } = whole;
    if (this.#cache.size >= SENDERS_MAX) this.#cache.clear();
    this.#cache.set(beat.from, { bytes: lists.slice(), lists: { echoes, hears, suspects } });
    return whole;
  }
}

/**
 * Returns the byte range of the node lists in a heartbeat. Returns null if the lists are absent or
 * not contiguous; the heartbeat is then decoded in full.
 */
function findLists(bytes: Uint8Array): Span | null {
  let start = -1;
  let end = -1;
  for (let at = 0; at < bytes.length;) {
    const next = fieldEnd(bytes, at);
    if (next === null) return null;
    const number = bytes[at]! >>> 3; // field numbers up to 15 fit in one byte
    if (bytes[at]! < 0x80 && number >= FIRST_LIST && number <= LAST_LIST) {
      if (start === -1) start = at;
      else if (end !== at) return null;
      end = next;
    }
    at = next;
  }
  return start === -1 ? null : { start, end };
}

/** Returns the end offset of the field that starts at `at`, or null if it is not valid protobuf. */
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

/**
 * Returns the end offset of the varint that starts at `at`. The offset is past the end of `bytes`
 * if the varint is truncated.
 */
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
