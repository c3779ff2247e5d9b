/** Encodes and decodes commands. Decoded commands are cached and frozen, as replicas share them. */
import type { Command, ReplicaState } from "@quorate/replica";
import type { CommandCodec, LogStoreOptions } from "@quorate/policy-engine";
import type { Entry } from "@quorate/raft";
import { decodeEntry, decodeHardState, encodeEntry, encodeHardState } from "@quorate/wire";

interface Decoded {
  readonly command: Command;
  readonly text: string;
}

const known = new WeakMap<Uint8Array, Decoded>();

export const codec: CommandCodec = {
  encode(command: Command): Uint8Array {
    const text = JSON.stringify(command);
    const bytes = bytesOf(text);
    known.set(bytes, decoded(text));
    return bytes;
  },
  decode: (bytes) => decode(bytes).command,
  encodeStateText: (text: string) => bytesOf(text),
  decodeState: (bytes) => freeze(JSON.parse(textOf(bytes)) as ReplicaState),
};

const read = new WeakMap<Uint8Array, Entry>();

/** Encodes log records as the real services do, and caches the decoded entries. */
export const storeCodec: LogStoreOptions["codec"] = {
  encodeEntry(entry) {
    const record = encodeEntry(entry);
    read.set(record, entry);
    return record;
  },
  decodeEntry(record) {
    const known = read.get(record) ?? decodeEntry(record);
    read.set(record, known);
    return known;
  },
  encodeHardState,
  decodeHardState,
  encodeText: bytesOf,
  decodeText: textOf,
};

/** Encodes text as two bytes per UTF-16 unit, which is reversible and needs no TextEncoder. */
function bytesOf(text: string): Uint8Array {
  const { length } = text;
  const units = new Uint16Array(length);
  for (let i = 0; i < length; i++) units[i] = text.charCodeAt(i);
  return new Uint8Array(units.buffer);
}

/**
 * The number of code units decoded per call, well below JavaScript's limit on the number of
 * arguments.
 */
const CHUNK_UNITS = 8_192;

function textOf(bytes: Uint8Array): string {
  // Copy the bytes, because a slice of a record may not be aligned
  const units = new Uint16Array(new Uint8Array(bytes).buffer);
  let text = "";
  for (let at = 0; at < units.length; at += CHUNK_UNITS) {
    const chunk = units.subarray(at, at + CHUNK_UNITS);
    text += Reflect.apply(String.fromCharCode, null, chunk) as string;
  }
  return text;
}

/** Returns the command, and its JSON text for comparing entries. */
export function decode(bytes: Uint8Array): Decoded {
  const before = known.get(bytes);
  if (before !== undefined) return before;
  const fresh = decoded(textOf(bytes));
  known.set(bytes, fresh);
  return fresh;
}

function decoded(text: string): Decoded {
  return { text, command: freeze(JSON.parse(text) as Command) };
}

function freeze<T>(value: T): T {
  if (typeof value !== "object" || value === null) return value;
  for (const part of Object.values(value)) freeze(part);
  return Object.freeze(value);
}
