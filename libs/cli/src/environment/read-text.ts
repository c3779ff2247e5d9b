/** Decodes input bytes as text. Rejects binary or oversized input with a message that says why. */
import { isUtf8 } from "node:buffer";
import { XML_LIMITS } from "@quorate/cib";
import { CommandFailure, EXIT } from "../failure/exit-code.ts";

export const BYTES_MAX: number = XML_LIMITS.lengthMax;

/** Magic numbers of compressed files that users may pass as a CIB by mistake. */
const KINDS: readonly { readonly start: readonly number[]; readonly what: string }[] = [
  { start: [0x1f, 0x8b], what: "it is compressed; unpack it with gunzip" },
  { start: [0x42, 0x5a, 0x68], what: "it is compressed; unpack it with bunzip2" },
  { start: [0xfd, 0x37, 0x7a], what: "it is compressed; unpack it with unxz" },
  { start: [0x28, 0xb5, 0x2f, 0xfd], what: "it is compressed; unpack it with unzstd" },
];

/**
 * Reads the whole stream as text.
 * @throws CommandFailure whose message gives only the reason. The caller prepends the file name.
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
        `it exceeds the CIB size limit of ${BYTES_MAX / 2 ** 20} MiB`,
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

/**
 * Returns the chunk size for reading a file. If possible, the whole file fits in one chunk, so that
 * no chunks have to be concatenated.
 */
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
        `it has a ${marked} byte order mark, but is damaged or cut off`,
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
    `the byte ${byte} at ${place} is not valid UTF-8 text${encodingHint(text)}`,
  );
}

/** Detects a UTF-16 byte order mark, which Windows writes when saving as "Unicode". */
function markedEncoding(bytes: Buffer): "UTF-16LE" | "UTF-16BE" | null {
  if (bytes[0] === 0xff && bytes[1] === 0xfe) return "UTF-16LE";
  return bytes[0] === 0xfe && bytes[1] === 0xff ? "UTF-16BE" : null;
}

/**
 * Decodes `bytes`. Returns null if the encoding is unsupported or the bytes are not valid in that
 * encoding.
 */
function decodeAs(bytes: Buffer, encoding: string): string | null {
  try {
    return new TextDecoder(encoding, { fatal: true }).decode(bytes);
  } catch {
    return null; // the caller reports the error
  }
}

const DECLARATION_MAX = 200;

/**
 * Returns the encoding named in the XML declaration, or null if no encoding is declared or the
 * encoding is UTF-8.
 */
function declaredEncoding(text: string): string | null {
  const declared = /^<\?xml[^>]{0,100}\sencoding\s*=\s*["']([\w.-]{1,40})["']/.exec(text)?.[1];
  return declared === undefined || /^utf-?8$/i.test(declared) ? null : declared;
}

const PIECE = 2 ** 19;

/**
 * Decodes valid UTF-8 in chunks. A large string decoded in one call is allocated outside the
 * JavaScript heap and takes twice as long to parse.
 */
function inPieces(bytes: Buffer): string {
  let text = "";
  for (let from = 0, to = 0; from < bytes.length; from = to) {
    to = Math.min(from + PIECE, bytes.length);
    while (((bytes[to] ?? 0) & 0xc0) === 0x80) to -= 1; // do not split a character
    text += bytes.toString("utf8", from, to);
  }
  return text;
}

/**
 * Returns the offset of the first byte that is not valid UTF-8. Finds that byte by locating the
 * first replacement character (U+FFFD) that decoding inserted into `text`.
 */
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
    : `; the file declares ${declared}: convert it with iconv -f ${declared} -t UTF-8, ` +
        "and update the declaration";
}
