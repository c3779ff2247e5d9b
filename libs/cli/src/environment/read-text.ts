/**
 * Bytes from outside to text. What is none is refused at once, and told what it is; nothing is read
 * that would fill the memory.
 */
import { isUtf8 } from "node:buffer";
import { XML_LIMITS } from "@quorate/cib";
import { CommandFailure, EXIT } from "../failure/exit-code.ts";

export const BYTES_MAX: number = XML_LIMITS.lengthMax;

/** Files that administrators take for a CIB, by how they begin. */
const KINDS: readonly { readonly start: readonly number[]; readonly what: string }[] = [
  { start: [0x1f, 0x8b], what: "it is compressed; unpack it with gunzip" },
  { start: [0x42, 0x5a, 0x68], what: "it is compressed; unpack it with bunzip2" },
  { start: [0xfd, 0x37, 0x7a], what: "it is compressed; unpack it with unxz" },
  { start: [0x28, 0xb5, 0x2f, 0xfd], what: "it is compressed; unpack it with unzstd" },
];

/**
 * The whole of it. @throws CommandFailure with the reason only; whoever knows the name of the file
 * puts it before that.
 */
export async function readText(stream: AsyncIterable<Uint8Array>): Promise<string> {
  const chunks: Uint8Array[] = [];
  let size = 0;
  for await (const chunk of stream) {
    chunks.push(chunk);
    size += chunk.length;
    if (size > BYTES_MAX)
      throw new CommandFailure(
        EXIT.badData,
        `it has more than ${BYTES_MAX / 2 ** 20} MiB, which no CIB has`,
      );
  }
  const [first] = chunks;
  return decodeText(
    first?.length === size
      ? Buffer.from(first.buffer, first.byteOffset, size)
      : Buffer.concat(chunks, size),
  );
}

const [CHUNK_MIN, CHUNK_MAX] = [2 ** 16, 2 ** 24];

/** So that a file of that size comes in one chunk, and need not be put together. */
export function chunkLength(fileSize: number): number {
  return Math.min(Math.max(fileSize, CHUNK_MIN), CHUNK_MAX);
}

export function decodeText(bytes: Buffer): string {
  const kind = KINDS.find(({ start }) => start.every((byte, at) => bytes[at] === byte));
  if (kind !== undefined) throw new CommandFailure(EXIT.badData, kind.what);
  const marked = markedEncoding(bytes);
  if (marked !== null) {
    const decoded = decodeAs(bytes, marked);
    if (decoded === null)
      throw new CommandFailure(
        EXIT.badData,
        `it begins as ${marked} text, and is damaged or cut off`,
      );
    return decoded;
  }
  const zero = bytes.indexOf(0);
  if (zero < 0 && isUtf8(bytes)) return inPieces(bytes);
  const declared = zero < 0 ? declaredEncoding(bytes.toString("latin1", 0, DECLARATION_MAX)) : null;
  const decoded = declared === null ? null : decodeAs(bytes, declared);
  if (decoded !== null) return decoded;
  const text = bytes.toString("utf8");
  const at = zero >= 0 && isUtf8(bytes.subarray(0, zero)) ? zero : firstInvalid(bytes, text);
  const before = bytes.toString("utf8", 0, at),
    line = before.split("\n");
  const place = `line ${line.length}, column ${(line.at(-1) ?? "").length + 1}`;
  const byte = `0x${(bytes[at] ?? 0).toString(16).padStart(2, "0")}`;
  throw new CommandFailure(
    EXIT.badData,
    `the byte ${byte} at ${place} is no UTF-8 text${encodingHint(text)}`,
  );
}

/** What Windows writes when it is asked for "Unicode". */
function markedEncoding(bytes: Buffer): "UTF-16LE" | "UTF-16BE" | null {
  if (bytes[0] === 0xff && bytes[1] === 0xfe) return "UTF-16LE";
  return bytes[0] === 0xfe && bytes[1] === 0xff ? "UTF-16BE" : null;
}

/** Null when the encoding is not known here, or the bytes are none of it. */
function decodeAs(bytes: Buffer, encoding: string): string | null {
  try {
    return new TextDecoder(encoding, { fatal: true }).decode(bytes);
  } catch {
    return null; // whoever calls says what is wrong with the bytes
  }
}

const DECLARATION_MAX = 200;

/** What the first line of an XML document says, when it is not UTF-8. */
function declaredEncoding(text: string): string | null {
  const declared = /^<\?xml[^>]{0,100}\sencoding\s*=\s*["']([\w.-]{1,40})["']/.exec(text)?.[1];
  return declared === undefined || /^utf-?8$/i.test(declared) ? null : declared;
}

const PIECE = 2 ** 19;

/**
 * A large text that is made at one go lies outside of the JavaScript heap, and takes twice as long
 * to parse. `bytes` are valid UTF-8.
 */
function inPieces(bytes: Buffer): string {
  let text = "";
  for (let from = 0, to = 0; from < bytes.length; from = to) {
    to = Math.min(from + PIECE, bytes.length);
    while (((bytes[to] ?? 0) & 0xc0) === 0x80) to -= 1; // not within a character
    text += bytes.toString("utf8", from, to);
  }
  return text;
}

/** Where the replacement of what cannot be read differs from what is there. */
function firstInvalid(bytes: Buffer, text: string): number {
  const replacement = Buffer.from("\u{FFFD}");
  let at = 0;
  for (
    let from = 0, found = text.indexOf("\u{FFFD}");
    found >= 0;
    found = text.indexOf("\u{FFFD}", from)
  ) {
    at += Buffer.byteLength(text.slice(from, found));
    if (!bytes.subarray(at, at + replacement.length).equals(replacement)) return at;
    at += replacement.length;
    from = found + 1;
  }
  return at;
}

function encodingHint(text: string): string {
  const declared = declaredEncoding(text);
  return declared === null
    ? ""
    : `; it says that it is in ${declared}: make it UTF-8 with iconv -f ${declared} -t UTF-8, and say so in its first line`;
}
